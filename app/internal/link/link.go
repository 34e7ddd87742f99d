// Package link serves another computer's relay on loopback. It adds the device's key to
// each request and forwards it over TLS, pinned to the relay's identity. An administrator key has the
// owner's rights only over that connection, and the link never uses it for the requests of apps.
package link

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/signal"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/gofrs/flock"

	"hearth/app/internal/attach"
	"hearth/app/internal/config"
	"hearth/app/internal/server"
	"hearth/internal/base/cause"
	"hearth/internal/connect/localuser"
	"hearth/internal/connect/netkit"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/guard"
)

// The limits for local connections match those of the relay.
const (
	headerTimeout  = 10 * time.Second
	idleTimeout    = 2 * time.Minute
	maxHeaderBytes = 32 << 10
)

// drainTimeout is how long Close lets requests finish before it ends them.
const drainTimeout = time.Second

// Options configures [Open].
type Options struct {
	Settings config.Settings   // only the folder, hosts, allowed_origins, local_users and require_keys apply
	Listen   config.ListenAddr // must be a loopback address
	IPv6     bool              // whether to listen on ::1 too, if possible
	Logger   *slog.Logger
	Window   bool // whether this process shows a window
}

// Link is a proxy for a relay on another computer.
type Link struct {
	folder      string
	requireKeys bool
	localUsers  *localuser.Policy
	window      bool
	log         *slog.Logger
	lock        *flock.Flock
	listeners   []net.Listener // the first has the link's URL
	server      *http.Server

	// cancelWrites ends the writes that outlast the drain of Close.
	cancelWrites context.CancelFunc

	// token authenticates Hearth's own commands. Unlike the key, it is worthless to a
	// process that takes over the port after a crash.
	token string

	// adminToken is like token, but stands for the administrator key. See [attach.RunFile.AdminToken].
	adminToken string

	saved  atomic.Pointer[Credentials] // the contents of the file
	saveMu sync.Mutex                  // serializes changes to saved
	closed bool                        // guarded by saveMu; the file may belong to another link
	run    *attach.RunFile             // guarded by saveMu; nil once the file is removed

	pending     netkit.Pending // the sockets of foreign origins that wait for a hello
	homing      homing
	status      atomic.Pointer[status]
	checked     chan struct{} // closed after the first attempt to connect
	recheck     chan struct{} // asks the monitor for an early check
	failed      chan error
	stopMonitor context.CancelFunc
	group       sync.WaitGroup
}

// Open locks the data folder and binds the port. It is separate from [Link.Start] so that
// these steps can fail before a one-time code is spent. The caller must close the link.
func Open(ctx context.Context, o Options) (*Link, error) {
	if !o.Listen.IsLoopback() {
		return nil, cause.WithHint(
			fmt.Errorf("cannot listen on %s: anyone on the network could use this computer's access key", o.Listen),
			"listen on a loopback address, and pair each computer separately",
		)
	}
	// No proxy is trusted, because its remote clients would get the key too.
	requestGuard, err := guard.New(guard.Rules{
		Hosts: o.Settings.Hosts(), Origins: o.Settings.Saved.AllowedOrigins, AnyHost: isHookSender,
		Forwarded: func(string) bool { return true }, AdmitForeign: true,
	})
	if err != nil {
		return nil, err
	}
	localUsers, err := localuser.New(o.Settings.LocalUsers())
	if err != nil {
		return nil, err
	}
	l := &Link{
		folder: o.Settings.Folder.Value, requireKeys: o.Settings.RequireKeys(), localUsers: localUsers,
		window: o.Window, log: o.Logger, token: rand.Text(), adminToken: rand.Text(), stopMonitor: func() {},
		checked: make(chan struct{}), recheck: make(chan struct{}, 1),
	}
	l.status.Store(new(status))

	var writes context.Context
	writes, l.cancelWrites = context.WithCancel(context.Background())
	guarded := requestGuard.Handler(http.HandlerFunc(l.serveHTTP), refuseGuarded)
	l.server = &http.Server{
		Handler:           &guard.Completion{Next: guarded, IsWrite: relay.IsWrite, Life: writes},
		ReadHeaderTimeout: headerTimeout, IdleTimeout: idleTimeout, MaxHeaderBytes: maxHeaderBytes,
		ErrorLog: slog.NewLogLogger(o.Logger.Handler(), slog.LevelDebug), ConnContext: withConn,
	}

	const portHint = "choose another port with --listen 127.0.0.1:PORT"
	if err := server.CheckFirstStart(ctx, l.folder, o.Listen); err != nil {
		return nil, cause.ReplaceHint(err, portHint)
	}
	if l.lock, err = lockFolder(ctx, l.folder); err != nil {
		return nil, err
	}
	if l.listeners, err = listen(ctx, o); err != nil {
		return nil, errors.Join(cause.ReplaceHint(err, portHint), l.lock.Close())
	}
	l.failed = make(chan error, len(l.listeners))
	return l, nil
}

