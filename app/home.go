package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"hearth/relay"
	"hearth/relay/console"
)

// stopTimeout limits a graceful shutdown, so that the process exits within 5 s.
const stopTimeout = 4 * time.Second

// server is a running relay with its listeners, mDNS announcement and settings. It
// implements [console.Console].
type server_ struct {
	console.Relay // Server adds the network and settings methods
	console.Archives
	console.Automations

	relay      *relay.Relay
	log        *slog.Logger
	logs       *logBuffer
	login      *manager_
	node       *node
	changes    *broadcast
	serveGroup sync.WaitGroup
	watchGroup sync.WaitGroup
	quit       chan struct{} // closed when shutdown starts
	failed     chan error
	close      func() error

	mu        sync.Mutex // serializes changes
	settings  settings
	listeners []net.Listener
	run       runFile
	stopping  bool // rejects further changes
}

var _ console.Console = (*server_)(nil)

// options configures [Start].
type options_ struct {
	Logger *slog.Logger
	Logs   *logBuffer // the buffer behind Logger; may be nil
	Window bool       // whether this process shows a window
	Login  *manager_  // may be nil
}

// start opens the relay, listens, writes the run file and announces the relay if it is
// open to the network. The caller must close the server.
func start_(ctx context.Context, s settings, o options_) (*server_, error) {
	// Keep running if the reader of the log exits.
	signal.Ignore(syscall.SIGPIPE)
	values := s.values()
	var n *node // set before the relay serves requests
	r, err := relay.Open(ctx, s.folder.Value, relay.Options{
		Name: values.Name.Value, Version: version, Logger: o.Logger,
		HostNames: func() []string { return n.hosts() },
		Hosts:     s.saved.Hosts, Origins: s.saved.AllowedOrigins, TrustedProxies: s.saved.TrustedProxies,
		Backups: s.backupPlan(), Happenings: s.systemEvents(), Automations: s.saved.Automations.options(),
	})
	if err != nil {
		return nil, err
	}
	n = newNode(r.ID(), s.folder.Value, o.Logger)
	srv := &server_{
		Relay:       r.Console(),
		Archives:    r.Archives(),
		Automations: r.Automations(),
		relay:       r,
		log:         o.Logger,
		logs:        o.Logs,
		login:       o.Login,
		node:        n,
		changes:     newBroadcast(r.Console(), n, o.Logs),
		quit:        make(chan struct{}),
		failed:      make(chan error, 1),
		settings:    s,
		run:         runFile{PID: os.Getpid(), Token: r.OwnerToken(), Started: time.Now(), Window: o.Window},
	}
	srv.close = sync.OnceValue(srv.stop)
	// An existing run file was left by a crash.
	if err := removeRunFile(s.folder.Value); err != nil {
		return nil, errors.Join(err, srv.Close())
	}
	listeners, err := listen(ctx, s.listenAddr())
	if err != nil {
		return nil, errors.Join(err, srv.Close())
	}
	r.SetOpen(values.Open.Value)
	r.ShowOwner(srv)
	srv.serve(listeners)
	if err := srv.publishState(); err != nil {
		return nil, errors.Join(err, srv.Close())
	}
	srv.watchGroup.Go(srv.watchAddresses)
	return srv, nil
}

// Failed returns a channel that receives an error if the server cannot continue.
func (srv *server_) Failed() <-chan error { return srv.failed }

// Close stops the relay: it refuses new connections, withdraws the mDNS announcement,
// answers pending long polls and checkpoints the database. Further calls wait for the
// first one and return its result.
func (srv *server_) Close() error { return srv.close() }

func (srv *server_) stop() error {
	close(srv.quit)
	srv.watchGroup.Wait()
	srv.mu.Lock()
	defer srv.mu.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), stopTimeout)
	defer cancel()
	err := removeRunFile(srv.settings.folder.Value)
	var withdrawal sync.WaitGroup
	withdrawal.Go(func() { srv.node.close() })
	err = errors.Join(err, srv.relay.Shutdown(ctx))
	withdrawal.Wait()
	srv.serveGroup.Wait()
	srv.changes.close()
	return err
}

// state returns the current contents of the run file.
func (srv *server_) state() runFile {
	srv.mu.Lock()
	defer srv.mu.Unlock()
	return srv.run
}

// serve starts serving on listeners and closes the previous ones. The caller must hold
// srv.mu once srv is shared.
func (srv *server_) serve(listeners []net.Listener) {
	before := srv.listeners
	srv.listeners = listeners
	for _, l := range listeners {
		srv.serveGroup.Go(func() {
			if err := srv.relay.Serve(l); err != nil {
				srv.fail(fmt.Errorf("stopped listening on %s: %w", listenerAddr(l), err))
			}
		})
	}
	closeAll(before)
}

// fail reports a fatal error.
func (srv *server_) fail(err error) {
	select {
	case srv.failed <- err:
	default: // one error is enough to stop the server
	}
}

// publishState updates the mDNS announcement and the run file. The caller must hold
// srv.mu once srv is shared.
func (srv *server_) publishState() error {
	addrs := listenerAddrs(srv.listeners)
	values := srv.settings.values()
	switch {
	case !values.Open.Value:
		srv.node.withdraw("The relay is for this machine only.")
	case !reachable(addrs):
		srv.node.withdraw("The relay listens on a loopback address only.")
	default:
		srv.node.announce(announcement_{
			name: values.Name.Value, listen: addrs[0], interfaces: values.Interfaces.Value, advertise: values.Advertise.Value,
		})
	}
	srv.run = srv.currentState()
	srv.log.Info("listening", "urls", srv.run.URLs, "open", srv.run.Open)
	return srv.run.write(srv.settings.folder.Value)
}

// reachable reports whether other machines can reach any of addrs.
func reachable(addrs []listenAddr) bool {
	for _, p := range addrs {
		if !p.isLoopback() {
			return true
		}
	}
	return false
}

func listenerAddrs(listeners []net.Listener) []listenAddr {
	addrs := make([]listenAddr, 0, len(listeners))
	for _, l := range listeners {
		addrs = append(addrs, listenerAddr(l))
	}
	return addrs
}

// closeAll closes listeners. An error means that a listener is already closed.
func closeAll(listeners []net.Listener) {
	for _, l := range listeners {
		_ = l.Close()
	}
}
