package browse

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"hearth/internal/series"
	"hearth/relay/admin"
)

const (
	// rangesAtOnce is the number of ranges in a round, and so of the relay's cores that a summary uses.
	rangesAtOnce = 2

	// Ranges start at firstRange positions, or fewer for large entries, so that the newest matches
	// appear at once. They grow up to maxRange, which only a scan that skips most blocks completes.
	firstRange = 500
	maxRange   = 256 * BlockSize
)

// Summary lists, groups and charts the matches of a query in one pass. It grows in rounds: from a
// head back to the start of the stream, and forward over new entries. A round that fails leaves no
// trace, except for [ErrTooManyValues], which ends the summary. It is not safe for concurrent use.
type Summary struct {
	reader  *Reader
	query   Query
	grouper *grouper
	pager   *pager // nil before the first round

	oldest, newest uint64 // the covered positions
	first, last    uint64 // the positions that the backward rounds must scan; set with pager
	span           uint64 // positions in the next range

	aggregate
	rows      rowCache
	calendar  *series.Calendar // nil without Query.Per
	periods   map[periodKey]admin.ReducedPeriod
	stretches stretches
}

// Round says what a round collects besides the groups.
type Round struct {
	List bool // asks for Found.Positions
	Rows int  // limits Found.Rows for each range

	// Chart is the [Field.Name] to draw. Later rounds may omit it, but cannot name another field.
	Chart   string
	Samples int  // limits Found.Samples for each range
	NoLines bool // the field gets only its numbers

	// Preferred names groups that get a line with their first value, even if another group loses its line.
	Preferred []admin.GroupKey
}

// Found holds the matches of a round. Its records are previews.
type Found struct {
	Positions []uint64 // descending after Older, and ascending after Newer
	Rows      []Record // the newest matches of each range, in the same order
	Samples   []Record // some matches with a value for the chart

	// With [Query.Changes], a round can end the value of any listed position. An older report can also
	// show that a listed position, of this round or an earlier round, only repeats its value.
	Lasted  map[uint64]time.Duration
	Repeats []uint64

	skipped []uint64 // for Query.Skipped, in the order of Positions
}

// Summarize returns a summary that covers nothing yet, and starts at head. It groups by
// [Query.LatestBy], and ignores the query's order and limit. Groups and lines always omit what
// [Query.UserData] omits.
func (r *Reader) Summarize(q Query, head uint64) *Summary {
	q.UserData = q.UserData || q.LatestBy+q.Changes != "" || q.Per != ""
	q.Backward = false
	return &Summary{
		reader: r, query: q, grouper: newGrouper(q.LatestBy),
		oldest: head + 1, newest: head, span: min(firstRange, 1+maxResultBytes/max(r.entrySize, 1)),
		aggregate: newAggregate(nil), rows: rowCache{rows: make(map[admin.GroupKey]admin.ScanMatch)},
		periods: make(map[periodKey]admin.ReducedPeriod), stretches: make(stretches),
	}
}

// Covered returns the range of positions that the summary covers. It is complete once oldest is 1.
func (s *Summary) Covered() (oldest, newest uint64) { return s.oldest, s.newest }

// Progress returns how many positions of the query's period the calls of Older have scanned.
func (s *Summary) Progress() (done, total uint64) {
	total = s.last + 1 - s.first
	return min(total, s.last+1-min(s.oldest, s.last+1)), total
}

// Older runs a round over the entries before the covered range.
func (s *Summary) Older(ctx context.Context, round Round) (Found, error) {
	if err := s.prepare(ctx, round); err != nil {
		return Found{}, err
	}

	var ranges []positionRange
	before := min(s.oldest, s.last+1)
	for len(ranges) < rangesAtOnce && before > s.first {
		size := min(alignedSpan(s.span, before), before-s.first)
		ranges = append(ranges, positionRange{before - size, before - 1})
		before -= size
	}

	found, err := s.run(ctx, round, ranges, true)
	if s.shortenRanges(err) {
		return s.Older(ctx, round)
	}
	if err != nil {
		return Found{}, err
	}
	s.oldest = before
	if before <= s.first {
		s.oldest = 1
	}
	return found, nil
}

