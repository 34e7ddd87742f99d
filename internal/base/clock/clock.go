// Package clock reads the wall clock and derives the time of event streams from it.
//
// The wall clock can be set to any time at any moment. Use [Now] for dates, and
// [time.Now] only to measure durations. Never compare the two: package time compares
// monotonic readings if both values have one, and wall readings otherwise.
package clock

import (
	"time"

	"hearth/internal/base/testhook"
)

// Tolerance is the largest difference between clocks that counts as drift. A larger one
// means that the wall clock was set.
const Tolerance = time.Minute

// Now returns the wall clock, without a monotonic reading.
func Now() time.Time {
	return time.Now().Round(0).Add(time.Duration(testhook.ClockOffset.Load()))
}
