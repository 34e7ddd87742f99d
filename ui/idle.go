package ui

import (
	"sync"
	"time"
)

// Fyne's render loop runs at 60 Hz even with nothing to draw, which costs 2% of a core.
// The throttle therefore waits for an event after each frame.
const (
	// activeWait is the wait during animations. It is below the frame interval of 16.7 ms, so that
	// no frame is late.
	activeWait = 12 * time.Millisecond

	// idleWait is the wait at other times. Events and queued updates end it early. Work inside
	// Fyne, such as tray clicks and caret blinks, can be this late.
	idleWait = 100 * time.Millisecond

	// activePeriod is how long the full frame rate lasts after an event. It outlasts animations such
	// as a button's 300 ms ripple.
	activePeriod = time.Second
)

// renderThrottle slows Fyne's render loop while the window is idle. It has no effect until Start is
// called.
type renderThrottle struct {
	// wait blocks until an event is pending, wake receives a value or limit elapses. It does
	// not consume the event.
	wait func(limit time.Duration, wake <-chan struct{}) (event bool)
	wake chan struct{} // signals a queued update

	mu      sync.Mutex
	updates int  // queued and not yet run
	undrawn bool // an update has run but is not drawn yet

	// On the UI thread only.
	frameStart time.Time
	inFrame    bool // a frame has started since the last wait
	lastEvent  time.Time
	animations int // unreleased KeepRendering calls
}

// updateQueued records a pending update. The loop does not wait until the update is drawn.
func (i *renderThrottle) updateQueued() {
	i.mu.Lock()
	i.updates++
	i.mu.Unlock()
	select {
	case i.wake <- struct{}{}:
	default: // already signalled
	}
}

// updateDone records that a queued update has run.
func (i *renderThrottle) updateDone() {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.updates--
	i.undrawn = true
}

// keepRendering keeps the full frame rate until release is called. Call both on the UI thread.
func (i *renderThrottle) keepRendering() (release func()) {
	i.animations++
	return sync.OnceFunc(func() { i.animations-- })
}

// frameStarted records the start of a frame, which draws all completed updates.
func (i *renderThrottle) frameStarted() {
	i.frameStart, i.inFrame = time.Now(), true
	i.mu.Lock()
	defer i.mu.Unlock()
	i.undrawn = false
}

// waitForEvent blocks after a frame unless work is pending or the frame is late. Back-to-back frames
// share one wait.
func (i *renderThrottle) waitForEvent() {
	if !i.inFrame {
		return
	}
	i.inFrame = false
	limit := idleWait
	if i.animations > 0 || time.Since(i.lastEvent) < activePeriod {
		limit = time.Until(i.frameStart.Add(activeWait))
	}
	if limit <= 0 || i.pending() {
		return
	}
	if i.wait(limit, i.wake) {
		i.lastEvent = time.Now()
	}
}

func (i *renderThrottle) pending() bool {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.updates > 0 || i.undrawn
}