// Newer runs a round over the entries after the covered range, up to head at most.
func (s *Summary) Newer(ctx context.Context, round Round, head uint64) (Found, error) {
	if err := s.prepare(ctx, round); err != nil {
		return Found{}, err
	}

	var ranges []positionRange
	first, last := admin.ScanQuery{After: max(s.newest, s.query.After), Before: s.query.Before}.Range(head)
	for len(ranges) < rangesAtOnce && first <= last {
		size := min(s.span, last+1-first)
		ranges = append(ranges, positionRange{first, first + size - 1})
		first += size
	}

	found, err := s.run(ctx, round, ranges, false)
	if s.shortenRanges(err) {
		return s.Newer(ctx, round, head)
	}
	if err != nil {
		return Found{}, err
	}
	if first <= last {
		head = first - 1
	}
	s.newest = max(s.newest, head)
	return found, nil
}

// shortenRanges reports whether a round has failed because its ranges were too long, and shortens the next ranges.
func (s *Summary) shortenRanges(err error) bool {
	if !errors.Is(err, errLongRange) {
		return false
	}
	s.span = max(s.span/maxRangeScans, 1)
	return true
}

// prepare checks the query, and finds the positions of its period.
func (s *Summary) prepare(ctx context.Context, round Round) error {
	if s.pager != nil {
		return ctx.Err()
	}

	q := s.query
	q.UserData = q.UserData || round.Chart != "" // refuses a locked stream
	p, err := newPager(ctx, s.reader, q)
	if err != nil {
		return err
	}
	p.userData = s.query.UserData
	s.pager = p
	if q.Per != "" {
		s.calendar = series.NewCalendar(q.Per, time.Local)
	}
	s.first, s.last = p.nextScan.Range(s.newest)
	return nil
}

type positionRange struct{ first, last uint64 }

// run reduces adjoining ranges, which lead away from the covered range, and merges them.
func (s *Summary) run(ctx context.Context, round Round, ranges []positionRange, backward bool) (Found, error) {
	if len(ranges) == 0 {
		return Found{}, nil
	}

	q := admin.ReduceQuery{
		Scan: s.pager.nextScan, List: round.List, UserData: s.query.UserData, Rows: round.Rows,
		GroupBy: s.query.LatestBy, Chart: round.Chart, Lines: s.widths(), Samples: round.Samples,
		NoLines: round.NoLines, Calendar: s.calendar, ShortNames: s.query.ShortNames,
	}
	if round.List {
		q.Changes = s.query.Changes
	}
	if backward {
		q.Known = slices.Collect(maps.Keys(s.groups))
	}
	tasks, err := s.reduce(ctx, q, ranges)
	if err != nil {
		return Found{}, err
	}

	// A forward scan gives the free lines to the groups that it meets first. If that has left out a
	// chosen group, all lines are now taken. So a summary repeats at most one round, and one for
	// each preferred group.
	q.Lines = s.chooseLines(tasks, round.Preferred)
	if !round.NoLines && slices.ContainsFunc(tasks, func(t *rangeTask) bool { return !t.hasLines(q.Lines) }) {
		tasks, err = s.reduce(ctx, q, ranges)
		if err != nil {
			return Found{}, err
		}
	}

	for key := range s.lines {
		if _, chosen := q.Lines[key]; !chosen {
			delete(s.lines, key)
		}
	}

	found := Found{Lasted: make(map[uint64]time.Duration)}
	scans := 1
	for _, t := range tasks {
		if err := s.merge(t, q.Lines); err != nil {
			return Found{}, err
		}
		if err := s.stretches.join(t.changes, backward, &found); err != nil {
			return Found{}, err
		}
		found.add(t.found, backward)
		scans = max(scans, t.scans)
	}

	if s.query.Skipped != nil {
		for _, position := range found.skipped {
			s.query.Skipped(position)
		}
	}

	s.span = min(max(2*s.span/uint64(scans), 1), maxRange) // aims at two scans for a range
	return found, nil
}

