package ui

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"hearth/internal/base/wake"
)

// startRefreshLoop runs refreshLoop with reloads of the given duration and returns its
// call counters.
func startRefreshLoop(t *testing.T, changed <-chan struct{}, requests chan struct{}, took time.Duration) (reloads, timeRefreshes *atomic.Int64) {
	t.Helper()
	reloads, timeRefreshes = new(atomic.Int64), new(atomic.Int64)
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		reload := func() time.Duration {
			reloads.Add(1)
			time.Sleep(took)
			return minReloadInterval
		}
		refreshLoop(ctx, changed, requests, reload, func() { timeRefreshes.Add(1) })
	}()
	t.Cleanup(func() { cancel(); <-done })
	synctest.Wait()
	return reloads, timeRefreshes
}

func TestNoReloadWhenIdle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		reloads, timeRefreshes := startRefreshLoop(t, make(chan struct{}), nil, 0)
		synctest.Sleep(time.Hour)
		if reloads.Load() != 1 || timeRefreshes.Load() != int64(time.Hour/timeRefreshInterval) {
			t.Errorf("got %d reloads and %d time refreshes in an hour, want 1 and 360", reloads.Load(), timeRefreshes.Load())
		}
	})
}

// Reloads are 400 ms apart, take at most a fifth of the time, and never miss the last
// change.
func TestReloadRateLimit(t *testing.T) {
	for _, test := range []struct {
		took time.Duration
		want int64
	}{
		{0, 26}, {10 * time.Millisecond, 25}, {500 * time.Millisecond, 5},
	} {
		synctest.Test(t, func(t *testing.T) {
			changed := make(chan struct{}, 1)
			reloads, _ := startRefreshLoop(t, changed, nil, test.took)
			for range 10_000 {
				wake.Signal(changed)
				time.Sleep(time.Millisecond)
			}
			synctest.Wait()
			if reloads.Load() > test.want || reloads.Load() < test.want-2 {
				t.Errorf("got %d reloads of %v in 10 s, want %d", reloads.Load(), test.took, test.want)
			}
			synctest.Sleep(5 * time.Second)
			before := reloads.Load()
			changed <- struct{}{}
			synctest.Sleep(time.Second)
			if reloads.Load() != before+1 {
				t.Errorf("got %d reloads after the last change, want 1", reloads.Load()-before)
			}
		})
	}
}

func TestRequestedReloadIsImmediate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		requests := make(chan struct{}, 1)
		reloads, _ := startRefreshLoop(t, nil, requests, 0)
		requests <- struct{}{}
		synctest.Wait()
		if reloads.Load() != 2 {
			t.Errorf("got %d reloads, want 2", reloads.Load())
		}
	})
}

// A closed change channel must not cause repeated reloads.
func TestClosedChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		changed := make(chan struct{})
		close(changed)
		reloads, _ := startRefreshLoop(t, changed, nil, 0)
		synctest.Sleep(time.Hour)
		if reloads.Load() > 2 {
			t.Errorf("got %d reloads, want at most 2", reloads.Load())
		}
	})
}
