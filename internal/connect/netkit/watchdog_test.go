package netkit

import (
	"context"
	"errors"
	"io"
	"testing"
	"testing/synctest"
	"time"
)

func TestWatchdogMeasuresSilence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, watchdog := NewWatchdog(t.Context(), time.Minute)
		defer watchdog.Stop()

		r, w := io.Pipe()
		context.AfterFunc(ctx, func() { r.CloseWithError(context.Cause(ctx)) })
		go func() {
			for range 100 {
				time.Sleep(59 * time.Second)
				w.Write([]byte("x"))
			}
		}()

		start := time.Now()
		body, _ := io.ReadAll(watchdog.Watch(r))
		if want := 100*59*time.Second + time.Minute; len(body) != 100 || time.Since(start) != want {
			t.Errorf("got %d bytes in %v, want 100 in %v", len(body), time.Since(start), want)
		}
		if cause := context.Cause(ctx); !errors.Is(cause, context.DeadlineExceeded) {
			t.Errorf("got %v, want a timeout", cause)
		}
	})
}