// listen binds the addresses that o selects.
func listen(ctx context.Context, o Options) ([]net.Listener, error) {
	first, err := server.ListenAt(ctx, o.Listen)
	if err != nil {
		return nil, err
	}
	if !o.IPv6 {
		return []net.Listener{first}, nil
	}

	second := server.ListenIPv6Loopback(ctx, config.ListenerAddr(first).Port, o.Logger)
	if second == nil {
		return []net.Listener{first}, nil
	}
	return []net.Listener{first, second}, nil
}

// Start stores c in the data folder and starts serving. The relay need not be reachable.
func (l *Link) Start(c Credentials) error {
	signal.Ignore(syscall.SIGPIPE) // keep running if the reader of the log exits
	url := config.ListenerAddr(l.listeners[0]).URL()
	run := attach.RunFile{
		Link: true, Upstream: c.upstream(), Name: c.RelayName, URL: url, URLs: []string{url},
		PID: os.Getpid(), Token: l.token, AdminToken: l.adminToken, Started: time.Now(), Window: l.window,
	}
	if err := run.Write(l.folder); err != nil {
		return err
	}
	if err := c.save(l.folder); err != nil {
		return err
	}
	server.NoteStart(l.folder, l.log)

	l.run = &run
	l.saved.Store(&c)
	l.status.Store(&status{
		Status: computer.LinkConnecting, Relay: c.RelayName, Address: c.Address, URL: url,
		Device: c.Name, Space: c.Space, Access: admin.Access(c.Access),
		report: admin.DeviceStatus{Device: c.Name, Admin: c.Admin, Relay: c.RelayName, Addresses: c.Reported},
	})
	ctx, cancel := context.WithCancel(context.Background())
	l.stopMonitor = cancel
	l.group.Go(func() { l.monitor(ctx) })
	for _, listener := range l.listeners {
		l.group.Go(func() {
			if err := l.server.Serve(guard.Listener(listener)); !errors.Is(err, http.ErrServerClosed) {
				l.failed <- fmt.Errorf("stopped listening on %s: %w", listener.Addr(), err)
			}
		})
	}
	return nil
}

// State returns the state of the connection to the relay.
func (l *Link) State() computer.LinkState { return l.status.Load().LinkState }

// DeviceStatus returns what the relay last told this computer. Before its first answer, the
// result has a zero Time and holds only what the link remembers.
func (l *Link) DeviceStatus() admin.DeviceStatus { return l.status.Load().report }

// Failed returns a channel that receives an error if the link cannot continue.
func (l *Link) Failed() <-chan error { return l.failed }

// Close stops serving and unlocks the data folder. It must be called only once.
func (l *Link) Close() error {
	l.saveMu.Lock()
	l.run = nil
	l.saveMu.Unlock()

	err := attach.RemoveRunFile(l.folder)
	l.stopMonitor()
	ctx, cancel := context.WithTimeout(context.Background(), drainTimeout)
	defer cancel()
	if l.server.Shutdown(ctx) != nil {
		_ = l.server.Close() // long polls and stalled clients are left
	}
	l.cancelWrites()
	for _, listener := range l.listeners {
		_ = listener.Close() // still open if the link never started
	}
	l.group.Wait()
	l.status.Load().upstream.close()

	l.saveMu.Lock()
	defer l.saveMu.Unlock()
	l.closed = true
	return errors.Join(err, l.lock.Close())
}
