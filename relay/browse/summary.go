package browse

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"hearth/internal/base/clock"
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

	head           uint64 // at the start
	oldest, newest uint64 // the covered positions
	first, last    uint64 // the positions that the backward rounds must scan; set with pager
	span           uint64 // positions in the next range

	aggregate
	rows      *rowCache
	chart     string // of the last round
	stretches stretches
	example   skipExample

	lastTime       time.Time             // of the last position, if Query.Before omits later positions
	hidden         map[chartedField]bool // the results of hidesEnds
	carriesNothing bool                  // the days before the period have too many groups

	// lastChanges is not nil in a summary that looks back for another summary. It then replaces stretches.
	lastChanges map[admin.GroupKey]admin.ReducedChange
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

	// With [Query.Changes], a round can end the value of any listed position; see [Query.Change]. It can also
	// show that a listed position, of this round or an earlier round, is not a change within the period.
	Ends    map[uint64]time.Time
	Repeats []uint64

	skipped []uint64 // for Query.Skipped, in the order of Positions
}

// Summarize returns a summary that covers nothing yet, and starts at head. It groups by
// [Query.LatestBy], and ignores the query's order and limit. Groups and lines always omit what
// [Query.UserData] omits.
func (r *Reader) Summarize(q Query, head uint64) *Summary {
	q.UserData = q.UserData || q.LatestBy+q.Changes != "" || q.Per != ""
	q.Backward = false
	if q.Now.IsZero() {
		q.Now = clock.Now()
	}

	var calendar *series.Calendar
	if q.Per != "" {
		calendar = series.NewCalendar(q.Per, time.Local)
	}
	return &Summary{
		reader: r, query: q, grouper: newGrouper(q.LatestBy, false),
		head: head, oldest: head + 1, newest: head, span: min(firstRange, 1+maxResultBytes/max(r.entrySize, 1)),
		aggregate: newAggregate(nil, calendar), rows: &rowCache{rows: make(map[admin.GroupKey]admin.ScanMatch)},
		stretches: newStretches(q), hidden: make(map[chartedField]bool),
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

	tasks, lines, err := s.reduceAll(ctx, round, ranges, true)
	if s.shortenRanges(err) {
		return s.Older(ctx, round)
	}
	if err != nil {
		return Found{}, err
	}

	completes := before <= s.first && s.oldest > 1
	if completes && s.lastChanges == nil {
		carried, err := s.lookBack(ctx, round.Chart, s.changedField(round))
		if err != nil {
			return Found{}, err
		}
		tasks = append(tasks, carried)
		lines = s.chooseLines(tasks, round.Preferred)
	}

	found, err := s.mergeAll(tasks, lines, true)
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

	tasks, lines, err := s.reduceAll(ctx, round, ranges, false)
	if s.shortenRanges(err) {
		return s.Newer(ctx, round, head)
	}
	if err != nil {
		return Found{}, err
	}

	found, err := s.mergeAll(tasks, lines, false)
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
	s.chart = round.Chart
	if s.pager != nil {
		return ctx.Err()
	}

	q := s.query
	q.UserData = q.UserData || round.Chart != "" // refuses a locked stream
	p, err := newPager(ctx, s.reader, q)
	if err != nil {
		return err
	}
	if round.Chart+q.Changes != "" && s.lastChanges == nil {
		if err := s.findEdges(ctx, &p.nextScan); err != nil {
			return err
		}
	}

	p.userData = s.query.UserData
	s.pager = p
	s.first, s.last = p.nextScan.Range(s.newest)
	return nil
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
		if g.Count == 0 && s.chart == "" { // it has only a value for a chart that has been dropped
			continue
		}

		group := *g
		periods := s.periodsOf(g)
		for _, key := range slices.Sorted(maps.Keys(periods)) {
			MergeNumbers(&group.Numbers, *periods[key])
		}
		groups = append(groups, group)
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
