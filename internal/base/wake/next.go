package wake

import "time"

var epoch = time.Now()

// Next returns the first time after now that is a multiple of interval from the start of the
// process. Polls that use it share their wake-ups, which cost more CPU time than most polls.
func Next(now time.Time, interval time.Duration) time.Time {
	phase := now.Sub(epoch) % interval
	if phase < 0 {
		phase += interval
	}
	return now.Add(interval - phase)
}

// Aligned is like [time.After], but fires at [Next].
func Aligned(interval time.Duration) <-chan time.Time {
	return time.After(time.Until(Next(time.Now(), interval)))
}
