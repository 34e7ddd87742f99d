//go:build !headless

package desktop

import (
	"context"
	"errors"
	"os"
	"time"

	"github.com/alecthomas/kong"

	"hearth/app/internal/terminal"
	"hearth/ui"
)

// Run shows the window until the user quits or ctx is canceled. Startup errors also
// appear in a dialog, because a program started from a launcher has no terminal.
func (l Launcher) Run(ctx context.Context, command *kong.Context) error {
	if err := ui.HasDisplay(); err != nil {
		return err
	}
	sess, err := l.open(ctx, command)
	if err != nil && ctx.Err() == nil {
		terminal.PrintError(os.Stderr, err)
		ui.ShowStartupError(ctx, err.Error(), terminal.Hint(err), l.Version)
		return &terminal.PrintedError{Err: err}
	}
	if sess == nil {
		return err // another window is open, or ctx was canceled
	}
	return sess.show(ctx, l.Version, l.Minimized)
}

// show runs the window and then closes the session.
func (sess *session) show(ctx context.Context, version string, hidden bool) error {
	closed := make(chan struct{})
	stop := context.AfterFunc(ctx, func() { sess.forceExit(closed) })
	defer stop()
	err := ui.Run(ctx, sess.backend.Console(), ui.Options{
		Version: version, Folder: sess.folder, Hidden: hidden, Service: sess.downHint,
		Raise: sess.instance.Activated(), Failed: sess.backend.failed, Link: sess.backend,
		Lost: func() {
			sess.log.Warn("display connection lost; exiting")
			if err := errors.Join(sess.instance.Close(), sess.backend.Close()); err != nil {
				sess.log.Error("shutdown failed", "error", err)
			}
		},
	})
	close(closed)
	return errors.Join(err, sess.instance.Close(), sess.backend.Close())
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
