package backup

import (
	"errors"
	"time"

	"hearth/internal/base/clock"
)

const (
	// atLayout is the format of Plan.At.
	atLayout = "15:04"

	day = 24 * time.Hour
)

// checkAt validates the time of day, and that it fits the interval.
func (p Plan) checkAt() error {
	if p.At == "" {
		return nil
	}

	if _, err := time.Parse(atLayout, p.At); err != nil {
		return errors.New("the time of day must be between 00:00 and 23:59, such as 03:00, or off")
	}
	if p.Every%day != 0 {
		return errors.New("a time of day needs an interval of whole days, such as 1d or 7d")
	}
	return nil
}

// nextAt returns the first scheduled time after t, in t's location. Each day has at most one, also
// if daylight saving time skips or repeats the hour. Intervals count from a fixed Sunday, so that no
// backup moves a later one.
func (p Plan) nextAt(t time.Time) time.Time {
	const firstSunday = 3 // in days since 1970

	at, _ := time.Parse(atLayout, p.At) // the plan is valid
	interval := int64(p.Every / day)
	year, month, today := t.Date()
	for d := today - 1; ; d++ { // a skipped hour can move yesterday's time past midnight
		number := time.Date(year, month, d, 0, 0, 0, 0, time.UTC).Unix() / int64(day/time.Second)
		next := time.Date(year, month, d, at.Hour(), at.Minute(), 0, 0, t.Location())
		if (number-firstSunday)%interval == 0 && next.After(t) {
			return next
		}
	}
}

// untilAt is like untilDue for a plan with a time of day. mgr.mu must be held.
func (mgr *Manager) untilAt(now time.Time, last Kept) time.Duration {
	made := last.Made
	if last.Name == mgr.made {
		elapsed := time.Since(mgr.madeAt)
		if made.Sub(now)+elapsed > clock.Tolerance { // the clock was set back
			made = now.Add(-elapsed)
		}
	}

	if made.Sub(now) > clock.Tolerance { // its age is unknown
		return 0
	}
	return mgr.plan.nextAt(made.In(now.Location())).Sub(now)
}
