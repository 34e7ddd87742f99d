// Package server runs a relay with its listeners, announcement and live settings.
package server

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"os/signal"
	"slices"
	"sync"
	"syscall"
	"time"

	"hearth/app/internal/attach"
	"hearth/app/internal/autostart"
	"hearth/app/internal/config"
	"hearth/app/internal/mdns"
	"hearth/internal/base/input"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
)

// stopTimeout limits a graceful shutdown, so that the process exits within 5 s.
const stopTimeout = 4 * time.Second

// Server is a running relay with its listeners, mDNS announcement and settings. It
// implements [admin.Owner].
type Server struct {
	admin.Service // Server adds the operations that need settings or listeners

	relay      *relay.Relay
	folder     string
	log        *slog.Logger
	logs       *LogBuffer
	login      *autostart.Manager
	node       *mdns.Node
	changes    *broadcast
	remote     remoteConns
	serveGroup sync.WaitGroup
	watchGroup sync.WaitGroup
	quit       chan struct{} // closed when shutdown starts
	failed     chan error
	close      func() error
	problems   func() problem.List // of this computer; may be nil
	zoneErr    error               // from the start, because a process loads its time zone only once

	mu        sync.Mutex // serializes changes
	settings  config.Settings
	listeners []net.Listener
	run       attach.RunFile
	stopping  bool // rejects further changes

	ipv6Loopback net.Listener // may be nil; no URL names it

	refreshedName    string // the configured name at the last refreshState; "" after a change of the settings
	unannouncedPolls int    // consecutive polls at which the announcement was missing
}

var _ admin.Owner = (*Server)(nil)

// Options configures [Start].
type Options struct {
	Version string
	Logger  *slog.Logger
	Logs    *LogBuffer         // the buffer behind Logger; may be nil
	Window  bool               // whether this process shows a window
	Login   *autostart.Manager // may be nil

	// Problems, if set, returns the problems of the folders and phones of a data folder.
	Problems func(data string) problem.List
}

// Start opens the relay, listens, writes the run file and announces the relay if it is
// shared or open. The caller must close the server.
func Start(ctx context.Context, s config.Settings, o Options) (*Server, error) {
	if err := CheckFirstStart(ctx, s.Folder.Value, s.ListenAddr()); err != nil {
		return nil, err
	}

	// Keep running if the reader of the log exits.
	signal.Ignore(syscall.SIGPIPE)
	values := effectiveValues(s)
	cert, key := s.TLSFiles()
	var n *mdns.Node // set before the relay serves requests
	automations := s.Saved.Automations.Options()
	automations.LookupLocal = localResolver(values)
	var massChanges func() []string
	if o.Problems != nil {
		massChanges = func() []string { return o.Problems(s.Folder.Value).MassChanges() }
	}

	r, err := relay.Open(ctx, s.Folder.Value, relay.Options{
		Name: values.Name.Value, Version: o.Version, Logger: o.Logger, TLSCert: cert, TLSKey: key,
		HostNames: func() []string { return n.Hosts() },
		Hosts:     s.Hosts(), Origins: s.Saved.AllowedOrigins, TrustedProxies: s.Saved.TrustedProxies,
		RequireKeys: s.RequireKeys(), LocalUsers: s.LocalUsers(), Quotas: s.Saved.Quotas,
		Backups: s.BackupPlan(), Offsite: s.OffsitePlan(), SystemEvents: s.SystemEvents(), Automations: automations,
		MassChanges: massChanges,
	})
	if err != nil {
		return nil, err
	}
	NoteStart(s.Folder.Value, o.Logger)

	n = mdns.NewNode(r.ID(), s.Folder.Value, o.Logger)
	srv := &Server{
		Service:  r.Owner(),
		relay:    r,
		folder:   s.Folder.Value,
		log:      o.Logger,
		logs:     o.Logs,
		login:    o.Login,
		node:     n,
		changes:  newBroadcast(r.Owner(), n, o.Logs),
		quit:     make(chan struct{}),
		failed:   make(chan error, 1),
		zoneErr:  input.CheckZone(),
		settings: s,
		run:      attach.RunFile{PID: os.Getpid(), Token: r.OwnerToken(), Started: time.Now(), Window: o.Window},
	}
	if o.Problems != nil {
		srv.problems = func() problem.List { return o.Problems(s.Folder.Value) }
	}
	srv.close = sync.OnceValue(srv.stop)
	if err := srv.checkCA(ctx, values); err != nil {
		return nil, errors.Join(err, srv.Close())
	}
	listeners, err := listen(ctx, s.ListenAddr())
	if err != nil {
		return nil, errors.Join(err, srv.Close())
	}
	r.SetOpen(values.Open.Value)
	r.SetShared(values.Share.Value)

	srv.mu.Lock() // the relay's check for problems can now call srv
	r.SetOwner(srv)
	srv.serve(listeners)
	srv.serveIPv6Loopback(ctx)
	err = srv.publishState()
	srv.mu.Unlock()
	if err != nil {
		return nil, errors.Join(err, srv.Close())
	}
	srv.watchGroup.Go(srv.watchAddresses)
	return srv, nil
}

