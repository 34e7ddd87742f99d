package platform

import (
	"sync"
	"time"

	"hearth/internal/base/wake"
)

// Fyne's render loop runs at 60 Hz even with nothing to draw, which costs 2% of a core.
// The throttle therefore waits for an event after each frame.
const (
	// activeWait is the wait during animations. It is below the frame interval of 16.7
	// ms, so that no frame is late.
	activeWait = 12 * time.Millisecond

	// idleWait is the wait at other times. Events and queued updates end it early. Work
	// inside Fyne, such as tray clicks and caret blinks, can be this late.
	idleWait = 250 * time.Millisecond

	// activePeriod is how long the full frame rate lasts after an event. It outlasts
	// animations such as a button's 300 ms ripple.
	activePeriod = time.Second
)

// RenderThrottle slows Fyne's render loop while the window is idle. It has no effect
// until Start is called.
type RenderThrottle struct {
	// wait blocks until an event is pending, wake receives a value or limit elapses. It
	// does not consume the event.
	wait func(limit time.Duration, woken <-chan struct{}) (event bool)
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

// UpdateQueued records a pending update. The loop does not wait until the update is drawn.
func (t *RenderThrottle) UpdateQueued() {
	t.mu.Lock()
	t.updates++
	t.mu.Unlock()
	wake.Signal(t.wake)
}

// UpdateDone records that a queued update has run.
func (t *RenderThrottle) UpdateDone() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.updates--
	t.undrawn = true
}

// KeepRendering keeps the full frame rate until release is called. Call both on the UI
// thread.
func (t *RenderThrottle) KeepRendering() (release func()) {
	t.animations++
	return sync.OnceFunc(func() { t.animations-- })
}

// frameStarted records the start of a frame, which draws all completed updates.
func (t *RenderThrottle) frameStarted() {
	t.frameStart, t.inFrame = time.Now(), true
	t.mu.Lock()
	defer t.mu.Unlock()
	t.undrawn = false
}

// waitForEvent blocks after a frame unless work is pending or the frame is late.
// Back-to-back frames share one wait.
func (t *RenderThrottle) waitForEvent() {
	if !t.inFrame {
		return
	}
	t.inFrame = false
	limit := idleWait
	if t.animations > 0 || time.Since(t.lastEvent) < activePeriod {
		limit = time.Until(t.frameStart.Add(activeWait))
	}
	if limit <= 0 || t.pending() {
		return
	}
	if t.wait(limit, t.wake) {
		t.lastEvent = time.Now()
	}
}

func (t *RenderThrottle) pending() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.updates > 0 || t.undrawn
}
