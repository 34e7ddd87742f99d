//go:build !headless

package desktop

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"sync"
	"time"

	"github.com/alecthomas/kong"

	"hearth/app/internal/terminal"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/ui"
)

// Run shows the window until the user quits or ctx is canceled. Startup errors also
// appear in the window, because a program started from a launcher has no terminal.
// If the window crashes, Run starts Hearth again; see [crash].
func (l Launcher) Run(ctx context.Context, command *kong.Context) error {
	l.follow(takeCrash())
	if err := ui.HasDisplay(); err != nil && !l.crash.Repeated {
		return err
	}

	env := os.Environ() // before the window sets the toolkit's variables
	ctx, quit := context.WithCancel(ctx)
	defer quit()
	defer closeAtLogoff(quit)()

	next, err := l.runSession(ctx, command, quit)
	if next == nil {
		return err
	}
	if err != nil {
		slog.Error("shutdown failed", "error", err)
	}
	if ctx.Err() != nil {
		return nil
	}

	err = restart(*next, env)
	if err == nil {
		return nil
	}

	slog.Error("cannot restart; serving without a window", "error", err)
	next.Repeated = true
	l.follow(*next)
	_, err = l.runSession(ctx, command, quit)
	return err
}

// follow prepares a start after the window has crashed: the window stays hidden, and the relay keeps
// the port that it had moved to. The zero crash stands for a normal start, and changes neither.
func (l *Launcher) follow(c crash) {
	l.crash = c
	l.Minimized = l.Minimized || c.Cause != ""
	if c.Port != 0 {
		l.replacePort(c.Port)
	}
}

// runSession opens a session, shows it and closes it. It returns a crash if Hearth should start again.
func (l Launcher) runSession(ctx context.Context, command *kong.Context, quit func()) (next *crash, err error) {
	s := newStartup(l, command, quit)
	defer s.closeReader()

	switch started := s.start(ctx); {
	case started && l.crash.Repeated:
		err = s.session.Load().serveWithoutWindow(ctx)
	case started, ctx.Err() == nil && !l.crash.Repeated:
		err = s.showWindow(ctx)
	}

	sess := s.session.Load()
	if sess == nil && s.lastStartErr != nil && err == nil {
		return nil, &terminal.PrintedError{Err: s.lastStartErr}
	}
	if sess == nil {
		return nil, err // nil if another window is open
	}

	if panicked, ok := errors.AsType[*computer.WindowPanic](err); ok {
		next = new(l.crash.followedBy(panicked, time.Now()))
		next.Port = s.launcher.port
		next.announce(panicked)
		err = nil
	}
	return next, errors.Join(err, sess.Close())
}

// serveWithoutWindow waits until ctx is done, the relay fails, or a later start takes over.
func (sess *session) serveWithoutWindow(ctx context.Context) error {
	select {
	case <-ctx.Done():
	case <-sess.instance.Activated():
		sess.log.Info("another start of Hearth takes over")
	case err := <-sess.backend.failed:
		return err
	}
	return nil
}

// closeReader removes the temporary data of an open backup, unless a share that hangs holds it.
func (s *startup) closeReader() {
	const timeout = 2 * time.Second
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	s.Reader.Close(ctx)
}

// showWindow shows the session, or first the startup error.
func (s *startup) showWindow(ctx context.Context) error {
	closed := make(chan struct{})
	defer close(closed)
	stop := context.AfterFunc(ctx, func() {
		if sess := s.session.Load(); sess != nil {
			sess.forceExit(closed)
		}
	})
	defer stop()
	if s.session.Load() == nil {
		return ui.RunAfterError(ctx, s, s.launcher.Version, s.windowOptions)
	}
	c, o := s.windowOptions()
	return ui.Run(ctx, c, o)
}

// windowOptions returns what the window needs to show the started session.
func (s *startup) windowOptions() (admin.Owner, ui.Options) {
	sess := s.session.Load()
	return sess.backend.LocalRelay(), ui.Options{
		Version: s.launcher.Version, Folder: sess.folder, Hidden: s.launcher.Minimized, Service: sess.downHint,
		Restorer: restorer{s.Reader, sess.folder, sess.backend}, Folders: sess.synced, Phones: sess.phones.Store,
		Raise: sess.instance.Activated(), Failed: sess.backend.failed, Link: sess.backend,
		SampleCommand: sampleCommand(sess.folder),
		Lost: func() {
			sess.log.Warn("display connection lost; exiting")
			if err := sess.Close(); err != nil {
				sess.log.Error("shutdown failed", "error", err)
			}
		},
	}
}

// Close stops the phones, the synced folders and the backend, and releases the data folder.
// The phones and the backend stop concurrently, because their timeouts add up to more than the
// five seconds that Windows allows at logoff.
func (sess *session) Close() error {
	return sess.instance.closeAfter(func() error {
		var phonesClosing sync.WaitGroup
		phonesClosing.Go(sess.phones.Close)
		defer phonesClosing.Wait()

		sess.synced.Close()
		return sess.backend.Close()
	})
}

// forceExit stops the relay and kills the process if the window does not close in time. A
// hung toolkit or display must not prevent a clean relay shutdown.
func (sess *session) forceExit(closed <-chan struct{}) {
	const (
		closeTimeout = 3 * time.Second  // until the relay stops without the window
		killTimeout  = 10 * time.Second // a window that is still starting on a busy machine
	)
	select {
	case <-closed:
		return
	case <-time.After(closeTimeout):
	}
	err := sess.backend.Close()
	select {
	case <-closed:
		return
	case <-time.After(killTimeout):
	}
	sess.log.Error("the window did not close; forcing exit", "relay", err)
	if self, err := os.FindProcess(os.Getpid()); err == nil {
		_ = self.Kill() // the only way to exit with a hung main thread
	}
}
