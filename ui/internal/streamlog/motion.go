package streamlog

import (
	"context"
	"sync/atomic"
	"time"

	"hearth/internal/base/wake"
)

// restTime is how long the rows must rest before passes continue.
const restTime = 250 * time.Millisecond

// motion holds back passes while the user moves the rows. Without a graphics card, drawing needs
// every core, and a pass would double the time of a frame.
type motion struct {
	offset float32                   // of the list; UI thread only
	last   atomic.Pointer[time.Time] // nil until the rows move
}

// moved notes that the user has moved the rows or the selection.
func (m *motion) moved() { m.last.Store(new(time.Now())) }

// scrolledTo is like moved, but ignores an unchanged offset, which Fyne reports when rows arrive.
func (m *motion) scrolledTo(offset float32) {
	if offset != m.offset {
		m.offset = offset
		m.moved()
	}
}

// wait returns once the rows have rested, or ctx is done. Call it in the background.
func (m *motion) wait(ctx context.Context) {
	for {
		last := m.last.Load()
		if last == nil || time.Since(*last) >= restTime {
			return
		}

		if !wake.Sleep(ctx, restTime-time.Since(*last)) {
			return
		}
	}
}
