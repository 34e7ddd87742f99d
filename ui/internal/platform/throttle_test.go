package platform

import (
	"testing"
	"testing/synctest"
	"time"
)

// newTestThrottle returns a throttle that takes display events from a channel.
func newTestThrottle() (i *RenderThrottle, events chan struct{}) {
	events = make(chan struct{}, 1)
	return &RenderThrottle{
		wake: make(chan struct{}, 1),
		wait: func(limit time.Duration, wake <-chan struct{}) bool {
			select {
			case <-events:
				return true
			case <-wake:
			case <-time.After(limit):
			}
			return false
		},
	}, events
}

// frameWait runs one frame and returns the length of the wait after it.
func frameWait(i *RenderThrottle) time.Duration {
	i.frameStarted()
	start := time.Now()
	i.waitForEvent()
	return time.Since(start)
}

func wantWait(t *testing.T, i *RenderThrottle, want time.Duration, when string) {
	t.Helper()
	if got := frameWait(i); got != want {
		t.Errorf("%s: waited %v, want %v", when, got, want)
	}
}

// An event ends the wait and restores the full frame rate for a while.
func TestThrottleWaitsWhenIdle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		i, events := newTestThrottle()
		wantWait(t, i, idleWait, "at first")
		events <- struct{}{}
		wantWait(t, i, 0, "with an event")
		wantWait(t, i, activeWait, "after an event")
		time.Sleep(activePeriod)
		wantWait(t, i, idleWait, "long after an event")
		start := time.Now()
		i.waitForEvent()
		if time.Since(start) != 0 {
			t.Error("waited twice in one frame")
		}
	})
}

// An update ends the wait and is drawn before the next one.
func TestThrottleDrawsUpdates(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		i, _ := newTestThrottle()
		go func() {
			time.Sleep(idleWait / 4)
			i.UpdateQueued()
		}()
		wantWait(t, i, idleWait/4, "with an update")
		wantWait(t, i, 0, "with a pending update")
		i.frameStarted()
		i.UpdateDone()
		start := time.Now()
		i.waitForEvent()
		if time.Since(start) != 0 {
			t.Error("waited before drawing an update")
		}
		wantWait(t, i, idleWait, "after an update")
	})
}

func TestThrottleKeepRendering(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		i, _ := newTestThrottle()
		release := i.KeepRendering()
		wantWait(t, i, activeWait, "during an animation")
		i.frameStarted()
		time.Sleep(2 * activeWait) // a slow frame
		start := time.Now()
		i.waitForEvent()
		if time.Since(start) != 0 {
			t.Error("waited after a late frame")
		}
		release()
		release()
		wantWait(t, i, idleWait, "after the animation")
	})
}

// Updates do not block on a throttle that was never started.
func TestThrottleZeroValue(*testing.T) {
	var i RenderThrottle
	i.UpdateQueued()
	i.UpdateDone()
}
