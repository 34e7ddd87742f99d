package rules

import "time"

// DropsTick reports whether moving a schedule's next tick from old to next drops it, rather than
// shifting it. That holds if it leaves today by hours, or if it is near and moves by over half a day.
func DropsTick(now, old, next time.Time) bool {
	const shift, halfDay = 3 * time.Hour, 12 * time.Hour

	year, month, day := now.Date()
	midnight := time.Date(year, month, day+1, 0, 0, 0, 0, now.Location())
	leavesToday := old.Before(midnight) && !next.Before(midnight) && next.Sub(old) > shift
	return leavesToday || old.Sub(now) < halfDay && next.Sub(old) > halfDay
}
