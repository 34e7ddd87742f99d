package streamlog

import (
	"context"
	"errors"
	"maps"
	"reflect"
	"slices"
	"sort"
	"time"

	"hearth/relay/browse"
	"hearth/ui/internal/shell"
)

const (
	// pageRows is the number of rows per request: several screens, so that scrolling rarely waits.
	pageRows = 128

	// cachedRows is the size of each of the two generations of cached rows.
	cachedRows = 2048

	// maxMatches ends the search for older matches. Their positions take 16 MB.
	maxMatches = 2_000_000
)

// errTruncated means that the stream shrank after it was listed. The next reload corrects its head.
var errTruncated = errors.New("the stream has fewer entries than expected")

// listing holds the entries that match a query, newest first. It knows the positions of all of
// them, and loads rows as they are shown. With groups, it lists no entries, and its search fills the
// groups instead. Use it on the UI thread.
type listing struct {
	env       *shell.Env
	reader    *browse.Reader
	selection browse.Query // of the matches and their groups
	query     browse.Query // of the rows
	fields    []string     // each has a cell in each row
	charted   string       // comes first in the content, unless it has a cell
	groups    *groupTable  // nil unless the matches are grouped
	onRows    func([]row)  // receives each loaded row
	onChange  func()

	head uint64
	top  uint64 // later entries are counted, but not listed

	search *pass    // nil if all entries match
	older  []uint64 // matches up to the head at the start, descending
	newer  []uint64 // later matches, ascending
	cutoff uint64   // the oldest searched position once there are maxMatches; otherwise 0

	ends map[uint64]time.Time // of the changes that have ended

	hint    string // why nothing matches, if the entries show that
	hintJob *shell.Job

	rows, previous map[uint64]row
	loadedTimes    timeRange
	newestLoaded   uint64
	job            *shell.Job
	err            error // pauses loading until the next advance
}

// needsSearch reports whether the rows of a selection depend on a pass.
func needsSearch(q browse.Query) bool { return isReduced(q) || isFiltered(q) || q.UserData }

// isReduced reports whether the rows of a selection are groups, periods or changes.
func isReduced(q browse.Query) bool { return q.LatestBy+q.Changes != "" || q.Per != "" }

func (l *listing) selects(q browse.Query) bool { return reflect.DeepEqual(l.selection, q) }

// truncated reports whether the search skips the older entries. It still visits new entries.
func (l *listing) truncated() bool { return l.cutoff != 0 }

func isFiltered(q browse.Query) bool {
	hasPeriod := !q.Since.IsZero() || !q.Until.IsZero() || q.Before != 0
	hasFacets := q.Actor != "" || len(q.Types) > 0
	return q.Search != "" || hasPeriod || hasFacets
}

// newConsumer returns the listing's part of a step.
func (l *listing) newConsumer(round *browse.Round, backward bool) consumer {
	switch {
	case l.groups == nil:
		return l.newMatchConsumer(round, backward)
	case l.groups.per != "":
		return l.groups.newPeriodConsumer(round, backward)
	default:
		return l.groups.newConsumer(l.search, backward)
	}
}

// newMatchConsumer collects the positions of matches. It also keeps the first rows, because loading
// rare matches would repeat the search.
func (l *listing) newMatchConsumer(round *browse.Round, backward bool) consumer {
	var positions, repeats []uint64
	var rows []row
	ends := map[uint64]time.Time{}
	fields := l.fields
	charted := l.charted
	round.List = !backward || !l.truncated()
	round.Rows = max(0, min(pageRows, cachedRows-l.total()))

	visit := func(found browse.Found) {
		positions = append(positions, found.Positions...)
		repeats = append(repeats, found.Repeats...)
		maps.Copy(ends, found.Ends)
		for _, r := range found.Rows[:min(len(found.Rows), round.Rows)] {
			rows = append(rows, newRow(r, l.query, fields, "", charted))
			round.Rows--
		}
	}
	apply := func() {
		if backward {
			l.older = append(l.older, positions...)
		} else {
			l.newer = append(l.newer, positions...)
		}
		maps.Copy(l.ends, ends)
		l.drop(repeats)
		if slices.Equal(fields, l.fields) && charted == l.charted {
			l.store(rows)
		}
		if l.total() >= maxMatches && !l.truncated() && !l.search.complete() {
			l.cutoff = l.search.oldest
		}
	}
	return consumer{visit, func(context.Context, *browse.Summary) (func(), error) { return apply, nil }}
}

