package foldersync

import (
	"context"
	"maps"
	"net/http"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"hearth/app/internal/apptest"
)

// run starts Run, and returns a function that waits for a phase.
func (c *machine) run() func(Phase) {
	var phase atomic.Int64
	c.options.OnStatus = func(s Status) { phase.Store(int64(s.Phase)) }
	done := make(chan error)
	go func() { done <- c.Run(c.t.Context()) }()
	c.t.Cleanup(func() { wantError(c.t, <-done, context.Canceled) })
	return func(want Phase) {
		apptest.Eventually(c.t, "the phase changes", func() bool { return Phase(phase.Load()) == want })
	}
}

func TestRun(t *testing.T) {
	t.Parallel()
	needLinux(t)
	_, a, b := pair(t, nil)
	waitFor := a.run()
	b.run()(Idle)
	waitFor(Idle)
	arrives := func(want files) {
		t.Helper()
		apptest.Eventually(t, "the change arrives", func() bool { return maps.Equal(b.files(), want) })
	}
	a.apply(files{"d/e/f": "1"})
	arrives(files{"d/e/f": "1"})

	check(t, os.Rename(a.path("d"), a.path("x")))
	arrives(files{"x/e/f": "1"})

	// An editor saves by renaming, in a directory that has moved.
	check(t, os.Rename(a.path("x/e/f"), a.path("x/e/f~")))
	a.apply(files{"x/e/f": "2"})
	a.apply(files{"x/e/f~": gone})
	arrives(files{"x/e/f": "2"})

	a.failAfter.Store(0)
	a.apply(files{"x/e/f": "3"})
	waitFor(Retrying)
	a.failAfter.Store(never)
	arrives(files{"x/e/f": "3"})
}

// A pass that starts a transfer succeeds, which must not reset the backoff.
func TestFailingTransferBacksOff(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, nil)
	a.write(files{"video": randomText(3 << 20)})
	syncAll(a)
	b.intercept(func(w http.ResponseWriter, req *http.Request) bool {
		if req.Header.Get("Range") == "" {
			return false
		}
		w.WriteHeader(http.StatusTeapot)
		return true
	})

	ctx, cancel := context.WithCancel(t.Context())
	var failures []time.Time
	b.options.OnStatus = func(s Status) {
		if s.Phase == Retrying {
			failures = append(failures, time.Now())
		}
		if len(failures) == 4 {
			cancel()
		}
	}
	wantError(t, b.Run(ctx), context.Canceled)

	// A busy machine only lengthens the pause.
	if pause := failures[3].Sub(failures[2]); pause < 4*minBackoff {
		t.Errorf("the third pause took %v", pause)
	}
}
