//go:build !headless

package desktop

import (
	"context"
	"errors"
	"os"
	"time"

	"github.com/alecthomas/kong"

	"hearth/app/internal/foldermanager"
	"hearth/app/internal/phones"
	"hearth/app/internal/terminal"
	"hearth/relay/console"
	"hearth/ui"
)

// Run shows the window until the user quits or ctx is canceled. Startup errors also
// appear in the window, because a program started from a launcher has no terminal.
func (l Launcher) Run(ctx context.Context, command *kong.Context) error {
	if err := ui.HasDisplay(); err != nil {
		return err
	}
	ctx, quit := context.WithCancel(ctx)
	defer quit()
	s := newStartup(l, command, quit)
	defer s.closeReader()
	var err error
	if s.start(ctx) || ctx.Err() == nil {
		err = s.showWindow(ctx)
	}
	if sess := s.session.Load(); sess != nil {
		return errors.Join(err, sess.Close())
	}
	if s.err != nil {
		return &terminal.PrintedError{Err: s.err}
	}
	return nil // another window is open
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
func (s *startup) windowOptions() (console.Console, ui.Options) {
	sess := s.session.Load()
	return sess.backend.Console(), ui.Options{
		Version: s.launcher.Version, Folder: sess.folder, Hidden: s.launcher.Minimized, Service: sess.downHint,
		Restorer: restorer{s.Reader, sess.folder, sess.backend}, Folders: foldersAndPhones{sess.synced, sess.phones.Store},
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

// foldersAndPhones lets the window find the phones in its folders.
type foldersAndPhones struct {
	*foldermanager.Manager
	*phones.Store
}

// Close stops the phones and synced folders, releases the data folder and stops the backend.
func (sess *session) Close() error {
	sess.phones.Close()
	sess.synced.Close()
	return errors.Join(sess.instance.Close(), sess.backend.Close())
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
