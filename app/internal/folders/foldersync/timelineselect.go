package foldersync

import (
	"fmt"
	"slices"

	"hearth/relay/admin/computer"
)

// selectState returns the state that w selects in the folder that x indexes.
func (t *timeline) selectState(x *index, w computer.Rewind) (*selection, error) {
	s := &selection{wanted: make(map[string]record), kept: make(map[string]bool)}
	number := w.Before + w.Undo
	switch {
	case number == 0 && w.AsOf.IsZero():
		version, err := t.findVersion(w.Path, w.Version)
		s.wanted[w.Path] = version
		return s, err
	case number < 0 || number > len(t.changes):
		return nil, fmt.Errorf("there is no change %d; the folder has %d", number, len(t.changes))
	}

	earlier := func(s *step) bool { return s.Synced <= w.AsOf.Unix() }
	var series map[*change]bool
	var err error
	if number > 0 {
		first := t.changes[number-1]
		begin := t.beginning(first)
		earlier = func(s *step) bool { return s.index < begin }
		if series, err = t.series(x, first); err != nil {
			return nil, err
		}
		s.later = t.laterFiles(w.Path, earlier, series)
	}

	if w.Undo > 0 {
		s.undo(t, w.Path, series)
	} else {
		s.wanted = t.stateAt(w.Path, earlier)
	}

	switch {
	case w.Undo > 0 && len(s.wanted) == 0:
		return nil, fmt.Errorf("change %d did not touch %s", number, describePath(w.Path))
	case len(s.wanted) == 0:
		return nil, fmt.Errorf("%s had not been synced at that point, or was deleted; choose another point in the history", describePath(w.Path))
	}

	s.keepMovedIn(t, w.Path, earlier)
	return s, nil
}

// stateAt returns the earlier versions of all paths that were ever within top, or nil if top did not exist.
func (t *timeline) stateAt(top string, earlier func(*step) bool) map[string]record {
	state := make(map[string]record)
	existed := top == "." && len(t.steps) > 0 && earlier(t.steps[0])
	for name := range t.heads {
		if !within(name, top) {
			continue
		}

		want := t.heads[name].last(earlier, false)
		if want.Kind == kindNone && name == top { // a single file may have had another name
			want = t.heads[name].last(earlier, true)
		}

		version := want.record
		version.Path = name
		state[name] = version
		existed = existed || want.Kind != kindNone
	}

	if !existed {
		return nil
	}
	return state
}

func describePath(name string) string {
	if name == "." {
		return "the folder"
	}
	return name
}

// laterFiles returns the files within top whose heads are neither earlier nor part of series.
func (t *timeline) laterFiles(top string, earlier func(*step) bool, series map[*change]bool) (names []string) {
	for name, head := range t.heads {
		later := !earlier(head) && !series[head.change]
		if later && within(name, top) && head.editsFile() {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// beginning returns the index of the step with which c begins. A change gets its number with its
// first edit of a file. After a restore, its other steps can precede the changes with lower numbers.
func (t *timeline) beginning(c *change) int {
	floor := -1
	if c.number > 1 {
		steps := t.changes[c.number-2].steps
		floor = steps[slices.IndexFunc(steps, (*step).editsFile)].index
	}

	first := slices.IndexFunc(c.steps, func(s *step) bool { return s.index > floor || s.editsFile() })
	return c.steps[first].index
}
