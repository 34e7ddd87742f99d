package browse

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"hearth/internal/series"
	"hearth/relay/admin"
)

// maxClockLead is how far the relay's clock may be ahead of the reader's clock.
const maxClockLead = 24 * time.Hour

// manyEarlierGroups warns of a look back that has failed.
const manyEarlierGroups = "left out the values from before the period, because its previous seven days have more than 10,000 groups"

// endOfPeriod returns the first time after the period, if the period has ended by now.
func (q *Query) endOfPeriod(now time.Time) (end time.Time, ended bool) {
	end = q.Until.Add(time.Nanosecond)
	return end, !q.Until.IsZero() && !end.After(now)
}

// SetNow sets the time until which the newest values last. It starts as [Query.Now].
func (s *Summary) SetNow(now time.Time) { s.query.Now = now }

// end returns when the newest values stop counting, in Unix microseconds.
func (s *Summary) end() int64 {
	end := s.query.Now
	if last, ended := s.query.endOfPeriod(end); ended {
		end = last
	}
	if !s.lastTime.IsZero() && s.lastTime.Before(end) {
		end = s.lastTime
	}
	return end.UnixMicro()
}

// findEdges finds what a pass must know about the edges of its range, if values last in that pass.
func (s *Summary) findEdges(ctx context.Context, scan *admin.ScanQuery) error {
	if last := s.query.Before - 1; last > 0 && last < s.head {
		record, err := s.reader.recordAt(ctx, last, true)
		if err != nil {
			return err
		}
		s.lastTime = record.Time
	}

	if s.reader.events || s.query.Since.IsZero() {
		return nil
	}

	// The times of entries can decrease, so the period's first entry says which entries precede the period.
	// An entry from the future has a wrong time, and must not start every later period.
	q := Query{Since: s.query.Since, Until: s.query.Until, After: s.query.After, Before: s.head + 1, Limit: 1, Preview: true}
	latest := s.query.Now.Add(maxClockLead)
	endsLater := q.Until.IsZero() || q.Until.After(latest)
	if endsLater && q.Since.Before(latest) {
		q.Until = latest
	}

	first := q.Before
	for record, err := range s.reader.Records(ctx, q, nil) {
		if err != nil {
			return err
		}
		first = record.Position
	}
	scan.After = max(scan.After, first-1)
	return nil
}

// lookBack reads the seven days before the period. Its result has no matches, but only each group's
// last report, if that is carried into the period.
func (s *Summary) lookBack(ctx context.Context, chart, changes string) (*rangeTask, error) {
	carried := &rangeTask{aggregate: newAggregate(nil, nil)}
	if changes != "" && s.query.hidesEnds(changes, allStates) {
		changes = ""
	}
	since := s.query.Since
	if since.IsZero() || chart+changes == "" || since.After(s.query.Now) {
		return carried, nil
	}

	q := s.query
	q.Since = since.Add(time.Microsecond - maxLasting)
	q.Until = since.Add(-time.Nanosecond)
	q.Per = ""
	q.Skipped = nil
	head := s.head
	if !s.reader.events {
		head = min(head, s.first-1)
	}

	earlier := s.reader.Summarize(q, head)
	earlier.rows = s.rows
	earlier.lastChanges = make(map[admin.GroupKey]admin.ReducedChange)
	for earlier.oldest > 1 {
		_, err := earlier.Older(ctx, Round{Chart: chart, NoLines: true, List: changes != ""})
		if errors.Is(err, ErrTooManyValues) { // a shorter period could not avoid the error
			s.carriesNothing = true
			return carried, nil
		}
		if err != nil {
			return nil, err
		}
	}

	for key, t := range earlier.timelines {
		if t.Last.Position != 0 && !t.Last.Gap && !s.hidesEnds(cmp.Or(t.Last.Path, chart), t.Last.States) {
			carried.groups[key] = &Group{Key: key, Newest: earlier.groups[key].Newest, Charted: t.Last.Position, carried: t.Last}
		}
	}
	carried.changes = slices.SortedFunc(maps.Values(earlier.lastChanges), func(a, b admin.ReducedChange) int {
		return cmp.Compare(a.Position, b.Position)
	})
	return carried, nil
}

// carriedUntil returns when a group's value from before the period ends, in Unix microseconds.
func (s *Summary) carriedUntil(g *Group) int64 {
	if t := s.timelines[g.Key]; t != nil && t.First.Position != 0 {
		return lastsUntil(&g.carried, t.First.At)
	}
	return lastsUntil(&g.carried, s.end())
}

// periodsOf returns the numbers of a group's periods by their keys. It adds the time before the group's
// first report and after its last report, which no scan knows.
func (s *Summary) periodsOf(g *Group) map[int64]*admin.Numbers {
	t := s.timelines[g.Key]
	if t == nil && g.carried.Position == 0 {
		return nil
	}

	whole := newTimeline(s.periods)
	if t != nil {
		whole.merge(t.Timeline)
	}
	if whole.Last.Position != 0 {
		whole.last(&whole.Last, whole.Last.At, lastsUntil(&whole.Last, s.end()))
	}
	if g.carried.Position != 0 {
		whole.last(&g.carried, s.query.Since.UnixMicro(), s.carriedUntil(g))
	}

	for key, n := range whole.Periods {
		if s.chart == "" || s.hidesEnds(cmp.Or(n.Path, s.chart), n.States) {
			n.Timeless = true
			if n.Reports.Count+n.Skipped == 0 {
				delete(whole.Periods, key)
			}
		}
	}
	return whole.Periods
}

// Lasting says how long the values of a group's line last.
func (s *Summary) Lasting(key admin.GroupKey) series.Lasting {
	l := series.Lasting{Limit: maxLasting.Milliseconds()}
	if t := s.timelines[key]; t != nil {
		l.Gaps = t.gaps.Part().Points
	}

	g := s.groups[key]
	if r := g.carried; r.Position != 0 {
		start := series.Point{Position: r.Position, At: s.query.Since.UnixMilli(), Value: r.Value}
		end := series.Point{Position: r.Position, At: time.UnixMicro(s.carriedUntil(g)).UnixMilli(), Value: r.Value}
		l.Lead = []series.Point{start, end}
		l.LeadIsBoolean = r.States != 0
	}
	return l
}