// Failed returns a channel that receives an error if the server cannot continue.
func (srv *Server) Failed() <-chan error { return srv.failed }

// Close stops the relay: it refuses new connections, withdraws the mDNS announcement,
// answers pending long polls and checkpoints the database. Further calls wait for the
// first one and return its result.
func (srv *Server) Close() error { return srv.close() }

func (srv *Server) stop() error {
	close(srv.quit)
	srv.watchGroup.Wait()
	srv.mu.Lock()
	srv.stopping = true
	var err error
	if srv.relay.CheckPath() == nil { // or the run file may belong to another relay
		err = attach.RemoveRunFile(srv.settings.Folder.Value)
	}
	srv.mu.Unlock() // active requests need the lock to finish
	ctx, cancel := context.WithTimeout(context.Background(), stopTimeout)
	defer cancel()
	var withdrawal sync.WaitGroup
	withdrawal.Go(func() { srv.node.Close() })
	err = errors.Join(err, srv.relay.Shutdown(ctx))
	withdrawal.Wait()
	srv.serveGroup.Wait()
	srv.changes.close()
	return err
}

// PreviewRestore returns what a restore would do to the relay's data.
func (srv *Server) PreviewRestore(ctx context.Context, r relay.Restore) (relay.Restored, error) {
	return srv.relay.PreviewRestore(ctx, r)
}

// State returns the current contents of the run file.
func (srv *Server) State() attach.RunFile {
	srv.mu.Lock()
	defer srv.mu.Unlock()
	return srv.run
}

// serve starts serving on listeners and closes the previous ones. The caller must hold
// srv.mu once srv is shared.
func (srv *Server) serve(listeners []net.Listener) {
	before := srv.listeners
	srv.listeners = listeners
	for _, l := range listeners {
		srv.accept(l)
	}
	closeAll(before)
}

// accept serves the connections of l in the background, until l is closed.
func (srv *Server) accept(l net.Listener) {
	srv.serveGroup.Go(func() {
		if err := srv.relay.Serve(srv.remote.track(l)); err != nil {
			srv.fail(fmt.Errorf("stopped listening on %s: %w", config.ListenerAddr(l), err))
		}
	})
}

// fail reports a fatal error.
func (srv *Server) fail(err error) {
	select {
	case srv.failed <- err:
	default: // one error is enough to stop the server
	}
}

// publishState updates the mDNS announcement and the run file. The caller must hold
// srv.mu once srv is shared.
func (srv *Server) publishState() error {
	addrs := listenerAddrs(srv.listeners)
	values := effectiveValues(srv.settings)
	switch {
	case !onNetwork(values):
		srv.node.Withdraw("The relay is for this computer only.")
	case !reachable(addrs):
		srv.node.Withdraw("The relay listens on a loopback address only.")
	default:
		srv.node.Announce(mdns.Announcement{
			Name: values.Name.Value, Listen: addrs[0], Interfaces: values.Interfaces.Value, Advertise: values.Advertise.Value,
			KeyRequired: !values.Open.Value,
		})
	}
	srv.relay.SetAddresses(srv.deviceAddresses())
	srv.run = srv.currentState()
	srv.log.Info("listening", "urls", srv.run.URLs, "open", srv.run.Open, "shared", srv.run.Shared)
	return srv.run.Write(srv.settings.Folder.Value)
}

// reachable reports whether remote clients can reach any of addrs.
func reachable(addrs []config.ListenAddr) bool {
	return slices.ContainsFunc(addrs, func(p config.ListenAddr) bool { return !p.IsLoopback() })
}

func listenerAddrs(listeners []net.Listener) []config.ListenAddr {
	addrs := make([]config.ListenAddr, 0, len(listeners))
	for _, l := range listeners {
		addrs = append(addrs, config.ListenerAddr(l))
	}
	return addrs
}

// closeAll closes listeners. An error means that a listener is already closed.
func closeAll(listeners []net.Listener) {
	for _, l := range listeners {
		_ = l.Close()
	}
}
