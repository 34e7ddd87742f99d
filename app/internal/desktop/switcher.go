//go:build !headless

package desktop

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"hearth/app/internal/config"
	"hearth/app/internal/link"
	"hearth/app/internal/server"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/datafolder"
)

// switcher runs the window's backend, and switches between a local relay and a link. It
// implements [computer.Link].
type switcher struct {
	overrides config.Overrides
	options   server.Options
	failed    chan error // receives the first fatal error of any backend
	current   atomic.Pointer[backend]

	startEmpty bool // allows creating a database in place of a missing one

	mu     sync.Mutex // serializes switches
	closed bool
}

// backend is a local relay, a relay service or a link.
type backend struct {
	owner  admin.Owner // nil for a link
	link   *link.Link
	remote *remoteOwner // the link's relay
	close  func() error // idempotent
}

func newSwitcher(overrides config.Overrides, options server.Options) *switcher {
	return &switcher{overrides: overrides, options: options, failed: make(chan error, 1)}
}

// start resumes the data folder's link if it has one, and otherwise starts its relay.
func (sw *switcher) start(ctx context.Context) error {
	credentials, err := link.Load(sw.overrides.Folder.Value)
	if errors.Is(err, link.ErrNotLinked) {
		if folder := sw.overrides.Folder.Value; !sw.startEmpty && relay.DatabaseMissing(folder) {
			return fmt.Errorf("%w from %s", errDatabaseMissing, folder)
		}
		return sw.startRelay(ctx)
	}
	if err != nil {
		return err
	}
	return sw.startLink(ctx, credentials)
}

func (sw *switcher) startRelay(ctx context.Context) error {
	s, err := config.Load(sw.overrides)
	if err != nil {
		return err
	}
	srv, err := server.Start(ctx, s, sw.options)
	if err != nil {
		return err
	}
	if sw.startEmpty {
		_ = datafolder.ForgetLoss(s.Folder.Value) // or its warning stays
	}
	sw.use(backend{owner: srv, close: srv.Close}, srv.Failed())
	return nil
}

// startLink serves on the local relay's port, so that apps keep their address.
func (sw *switcher) startLink(ctx context.Context, credentials link.Credentials) error {
	s, err := config.Load(sw.overrides)
	if err != nil {
		return err
	}
	addr := s.ListenAddr()
	if !addr.IsLoopback() {
		addr.Addr = config.Loopback
	}
	l, err := link.Open(ctx, link.Options{Settings: s, Listen: addr, IPv6: s.Listen.Value == nil, Logger: sw.options.Logger, Window: true})
	if err != nil {
		return err
	}
	if err := l.Start(credentials); err != nil {
		return errors.Join(err, l.Close())
	}
	remote := newRemoteOwner(s.Folder.Value, sw.options.Login)
	sw.use(backend{link: l, remote: remote, close: func() error { return errors.Join(remote.Close(), l.Close()) }}, l.Failed())
	return nil
}

// use makes b the current backend and forwards its fatal error until it is closed.
func (sw *switcher) use(b backend, failed <-chan error) {
	done, stop := make(chan struct{}), b.close
	b.close = sync.OnceValue(func() error {
		close(done)
		return stop()
	})
	go func() {
		select {
		case err := <-failed:
			sw.fail(err)
		case <-done:
		}
	}()
	sw.current.Store(&b)
}

func (sw *switcher) fail(err error) {
	select {
	case sw.failed <- err:
	default: // the window shows only the first
	}
}

// replace stops the current backend and calls start. If that fails, it restarts the
// previous backend. Canceling ctx does not interrupt it.
func (sw *switcher) replace(ctx context.Context, start func(context.Context) error) error {
	ctx = context.WithoutCancel(ctx)
	sw.mu.Lock()
	defer sw.mu.Unlock()
	if sw.closed {
		return errors.New("the program is quitting")
	}
	err := sw.current.Load().close()
	if err == nil {
		err = start(ctx)
	}
	if err != nil {
		if err := sw.start(ctx); err != nil {
			sw.fail(err)
		}
	}
	return err
}

// Close stops the backend. Further calls wait for the first one and return its result.
func (sw *switcher) Close() error {
	sw.mu.Lock()
	defer sw.mu.Unlock()
	sw.closed = true
	return sw.current.Load().close()
}

// LocalRelay returns the local relay, or nil while linked.
func (sw *switcher) LocalRelay() admin.Owner { return sw.current.Load().owner }
