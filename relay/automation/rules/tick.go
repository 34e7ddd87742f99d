package rules

import (
	"slices"
	"time"
)

// tickType is the type of the events that a schedule publishes.
const tickType = "tick"

// CallsDeviceAt reports whether a tick of s can make the rule call a webhook or a program.
func (r *Rule) CallsDeviceAt(s *Schedule) bool {
	sharesStream := slices.ContainsFunc(r.Streams, func(name string) bool { return slices.Contains(s.Streams, name) })
	return r.Enabled && sharesStream && r.CallsDevice() && r.mayMatchTick(s.Name)
}

// mayMatchTick reports whether a tick of the named schedule can count for the rule. "" stands for any schedule.
func (r *Rule) mayMatchTick(schedule string) bool {
	isOpen := func(field string) bool { return field == "at" || field == "schedule" && schedule == "" }
	return r.matchesType(tickType) && mayPass(outline(r.When.Filter), Object{"type": tickType, "schedule": schedule}, isOpen)
}

// DropsTick reports whether moving a schedule's next tick from old to next drops it, rather than
// shifting it. That holds if it leaves today by hours, or if it is near and moves by over half a day.
func DropsTick(now, old, next time.Time) bool {
	const shift, halfDay = 3 * time.Hour, 12 * time.Hour

	year, month, day := now.Date()
	midnight := time.Date(year, month, day+1, 0, 0, 0, 0, now.Location())
	leavesToday := old.Before(midnight) && !next.Before(midnight) && next.Sub(old) > shift
	return leavesToday || old.Sub(now) < halfDay && next.Sub(old) > halfDay
}
