package browse

import (
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strconv"
	"time"

	"hearth/internal/base/input"
)

// maxPendingChanges is about the number of changes that an iteration holds in memory.
const maxPendingChanges = 1 << 16

// Change says how long a value has lasted within the period.
type Change struct {
	Lasted time.Duration // 0 if the stored times step backward
	Ended  bool          // a next change or the end of the period ends it
	SoFar  bool          // it still lasts, and Lasted counts until now

	CutStart, CutEnd bool // it reaches beyond that edge of the period
}

// Change describes the change at a time. next is the time of its group's next change, or zero if that
// is not among the matches.
func (q *Query) Change(at, next, now time.Time) *Change {
	c := &Change{CutStart: at.Before(q.Since)}
	if c.CutStart {
		at = q.Since
	}

	end, periodEnded := q.endOfPeriod(now)
	switch {
	case !next.IsZero():
		c.Ended = true
		end = next
	case q.hidesEnds(q.Changes, allStates):
		return c
	case periodEnded:
		c.Ended = true
		c.CutEnd = true
	case q.Before == 0:
		c.SoFar = true
		end = now
	default:
		return c
	}

	c.Lasted = max(0, end.Sub(at).Truncate(time.Microsecond))
	return c
}

// String returns the duration for people, or "" if it is unknown.
func (c *Change) String() string {
	if !c.Ended && !c.SoFar {
		return ""
	}

	text := formatLasted(c.Lasted)
	if c.SoFar {
		text = formatLasted(c.Lasted.Truncate(time.Second)) + " so far"
	}
	if c.CutStart || c.CutEnd {
		text = "at least " + text
	}
	return text
}

// formatLasted rounds a duration to its two largest units.
func formatLasted(d time.Duration) string {
	switch {
	case d < time.Minute:
		return d.Round(time.Millisecond).String()
	case d < time.Hour:
		return input.FormatDuration(d.Round(time.Second))
	default:
		return input.FormatDuration(d.Round(time.Minute))
	}
}

// cut names the edges of the period that cut the duration, or returns "".
func (c *Change) cut() string {
	switch {
	case c.CutStart && c.CutEnd:
		return "both"
	case c.CutStart:
		return "start"
	case c.CutEnd:
		return "end"
	default:
		return ""
	}
}

// appendSeconds appends the duration as a number, or else the text for a value that has not ended.
func (c *Change) appendSeconds(line []byte, none string) []byte {
	if !c.Ended {
		return append(line, none...)
	}
	return strconv.AppendFloat(line, float64(c.Lasted.Microseconds())/1e6, 'f', -1, 64)
}

// appendMembers ends the JSON object of a record with its members "lasted" and "cut". c may be nil.
func (c *Change) appendMembers(object []byte) []byte {
	if c == nil {
		return object
	}

	object = append(object[:len(object)-1], `,"lasted":`...)
	object = c.appendSeconds(object, "null")
	if cut := c.cut(); cut != "" {
		return fmt.Appendf(object, `,"cut":%q}`, cut)
	}
	return append(object, `,"cut":null}`...)
}

// changeBatch holds consecutive changes, and the times at which their values end.
type changeBatch struct {
	positions []uint64
	ends      map[uint64]time.Time
}

// changePages implements [Reader.Pages] for a query with Changes. It alternates between finding
// the positions of some changes and fetching their records.
func (r *Reader) changePages(ctx context.Context, q Query) iter.Seq2[Page, error] {
	return func(yield func(Page, error) bool) {
		s, batch, err := r.firstChanges(ctx, q)
		for r.resolve(ctx, &q, err) {
			s, batch, err = r.firstChanges(ctx, q)
		}
		if err != nil {
			yield(Page{}, err)
			return
		}

		progress := func(page Page, err error) bool {
			page.Done, page.Total = s.newest+1-s.first, s.last+1-s.first
			return yield(page, err) && err == nil
		}
		for progress(Page{}, err) && s.fetchChanges(ctx, batch, progress) {
			if s.newest >= s.last {
				progress(Page{Last: s.last}, nil)
				return
			}
			batch, err = s.nextChanges(ctx, nil)
		}
	}
}

// firstChanges returns a summary that runs forward, and its first changes. They start with the
// reports that last into the period.
func (r *Reader) firstChanges(ctx context.Context, q Query) (*Summary, changeBatch, error) {
	head, err := r.head(ctx)
	if err != nil {
		return nil, changeBatch{}, err
	}
	s := r.Summarize(q, head)
	if err := s.prepare(ctx, Round{}); err != nil {
		return nil, changeBatch{}, err
	}

	carried, err := s.lookBack(ctx, "", q.Changes)
	if err != nil {
		return nil, changeBatch{}, err
	}
	if s.carriesNothing {
		q.warn(manyEarlierGroups)
	}

	var found Found
	if err := s.stretches.join(carried.changes, false, &found); err != nil {
		return nil, changeBatch{}, err
	}

	s.newest = s.first - 1
	batch, err := s.nextChanges(ctx, found.Positions)
	return s, batch, err
}

// nextChanges extends the summary and the given positions by about maxPendingChanges changes. A copy of the
// summary then reads ahead until their values have ended, so that a quiet device holds no later change in memory.
func (s *Summary) nextChanges(ctx context.Context, positions []uint64) (changeBatch, error) {
	ends := make(map[uint64]time.Time)
	var repeats []uint64
	reading := s
	for reading.newest < s.last && (reading == s || len(ends) < len(positions)) {
		found, err := reading.Newer(ctx, Round{List: true}, s.last)
		if err != nil {
			return changeBatch{}, err
		}

		if reading == s {
			positions = append(positions, found.Positions...)
		}
		repeats = append(repeats, found.Repeats...)
		for position, end := range found.Ends {
			if _, pending := slices.BinarySearch(positions, position); pending {
				ends[position] = end
			}
		}

		if reading == s && len(positions) >= maxPendingChanges {
			reading = s.reader.Summarize(s.query, s.newest)
			reading.query.Skipped = nil
			reading.stretches.groups = maps.Clone(s.stretches.groups)
		}
	}

	isOmitted := func(position uint64) bool {
		return position <= s.query.changesAfter || slices.Contains(repeats, position)
	}
	return changeBatch{positions: slices.DeleteFunc(positions, isOmitted), ends: ends}, nil
}

// fetchChanges passes on the records of some changes, and reports whether the iteration should continue.
func (s *Summary) fetchChanges(ctx context.Context, b changeBatch, yield func(Page, error) bool) bool {
	for only := range slices.Chunk(b.positions, maxMatches) {
		for page, err := range s.reader.Pages(ctx, Query{After: only[0] - 1, Before: only[len(only)-1] + 1, Only: only}) {
			for i, record := range page.Records {
				page.Records[i].Change = s.query.Change(record.Time, b.ends[record.Position], s.query.Now)
			}
			if !yield(page, err) {
				return false
			}
		}
	}
	return true
}

// resumeAfter drops the matches up to a position. Changes still depend on the dropped matches.
func (q *Query) resumeAfter(position uint64) {
	if q.Changes != "" {
		q.changesAfter = position
	} else {
		q.After = position
	}
}