// reduce runs a task for each range at the same time.
func (s *Summary) reduce(ctx context.Context, q admin.ReduceQuery, ranges []positionRange) ([]*rangeTask, error) {
	var tasks []*rangeTask
	group, ctx := errgroup.WithContext(ctx)
	for _, r := range ranges {
		q.Scan.After, q.Scan.Before = r.first-1, r.last+1
		t := &rangeTask{pager: *s.pager, query: q, newest: &s.rows}
		if t.pager.matcher != nil {
			t.pager.matcher, _ = newMatcher(s.query.Text, s.query.Search) // prepare has checked the search
		}

		tasks = append(tasks, t)
		group.Go(func() error { return t.run(ctx) })
	}
	return tasks, group.Wait()
}

// chooseLines gives the lines to the preferred groups, then to the groups that have a line, and then
// to the groups with the newest values. A line starts only with the first values of its group, so
// it lacks none.
func (s *Summary) chooseLines(tasks []*rangeTask, preferred []admin.GroupKey) map[admin.GroupKey]series.Widths {
	var added []*Group
	for _, t := range tasks {
		for key, g := range t.groups {
			hadValues := s.groups[key] != nil && s.groups[key].Charted != 0
			if g.Charted != 0 && !hadValues {
				added = append(added, g)
			}
		}
	}
	slices.SortFunc(added, func(a, b *Group) int { return cmp.Compare(b.Charted, a.Charted) })

	candidates := slices.Sorted(maps.Keys(s.lines))
	for _, g := range added {
		candidates = append(candidates, g.Key)
	}

	widths := s.widths()
	lines := make(map[admin.GroupKey]series.Widths)
	for _, key := range slices.Concat(preferred, candidates) {
		if len(lines) < MaxLines && slices.Contains(candidates, key) {
			lines[key] = widths[key]
		}
	}
	return lines
}

// merge adds the groups, the periods and the chosen lines of a task.
func (s *Summary) merge(t *rangeTask, chosen map[admin.GroupKey]series.Widths) error {
	s.paths.Merge(t.paths)
	for _, g := range t.groups {
		if err := s.addGroup(*g); err != nil {
			return err
		}
	}
	for key, line := range reduceLines(t.lines) {
		if _, ok := chosen[key]; ok {
			s.addLine(key, line)
		}
	}
	return s.addPeriods(t.periods)
}

// add appends the matches of a range. It may reorder them.
func (f *Found) add(other Found, backward bool) {
	if backward {
		slices.Reverse(other.Positions)
		slices.Reverse(other.Rows)
		slices.Reverse(other.skipped)
	}
	f.Positions = append(f.Positions, other.Positions...)
	f.Rows = append(f.Rows, other.Rows...)
	f.Samples = append(f.Samples, other.Samples...)
	f.skipped = append(f.skipped, other.skipped...)
}

// Groups returns the groups sorted by [Group.Compare]. A group gets its value and term, and so its
// place, from each call of [Summary.Newest] for it.
func (s *Summary) Groups() []Group {
	groups := make([]Group, 0, len(s.groups))
	for _, g := range s.groups {
		groups = append(groups, *g)
	}
	slices.SortFunc(groups, Group.Compare)
	return groups
}

// Newest returns the whole newest match of a group. The summary must group by a field.
func (s *Summary) Newest(ctx context.Context, key admin.GroupKey) (record Record, err error) {
	g := s.groups[key]
	if m, ok := s.rows.get(g); ok {
		record, err = s.pager.decode(ctx, m, false)
	} else {
		record, err = s.reader.Record(ctx, g.Newest)
	}
	if err != nil {
		return Record{}, err
	}

	s.grouper.label(g, record.document())
	g.named = g.Newest
	return record, nil
}

// HasLine reports whether a group has a line.
func (s *Summary) HasLine(key admin.GroupKey) bool { return s.lines[key] != nil }

// Line returns a copy of a group's line and the words of its boolean values, or nil if it has no line.
func (s *Summary) Line(key admin.GroupKey) (*series.Series, series.StateSet) {
	l := s.lines[key]
	if l == nil {
		return nil, 0
	}
	return l.series.Clone(), l.states
}
