package netkit

import (
	"context"
	"io"
	"time"
)

// A Watchdog ends a request whose response has been silent for too long. Unlike a deadline, it lets
// a slow response finish.
type Watchdog struct {
	timeout time.Duration
	timer   *time.Timer
	cancel  context.CancelCauseFunc
}

// NewWatchdog returns a context for a request. It ends with the cause [context.DeadlineExceeded]
// after timeout without progress. The caller must call Stop.
func NewWatchdog(ctx context.Context, timeout time.Duration) (context.Context, *Watchdog) {
	ctx, cancel := context.WithCancelCause(ctx)
	timer := time.AfterFunc(timeout, func() { cancel(context.DeadlineExceeded) })
	return ctx, &Watchdog{timeout: timeout, timer: timer, cancel: cancel}
}

// Stop ends the context.
func (w *Watchdog) Stop() {
	w.timer.Stop()
	w.cancel(nil)
}

// Watch returns a reader for body, whose reads count as progress.
func (w *Watchdog) Watch(body io.Reader) io.Reader { return watchedReader{body, w} }

type watchedReader struct {
	body     io.Reader
	watchdog *Watchdog
}

func (r watchedReader) Read(p []byte) (int, error) {
	r.watchdog.timer.Reset(r.watchdog.timeout)
	return r.body.Read(p)
}
