// Package retention selects the backups to keep. It does no I/O and reads no clock.
//
// A policy keeps the newest backups, and the first backup of each recent day, week and month.
// A later backup never displaces the first one of a period, so the state from before a mistake
// survives any number of backups after it. Periods are in UTC, so the time zone does not matter.
//
// A clock that jumps forward looks like a relay that was off. Neither ages the earlier backups:
// each backup records the sum of such gaps as its skew, and ages are measured without them.
package retention

import (
	"fmt"
	"slices"
	"time"

	"github.com/dustin/go-humanize/english"
)

const (
	// The limits keep the list of backups small. Weeks and months cover ten years.
	maxKeep    = 1000
	maxWeekly  = 520
	maxMonthly = 120

	// spare is the number of additional periods that stay while gaps keep their backups from aging.
	// A jump begins one period early, and shifts the start of the next.
	spare = 2

	secondsPerDay = 24 * 60 * 60
)

// DefaultKeep is the default number of backups to keep: one week of daily backups.
const DefaultKeep = 7

// Policy says how many backups stay. Without Weekly and Monthly, it keeps only the newest Keep
// backups, and the newest Keep backups of the schedule.
type Policy struct {
	Keep    int // newest backups; with Weekly or Monthly, also days
	Weekly  int // weeks, including the current one
	Monthly int // months, including the current one
}

// Recommended is the policy of a new incremental plan.
var Recommended = Policy{Keep: DefaultKeep, Weekly: 4, Monthly: 12}

// Check validates the policy. The error is suitable for display.
func (p Policy) Check() error {
	switch {
	case p.Keep < 1 || p.Keep > maxKeep:
		return fmt.Errorf("number of backups to keep must be between 1 and %d", maxKeep)
	case p.Weekly < 0 || p.Weekly > maxWeekly:
		return fmt.Errorf("number of weekly backups to keep must be between 0 and %d", maxWeekly)
	case p.Monthly < 0 || p.Monthly > maxMonthly:
		return fmt.Errorf("number of monthly backups to keep must be between 0 and %d", maxMonthly)
	}
	return nil
}

// Periodic reports whether the policy keeps daily, weekly or monthly backups.
func (p Policy) Periodic() bool { return p.Weekly > 0 || p.Monthly > 0 }

// Shorter reports whether any number of p is lower than that of other.
func (p Policy) Shorter(other Policy) bool {
	return p.Keep < other.Keep || p.Weekly < other.Weekly || p.Monthly < other.Monthly
}

// String returns text such as "the last 7" or "7 days, 4 weeks and 12 months".
func (p Policy) String() string {
	if !p.Periodic() {
		return fmt.Sprintf("the last %d", p.Keep)
	}

	parts := []string{english.Plural(p.Keep, "day", "")}
	if p.Weekly > 0 {
		parts = append(parts, english.Plural(p.Weekly, "week", ""))
	}
	if p.Monthly > 0 {
		parts = append(parts, english.Plural(p.Monthly, "month", ""))
	}
	return english.WordSeries(parts, "and")
}

// Backup is the part of a backup that a policy reads.
type Backup struct {
	Made time.Time
	Skew int64 // the sum of the gaps before it that may be jumps of the clock, in seconds

	// Incomplete means that it lacks streams or blobs. Its period also keeps the first complete backup.
	Incomplete bool

	// Interim means that Hearth made it between two backups of the schedule, without the owner's
	// order. It does not count toward Keep, so it displaces no regular backup.
	Interim bool

	// Extra means that the owner ordered it between two backups of the schedule. It displaces no
	// backup of the schedule, and stays only while it is among the newest Keep of all backups.
	Extra bool
}

// Reason says why a backup stays. It is empty for a backup that does not.
type Reason string

// The reasons, of which a backup gets the last that applies.
const (
	Recent  Reason = "recent"
	Daily   Reason = "daily"
	Weekly  Reason = "weekly"
	Monthly Reason = "monthly"
)

