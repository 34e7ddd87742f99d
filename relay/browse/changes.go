package browse

import (
	"cmp"
	"context"
	"iter"
	"maps"
	"slices"
	"strconv"
	"time"

	"hearth/internal/base/input"
	"hearth/relay/admin"
)

// maxPendingChanges is about the number of changes that an iteration holds in memory.
const maxPendingChanges = 1 << 16

// Change says how long a value has lasted.
type Change struct {
	Lasted time.Duration // until the next change; 0 if the stored times step backward
	Ended  bool          // a next change is among the matches
}

// String returns the duration for people, or "" if the value has not ended.
func (c *Change) String() string {
	switch {
	case !c.Ended:
		return ""
	case c.Lasted < time.Minute:
		return c.Lasted.Round(time.Millisecond).String()
	default:
		return input.FormatDuration(c.Lasted.Round(time.Second))
	}
}

// appendSeconds appends the duration as a number, or else the text for a value that has not ended.
func (c *Change) appendSeconds(line []byte, none string) []byte {
	if !c.Ended {
		return append(line, none...)
	}
	return strconv.AppendFloat(line, float64(c.Lasted.Microseconds())/1e6, 'f', -1, 64)
}

// appendMember ends the JSON object of a record with its member "lasted". c may be nil.
func (c *Change) appendMember(object []byte) []byte {
	if c == nil {
		return object
	}
	object = append(object[:len(object)-1], `,"lasted":`...)
	return append(c.appendSeconds(object, "null"), '}')
}

// changeFinder finds the changes within one scan. It is not safe for concurrent use.
type changeFinder struct {
	values *valueFinder
	value  grouper // folds the value, so values are equal if a term cannot tell them apart
	group  *grouper
	last   map[string]string // by group; both are folded
}

func newChangeFinder(q admin.ReduceQuery) *changeFinder {
	return &changeFinder{values: newValueFinder(q.Changes, q.ShortNames), group: newGrouper(cmp.Or(q.GroupBy, "type")), last: make(map[string]string)}
}

// find reports whether a match has a value that differs from its group's previous value.
func (c *changeFinder) find(m *reducible) (change admin.ReducedChange, ok bool) {
	c.values.visit(m.content, func(f field) bool {
		ok = !f.null && f.empty == ""
		c.value.foldValue(f, ok)
		return ok
	})
	if !ok {
		return change, false
	}

	group := c.group.fold(m.content)
	if c.last[string(group)] == string(c.value.folded) {
		return change, false
	}
	c.last[string(group)] = string(c.value.folded)
	return admin.ReducedChange{Position: m.position, At: m.at().UnixMicro(), Group: groupKey(group), Value: uint64(groupKey(c.value.folded))}, true
}

// A stretch is a group's consecutive reports of one value.
type stretch struct {
	first admin.ReducedChange
	end   *int64 // the time of the next change; nil for the newest stretch
}

// note records how long the stretch has lasted, if it has ended.
func (s *stretch) note(found *Found) {
	if s.end != nil {
		found.Lasted[s.first.Position] = max(0, time.UnixMicro(*s.end).Sub(time.UnixMicro(s.first.At)))
	}
}

// stretches joins the changes of adjoining scans. Each scan takes the first report of a group for a
// change, so the groups' outermost stretches decide whether it is a repeat.
type stretches map[admin.GroupKey]struct{ oldest, newest *stretch }

// join adds the changes of a range that precedes or follows all others. It may reorder them.
func (s stretches) join(changes []admin.ReducedChange, backward bool, found *Found) error {
	if backward {
		slices.Reverse(changes)
	}

	for _, c := range changes {
		g, known := s[c.Group]
		added := &stretch{first: c}
		switch {
		case !known:
			g.oldest = added
			g.newest = added
		case backward && c.Value == g.oldest.first.Value:
			found.Repeats = append(found.Repeats, g.oldest.first.Position)
			g.oldest.first = c
			g.oldest.note(found)
		case backward:
			added.end = new(g.oldest.first.At)
			added.note(found)
			g.oldest = added
		case c.Value == g.newest.first.Value:
			continue
		default:
			g.newest.end = new(c.At)
			g.newest.note(found)
			g.newest = added
		}
		s[c.Group] = g
		found.Positions = append(found.Positions, c.Position)
	}

	if len(s) > maxGroups+1 { // one has no value
		return ErrTooManyValues
	}
	return nil
}

// changePages implements [Reader.Pages] for a query with Changes. It alternates between finding
// the positions of some changes and fetching their records.
func (r *Reader) changePages(ctx context.Context, q Query) iter.Seq2[Page, error] {
	return func(yield func(Page, error) bool) {
		head, err := r.head(ctx)
		s := r.Summarize(q, head)
		if err == nil {
			err = s.prepare(ctx, Round{})
		}
		if err != nil {
			yield(Page{}, err)
			return
		}

		s.newest = s.first - 1
		progress := func(page Page, err error) bool {
			page.Done, page.Total = s.newest+1-s.first, s.last+1-s.first
			return yield(page, err) && err == nil
		}
		for more := true; more; more = s.newest < s.last {
			positions, lasted, err := s.nextChanges(ctx)
			if !progress(Page{}, err) {
				return
			}

			positions = slices.DeleteFunc(positions, func(position uint64) bool { return position <= q.changesAfter })
			for batch := range slices.Chunk(positions, maxMatches) {
				for page, err := range r.Pages(ctx, Query{After: batch[0] - 1, Before: batch[len(batch)-1] + 1, Only: batch}) {
					for i, record := range page.Records {
						duration, ended := lasted[record.Position]
						page.Records[i].Change = &Change{Lasted: duration, Ended: ended}
					}
					if !progress(page, err) {
						return
					}
				}
			}
		}
		progress(Page{Last: s.last}, nil)
	}
}

// nextChanges extends the summary by about maxPendingChanges changes. A copy of the summary then
// reads ahead until their values have ended, so that a quiet device holds no later change in memory.
func (s *Summary) nextChanges(ctx context.Context) (positions []uint64, lasted map[uint64]time.Duration, err error) {
	lasted = make(map[uint64]time.Duration)
	reading := s
	for reading.newest < s.last && (reading == s || len(lasted) < len(positions)) {
		found, err := reading.Newer(ctx, Round{List: true}, s.last)
		if err != nil {
			return nil, nil, err
		}

		if reading == s {
			positions = append(positions, found.Positions...)
		}
		for position, duration := range found.Lasted {
			if _, pending := slices.BinarySearch(positions, position); pending {
				lasted[position] = duration
			}
		}

		if reading == s && len(positions) >= maxPendingChanges {
			reading = s.reader.Summarize(s.query, s.newest)
			reading.query.Skipped = nil
			reading.stretches = maps.Clone(s.stretches)
		}
	}
	return positions, lasted, nil
}

// resumeAfter drops the matches up to a position. Changes still depend on the dropped matches.
func (q *Query) resumeAfter(position uint64) {
	if q.Changes != "" {
		q.changesAfter = position
	} else {
		q.After = position
	}
}
