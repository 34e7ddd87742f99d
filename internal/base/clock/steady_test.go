package clock_test

import (
	"testing"
	"testing/synctest"
	"time"

	"hearth/internal/base/clock"
	"hearth/internal/base/testhook"
)

func TestSteady(t *testing.T) {
	t.Cleanup(func() { testhook.ClockOffset.Store(0) })
	synctest.Test(t, func(t *testing.T) {
		const h = time.Hour
		var s clock.Steady
		for i, step := range []struct{ offset, held, want time.Duration }{
			{0, h, 0},
			{1000 * h, 23 * h, 0},
			{0, h, 0}, // corrected in time
			{100 * h, 12 * h, 0},
			{200 * h, 13 * h, 100 * h},
			{200 * h, 12 * h, 200 * h},
			{-5 * h, 0, -5 * h},
			{-5*h + time.Second, 0, -5*h + time.Second}, // drift
		} {
			testhook.ClockOffset.Store(int64(step.offset))
			for range step.held / time.Minute {
				s.Now()
				time.Sleep(time.Minute)
			}
			if got := time.Until(s.Now()); got != step.want {
				t.Errorf("step %d: the clock leads by %v, want %v", i, got, step.want)
			}
		}
	})
}
