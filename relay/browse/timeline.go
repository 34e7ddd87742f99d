package browse

import (
	"cmp"
	"math"
	"time"

	"hearth/internal/series"
	"hearth/relay/admin"
)

// maxLasting is how long a value lasts without a further report.
const maxLasting = 7 * 24 * time.Hour

// lastsUntil returns when a report's value ends, if the next report of its group is at next. Both
// are in Unix microseconds. A result up to the report's own time means that it does not last.
func lastsUntil(r *admin.ValueReport, next int64) int64 {
	if r.Gap {
		return r.At
	}
	return min(next, r.At+maxLasting.Microseconds())
}

// periodFinder divides time into the periods of a calendar. Without a calendar, all time is one period.
type periodFinder struct {
	calendar *series.Calendar
	ends     map[int64]int64 // by their starts, because an end takes a search
}

func newPeriodFinder(c *series.Calendar) *periodFinder {
	return &periodFinder{calendar: c, ends: make(map[int64]int64)}
}

// find returns the period that contains a time: its key in [admin.Timeline.Periods], and its bounds
// in Unix microseconds, of which the end is exclusive.
func (p *periodFinder) find(at int64) (key, start, end int64) {
	if p.calendar == nil {
		return 0, math.MinInt64, math.MaxInt64
	}

	key = p.calendar.Start(time.UnixMicro(at))
	first := time.Unix(key, 0)
	end, known := p.ends[key]
	if !known {
		end = p.calendar.Last(first).Add(time.Second).UnixMicro()
		p.ends[key] = end
	}
	if end <= at { // a clock change has repeated a part of this day on the next day
		end = time.UnixMicro(at).Truncate(time.Second).Add(time.Second).UnixMicro()
	}
	return key, first.UnixMicro(), end
}

// timeline accumulates the numbers of one group, in a scan or in consecutive scans.
type timeline struct {
	admin.Timeline
	periods *periodFinder
	gaps    series.Series // becomes Timeline.Gaps

	// Most reports belong to the same period as the report before them.
	current    *admin.Numbers
	start, end int64
}

func newTimeline(periods *periodFinder) *timeline {
	return &timeline{Periods: make(map[int64]*admin.Numbers), periods: periods}
}

// numbersAt returns the numbers of the period that contains a time, and makes that period current.
func (t *timeline) numbersAt(at int64) *admin.Numbers {
	if at < t.start || at >= t.end {
		var key int64
		key, t.start, t.end = t.periods.find(at)
		t.current = t.numbersOf(key)
	}
	return t.current
}

func (t *timeline) numbersOf(key int64) *admin.Numbers {
	n := t.Periods[key]
	if n == nil {
		n = new(admin.Numbers)
		t.Periods[key] = n
	}
	return n
}

// add adds a report that follows all others.
func (t *timeline) add(r *admin.ValueReport) {
	if t.First.Position == 0 {
		t.First = *r
	} else {
		t.join(&t.Last, r)
	}
	t.Last = *r
	if r.Gap {
		return
	}

	n := t.numbersAt(r.At)
	n.Reports.Add(r.Value)
	n.Charted = r.Position
	n.Value = r.Value
	noteReport(n, r)
}

// skip counts a skipped value that follows all reports.
func (t *timeline) skip(position uint64, at int64) {
	n := t.numbersAt(at)
	n.Skipped++
	n.Newest = position
}

// join lets a value last until the next report.
func (t *timeline) join(r, next *admin.ValueReport) {
	end := lastsUntil(r, next.At)
	t.last(r, r.At, end)
	if next.Gap && end == next.At && end > r.At { // it may be another device or field that ends the value
		noteSource(t.numbersAt(end-1), next.ValueSource)
	}
}

// last adds the time from start to end, for which a report's value lasts, to each period that it touches.
func (t *timeline) last(r *admin.ValueReport, start, end int64) {
	for start < end {
		n := t.numbersAt(start)
		stop := min(end, t.end)
		n.Lasting.AddTimes(r.Value, uint64(stop-start))
		noteReport(n, r)
		start = stop
	}
}

// merge adds the timeline of a range that precedes or follows all reports so far.
func (t *timeline) merge(other admin.Timeline) {
	for key, n := range other.Periods {
		MergeNumbers(t.numbersOf(key), *n)
	}
	t.gaps.Merge(other.Gaps)

	switch {
	case other.First.Position == 0:
	case t.First.Position == 0:
		t.First = other.First
		t.Last = other.Last
	case other.First.Position > t.Last.Position:
		t.join(&t.Last, &other.First)
		t.Last = other.Last
	default:
		t.join(&other.Last, &t.First)
		t.First = other.First
	}
}

// part returns the timeline in the form that merge takes.
func (t *timeline) part() admin.Timeline {
	part := t.Timeline
	part.Gaps = t.gaps.Part()
	return part
}

// noteReport notes that a report's value counts in n.
func noteReport(n *admin.Numbers, r *admin.ValueReport) {
	n.Newest = max(n.Newest, r.Position)
	n.States |= r.States
	n.HasNumber = n.HasNumber || r.States == 0
	noteSource(n, r.ValueSource)
}

// noteSource notes the first two types and the first two paths that supply n.
func noteSource(n *admin.Numbers, s admin.ValueSource) {
	if s == n.ValueSource {
		return
	}

	n.Type = cmp.Or(n.Type, s.Type)
	n.Timeless = n.Timeless || s.Type != 0 && s.Type != n.Type
	n.Path = cmp.Or(n.Path, s.Path)
	if s.Path != n.Path {
		n.OtherPath = cmp.Or(n.OtherPath, s.Path)
	}
}

// MergeNumbers adds other numbers to n.
func MergeNumbers(n *admin.Numbers, other admin.Numbers) {
	n.Reports.Merge(other.Reports)
	n.Lasting.Merge(other.Lasting)
	n.Skipped += other.Skipped
	n.Newest = max(n.Newest, other.Newest)
	if other.Charted > n.Charted {
		n.Charted = other.Charted
		n.Value = other.Value
	}

	n.States |= other.States
	n.HasNumber = n.HasNumber || other.HasNumber
	n.Timeless = n.Timeless || other.Timeless
	noteSource(n, other.ValueSource)
	noteSource(n, admin.ValueSource{Path: other.OtherPath})
}