// drop removes the reports that counted as changes until the search found an older report with their value.
func (l *listing) drop(repeats []uint64) {
	if len(repeats) == 0 {
		return
	}

	slices.Sort(repeats)
	isRepeat := func(position uint64) bool {
		_, found := slices.BinarySearch(repeats, position)
		return found
	}
	l.older = slices.DeleteFunc(l.older, isRepeat)
	l.newer = slices.DeleteFunc(l.newer, isRepeat)
}

// explainEmpty starts to look for the cause of a search without matches so far, once.
func (l *listing) explainEmpty() {
	if l.hintJob != nil || l.search == nil {
		return
	}
	if l.search.err != nil || l.matches() > 0 {
		return
	}

	l.hintJob = l.env.StartJob(func(ctx context.Context) (func(), error) {
		hint := l.reader.Hint(ctx, l.query)
		return func() {
			l.hint = hint
			l.onChange()
		}, nil
	}, func(error) {})
}

// setFields has the rows formatted again, with other cells.
func (l *listing) setFields(fields []string, charted string) {
	if slices.Equal(fields, l.fields) && charted == l.charted {
		return
	}

	l.job.Cancel()
	l.fields = fields
	l.charted = charted
	l.rows = map[uint64]row{}
	l.previous = nil

	if l.groups != nil {
		l.groups.setColumns(fields)
		l.search.refresh()
	}
}

// timeRange returns the times that the rows can show.
func (l *listing) timeRange() *timeRange {
	if l.groups != nil {
		return &l.groups.shown.times
	}
	return &l.loadedTimes
}

// advance counts the entries up to head, and lets failed work start again.
func (l *listing) advance(head uint64) {
	l.head = head
	l.err = nil
	if l.search != nil {
		l.search.advance(head)
	}
}

func (l *listing) stop() {
	l.hintJob.Cancel()
	l.job.Cancel()
	if l.search != nil {
		l.search.stop()
	}
}

// status reports whether work is in progress, and the error that paused any.
func (l *listing) status() (busy bool, err error) {
	if l.search == nil || l.err != nil {
		return l.job.Running(), l.err
	}
	return l.job.Running() || l.search.job.Running(), l.search.err
}

// total returns the number of known matches, listed or not.
func (l *listing) total() int {
	if l.search == nil {
		return int(l.head)
	}
	return len(l.newer) + len(l.older)
}

// matches is like total, but also counts grouped matches.
func (l *listing) matches() int {
	if l.groups != nil {
		return l.groups.latest.matches
	}
	return l.total()
}

// match returns the position of the nth newest match, counting from 0.
func (l *listing) match(n int) uint64 {
	switch {
	case l.search == nil:
		return l.head - uint64(n)
	case n < len(l.newer):
		return l.newer[len(l.newer)-1-n]
	default:
		return l.older[n-len(l.newer)]
	}
}

// after returns the number of matches after a position.
func (l *listing) after(position uint64) int {
	return sort.Search(l.total(), func(n int) bool { return l.match(n) <= position })
}

// unlisted returns the number of new matches above the first row.
func (l *listing) unlisted() int { return l.after(l.top) }

// pending returns the number of new matches that the rows or groups do not show yet.
func (l *listing) pending() int {
	if l.groups != nil {
		return l.groups.latest.matches - l.groups.shown.matches
	}
	return l.unlisted()
}

// count returns the number of rows.
func (l *listing) count() int { return l.total() - l.unlisted() }

// position returns the position in row i.
func (l *listing) position(i int) uint64 { return l.match(l.unlisted() + i) }

