package browse

import (
	"cmp"
	"slices"
	"time"

	"hearth/relay/admin"
)

// changeFinder finds the changes within one scan. It is not safe for concurrent use.
type changeFinder struct {
	values      *valueFinder
	value       grouper // folds the value, so values are equal if a term cannot tell them apart
	group       *grouper
	lastReports bool

	last  map[string]*lastChange // by the folded group
	found []admin.ReducedChange
}

type lastChange struct {
	value, path string // the value is folded
	index       int    // in changeFinder.found
}

func newChangeFinder(q admin.ReduceQuery) *changeFinder {
	return &changeFinder{
		values: newValueFinder(q.Changes, slices.Contains(q.ShortNames, q.Changes)), group: newGrouper(cmp.Or(q.GroupBy, "type"), q.WholeGroup),
		lastReports: q.LastReports, last: make(map[string]*lastChange),
	}
}

// add reports whether a match extends c.found, because its value differs from its group's previous value.
func (c *changeFinder) add(m *reducible) bool {
	f, isValue := c.values.find(m.content)
	if !isValue || isNull(f) {
		return false
	}

	c.value.foldValue(f, true)
	path := c.values.shortPath()
	group := c.group.fold(m.content)
	last := c.last[string(group)]
	repeats := last != nil && last.value == string(c.value.folded) && last.path == path
	if repeats && !c.lastReports {
		return false
	}

	change := admin.ReducedChange{Position: m.position, At: m.at(), Group: groupKey(group), Value: uint64(groupKey(c.value.folded)), Path: path}
	if last != nil && c.lastReports {
		c.found[last.index] = change
		return false
	}

	c.last[string(group)] = &lastChange{value: string(c.value.folded), path: path, index: len(c.found)}
	c.found = append(c.found, change)
	return true
}

// A stretch is a group's consecutive reports of one value.
type stretch struct {
	first admin.ReducedChange
	end   *int64 // the time of the next change; nil for the newest stretch
}

// stretches joins the changes of adjoining scans. Each scan takes the first report of a group for a
// change, so the groups' outermost stretches decide whether it is a repeat.
type stretches struct {
	field  string
	since  time.Time
	groups map[admin.GroupKey]outerStretches
}

type outerStretches struct{ oldest, newest *stretch }

func newStretches(q Query) stretches {
	return stretches{field: q.Changes, since: q.Since, groups: make(map[admin.GroupKey]outerStretches)}
}

// note records when a stretch has ended, if it has. A stretch from before the period must last into it.
func (s stretches) note(st *stretch, found *Found) {
	if st.end == nil {
		return
	}

	end := time.UnixMicro(*st.end)
	found.Ends[st.first.Position] = end
	if time.UnixMicro(st.first.At).Before(s.since) && !end.After(s.since) {
		found.Repeats = append(found.Repeats, st.first.Position)
	}
}

// join adds the changes of a range that precedes or follows all others. It may reorder them.
func (s stretches) join(changes []admin.ReducedChange, backward bool, found *Found) error {
	if backward {
		slices.Reverse(changes)
	}

	for _, c := range changes {
		g, known := s.groups[c.Group]
		added := &stretch{first: c}
		switch {
		case !known:
			g.oldest = added
			g.newest = added
		case c.Path != g.newest.first.Path:
			return newAmbiguousError(s.field, g.newest.first.Path, c.Path)
		case backward && c.Value == g.oldest.first.Value:
			found.Repeats = append(found.Repeats, g.oldest.first.Position)
			g.oldest.first = c
			s.note(g.oldest, found)
		case backward:
			added.end = new(g.oldest.first.At)
			s.note(added, found)
			g.oldest = added
		case c.Value == g.newest.first.Value:
			continue
		default:
			g.newest.end = new(c.At)
			s.note(g.newest, found)
			g.newest = added
		}
		s.groups[c.Group] = g
		found.Positions = append(found.Positions, c.Position)
	}

	limit := maxGroups + 1 // one has no value
	if !s.since.IsZero() {
		limit *= 2 // as many may be carried
	}
	if len(s.groups) > limit {
		return ErrTooManyValues
	}
	return nil
}

// joinChanges adds the changes of a range to the stretches, or to the last reports of a look back.
func (s *Summary) joinChanges(changes []admin.ReducedChange, backward bool, found *Found) error {
	if s.lastChanges == nil {
		return s.stretches.join(changes, backward, found)
	}

	for _, c := range changes {
		if c.Position > s.lastChanges[c.Group].Position {
			s.lastChanges[c.Group] = c
		}
	}
	if len(s.lastChanges) > maxGroups+1 {
		return ErrTooManyValues
	}
	return nil
}
