package wake

import (
	"context"
	"sync/atomic"
	"time"
)

// foregroundTime is how long background work waits after the user's last input.
const foregroundTime = 250 * time.Millisecond

// lastForeground is nil until the first input. It is global, because the whole process shares the cores.
var lastForeground atomic.Pointer[time.Time]

// NoteForeground records that the user moves something in the window. Without a graphics card, drawing
// needs every core, and a busy background job would double the time of a frame.
func NoteForeground() { lastForeground.Store(new(time.Now())) }

// YieldToForeground returns once the user has paused, or ctx is done.
func YieldToForeground(ctx context.Context) {
	for {
		last := lastForeground.Load()
		if last == nil {
			return
		}

		passed := time.Since(*last) // negative if a test has faked the clock since
		if passed < 0 || passed >= foregroundTime {
			return
		}

		if !Sleep(ctx, foregroundTime-passed) {
			return
		}
	}
}