// index returns the row of a position, or -1.
func (l *listing) index(position uint64) int {
	n := l.after(position)
	if position > l.top || n == l.total() || l.match(n) != position {
		return -1
	}
	return n - l.unlisted()
}

// nearest returns the first match at or after a position, or else the newest match. There must
// be a match.
func (l *listing) nearest(position uint64) uint64 { return l.match(max(0, l.after(position-1)-1)) }

// include lists the new matches if position is among them.
func (l *listing) include(position uint64) {
	if position > l.top && l.total() > 0 {
		l.top = max(l.top, l.match(0))
	}
}

// follow lists the new matches whose rows are loaded, so that no row flashes empty.
func (l *listing) follow() {
	if l.groups != nil {
		l.groups.follow()
		return
	}

	l.top = max(l.top, l.newestLoaded)
	if l.unlisted() > 0 {
		l.load(l.match(0))
	}
}

// row returns the row at a position. If it is not cached, row starts to load it and returns false.
func (l *listing) row(position uint64) (row, bool) {
	r, ok := l.cached(position)
	if ok {
		l.rows[position] = r // a row in use outlives its generation
	} else {
		l.load(position)
	}
	return r, ok
}

func (l *listing) cached(position uint64) (row, bool) {
	if r, ok := l.rows[position]; ok {
		return r, true
	}
	r, ok := l.previous[position]
	return r, ok
}

// load reads the missing rows around a position. One request runs at a time. The list is redrawn
// after it, and thus asks only for rows that are still visible.
func (l *listing) load(position uint64) {
	if l.job.Running() || l.err != nil {
		return
	}

	missing := func(n int) bool {
		_, ok := l.cached(l.match(n))
		return !ok
	}
	first := l.after(position)
	last := first
	for first > 0 && last-first < pageRows/2 && missing(first-1) {
		first--
	}
	for last+1 < l.total() && last-first+1 < pageRows && missing(last+1) {
		last++
	}

	fields := l.fields
	charted := l.charted
	q := l.query
	q.After, q.Before = l.match(last)-1, l.match(first)+1
	if l.selection.Changes != "" {
		q.Since = time.Time{} // a value can last into the period
		for n := last; n >= first; n-- {
			q.Only = append(q.Only, l.match(n))
		}
	}
	l.job = l.env.StartJob(func(ctx context.Context) (func(), error) {
		rows, err := readRows(ctx, l.reader, q, fields, charted, last-first+1)
		return func() {
			l.store(rows)
			l.onChange()
		}, err
	}, func(err error) {
		l.err = err
		l.onChange()
	})
}

func readRows(ctx context.Context, reader *browse.Reader, q browse.Query, fields []string, charted string, want int) ([]row, error) {
	var rows []row
	for r, err := range reader.Records(ctx, q, nil) {
		if err != nil {
			return nil, err
		}
		rows = append(rows, newRow(r, q, fields, "", charted))
	}

	if len(rows) < want {
		return nil, errTruncated
	}
	return rows, nil
}

func (l *listing) store(rows []row) {
	if len(l.rows) >= cachedRows {
		l.previous = l.rows
		l.rows = map[uint64]row{}
	}

	l.onRows(rows)
	for _, r := range rows {
		r.fields = fieldNames{}
		l.rows[r.Position] = r
		l.loadedTimes.add(r.Time)
		l.newestLoaded = max(l.newestLoaded, r.Position)
	}
}

// batch returns the bounds of the batch that contains position, if all its rows are cached.
func (l *listing) batch(position uint64) (first, last uint64, ok bool) {
	for last = position; ; last++ {
		r, cached := l.cached(last)
		if !cached {
			return 0, 0, false
		}
		if r.EndsBatch {
			break
		}
	}

	for first = position; first > 1; first-- {
		r, cached := l.cached(first - 1)
		if !cached {
			return 0, 0, false
		}
		if r.EndsBatch {
			break
		}
	}
	return first, last, true
}
