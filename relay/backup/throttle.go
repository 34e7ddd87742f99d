package backup

import (
	"context"
	"time"

	"hearth/internal/base/wake"
)

// workSlice is the minimum work time between pauses.
const workSlice = 2 * time.Millisecond

// throttle limits CPU use by sleeping in proportion to the time worked.
type throttle struct {
	ratio int         // sleep time per unit of work time
	idle  func() bool // reports that no client needs the relay now; may be nil
	woke  time.Time
}

func (m Maker) newThrottle() throttle { return throttle{ratio: m.Rest, idle: m.Idle, woke: time.Now()} }

// pause sleeps if workSlice has elapsed since the last sleep, unless the relay is idle. It
// returns the context's error.
func (t *throttle) pause(ctx context.Context) error {
	worked := time.Since(t.woke)
	if t.ratio == 0 || worked < workSlice {
		return ctx.Err()
	}

	if t.idle == nil || !t.idle() {
		wake.Sleep(ctx, worked*time.Duration(t.ratio))
	}
	t.woke = time.Now()
	return ctx.Err()
}