// Select returns the reason for each backup. The backups are in the order of their creation,
// newest first, whatever their dates. The newest always stays.
func (p Policy) Select(backups []Backup) []Reason {
	reasons := make([]Reason, len(backups))
	for _, i := range slices.Concat(p.recent(backups), p.scheduled(backups)) {
		reasons[i] = Recent
	}
	if !p.Periodic() {
		return reasons
	}

	for _, t := range []tier{{Daily, p.Keep, dayOf}, {Weekly, p.Weekly, weekOf}, {Monthly, p.Monthly, monthOf}} {
		firsts := t.firsts(backups)
		for n, i := range firsts {
			if t.keeps(backups, i, firsts[n+1:]) {
				reasons[i] = t.reason
			}
		}
	}
	return reasons
}

// recent returns the indexes of the backups that Keep selects. An interim backup takes no place of a
// regular backup: the newest gets an extra place, and the others get only the places that are left.
func (p Policy) recent(backups []Backup) []int {
	var regular, interim []int
	for i, b := range backups {
		if b.Interim && i > 0 {
			interim = append(interim, i)
		} else {
			regular = append(regular, i)
		}
	}

	count := max(p.Keep, 1)
	if len(backups) > 0 && backups[0].Interim {
		count++
	}
	return slices.Concat(regular, interim)[:min(count, len(backups))]
}

// scheduled returns the indexes of the newest Keep backups that are neither interim nor extra.
func (p Policy) scheduled(backups []Backup) (indexes []int) {
	for i, b := range backups {
		if !b.Interim && !b.Extra && len(indexes) < p.Keep {
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// tier is the part of a policy for one length of period.
type tier struct {
	reason Reason
	count  int
	period func(unix int64) int64 // numbers the periods consecutively
}

func dayOf(unix int64) int64 { return unix / secondsPerDay }

// weekOf starts weeks on Monday. Day 0 is a Thursday.
func weekOf(unix int64) int64 { return (dayOf(unix) + 3) / 7 }

func monthOf(unix int64) int64 {
	year, month, _ := time.Unix(unix, 0).UTC().Date()
	return int64(year)*12 + int64(month)
}

// firsts returns the indexes of the backups that begin a period, oldest first. A period begins
// again if the clock has been set back since its first backup.
func (t tier) firsts(backups []Backup) (indexes []int) {
	begun := make(map[int64]Backup)
	for i, b := range slices.Backward(backups) {
		period := t.period(b.Made.Unix())
		first, ok := begun[period]
		if !ok || b.Skew < first.Skew || first.Incomplete && !b.Incomplete {
			begun[period] = b
			indexes = append(indexes, i)
		}
	}
	return indexes
}

// keeps reports whether backups[i], which begins a period, stays. later indexes the backups that
// begin the periods after it.
func (t tier) keeps(backups []Backup, i int, later []int) bool {
	if t.count == 0 {
		return false
	}

	b, newest := backups[i], backups[0]
	own := t.period(b.Made.Unix())
	age := t.period(newest.Made.Unix()-(newest.Skew-b.Skew)) - own
	if len(later) >= t.count && age >= int64(t.count) {
		return false
	}

	// Count the periods since its own, except those from which the clock has gone back.
	var passed int
	next := t.period(newest.Made.Unix()) + 1
	for _, j := range slices.Backward(later) {
		period := t.period(backups[j].Made.Unix())
		if own < period && period < next {
			passed++
			next = period
		}
	}
	return passed < t.count+spare
}

// NextSkew returns the skew of a backup that follows the given ones, newest first: the sum, in
// seconds, of all gaps between backups that may be jumps of the clock. Such a gap goes back by over
// two days, or forward by over two days and over twice the usual gap.
func NextSkew(backups []Backup, made time.Time) int64 {
	if len(backups) == 0 {
		return 0
	}

	gapBefore := func(i int) int64 { return backups[i].Made.Unix() - backups[i+1].Made.Unix() }
	usual := int64(secondsPerDay)
	if len(backups) > 2 {
		usual = max(usual, min(gapBefore(0), gapBefore(1)))
	}

	last := backups[0]
	gap := made.Unix() - last.Made.Unix()
	if gap < -2*secondsPerDay || gap > 2*usual {
		return last.Skew + gap
	}
	return last.Skew
}
