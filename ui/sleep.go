package ui

import (
	"context"
	"time"

	"hearth/internal/base/wake"
)

const (
	// minSleep is the gap between two polls of the clock that counts as a sleep. An idle window's
	// entries in Fyne's cache outlast a gap of ten seconds.
	minSleep = 5 * time.Second

	// wakeCalls is the number of polls that report a sleep. The first can precede Fyne's first frame.
	wakeCalls = 3
)

// watchSleep calls onWake in each of the first seconds after the computer has slept, until ctx is done.
func watchSleep(ctx context.Context, now func() time.Time, onWake func()) {
	last := now()
	calls := 0
	for {
		select {
		case <-ctx.Done():
			return
		case <-wake.Aligned(time.Second):
		}

		wall := now().Round(0) // the monotonic clock may stop during a sleep
		if wall.Sub(last) >= minSleep {
			calls = wakeCalls
		}
		last = wall

		if calls > 0 {
			calls--
			onWake()
		}
	}
}

// recoverFromSleep repaints and reloads the window after each sleep. Fyne 2.8 expires its cache by
// the wall clock, and then no longer knows the canvas of any widget. Their Refresh draws nothing
// until the canvas itself is refreshed. The reload also ends the long pause after a reload that the
// sleep has interrupted.
func (v *mainWindow) recoverFromSleep(ctx context.Context) {
	watchSleep(ctx, time.Now, func() {
		v.runner.Do(func() { v.window.Canvas().Refresh(v.window.Content()) })
		v.reload()
	})
}
