package foldersync

import (
	"cmp"
	"fmt"
	"path"
	"slices"

	"hearth/internal/admin"
)

// selection is the earlier state that an [admin.Rewind] names.
type selection struct {
	wanted map[string]record // by path; kindNone for a path that did not exist
	kept   map[string]bool   // paths in wanted that a restore in place leaves as they are
	later  []string          // files whose heads are newer than the named change; sorted
}

// selectState returns the state that w selects in the folder that x indexes.
func (t *timeline) selectState(x *index, w admin.Rewind) (*selection, error) {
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
		earlier = func(s *step) bool { return s.index < first.steps[0].index }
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

// last returns the newest of s and its ancestors that is earlier. A wrong clock can date a
// version before its ancestors, so these must be earlier too.
func (s *step) last(earlier func(*step) bool, followRenames bool) *step {
	found := noStep
	for s != noStep {
		if !earlier(s) {
			found = noStep
		} else if found == noStep {
			found = s
		}

		if followRenames && s.from != nil {
			s = s.from
		} else {
			s = s.previous
		}
	}
	return found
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

// undo selects the versions that series has replaced within top. It keeps the paths that have
// changed again since.
func (s *selection) undo(t *timeline, top string, series map[*change]bool) {
	for name, head := range t.heads {
		last := head
		for last != noStep && !series[last.change] {
			last = last.previous
		}
		if last == noStep || !within(name, top) {
			continue
		}

		before := last
		for series[before.change] {
			before = before.previous
		}

		version := before.record
		version.Path = name
		s.wanted[name] = version
		if head != last && !head.sameContent(last.record) {
			s.kept[name] = true
		}
	}
}

// keepMovedIn keeps the files that came into top from a path outside it. That path is not
// restored, so their content would be in neither place.
func (s *selection) keepMovedIn(t *timeline, top string, earlier func(*step) bool) {
	// A move can span changes, and can include an edit, so it is not always paired as a rename.
	contents := make(map[hash]bool)
	names := make(map[string]bool)
	for _, v := range t.steps {
		removes := v.previous.Kind == kindFile && !v.sameContent(v.previous.record)
		if removes && !earlier(v) && !within(v.Path, top) {
			contents[v.previous.contentID()] = true
			names[path.Base(v.Path)] = names[path.Base(v.Path)] || v.Kind != kindFile
		}
	}
	if len(contents) == 0 {
		return
	}

	for name, want := range s.wanted {
		head := t.heads[name]
		if head.Kind != kindFile || name == top && want.Kind == kindFile { // the user has named this file
			continue
		}

		moved := want.Kind != kindFile && names[path.Base(name)]
		for v := head; v != noStep && !earlier(v); v = cmp.Or(v.from, v.previous) {
			brings := v.Kind == kindFile && !v.sameContent(want)
			moved = moved || brings && contents[v.contentID()]
		}
		if moved {
			s.kept[name] = true
		}
	}
}

// keepParents keeps the directories of the paths that stay, and then the paths whose place is
// within a file that stays.
func (s *selection) keepParents(t *timeline) {
	stays := func(name string) bool {
		_, restored := s.wanted[name]
		return !restored || s.kept[name]
	}

	for name, head := range t.heads {
		if head.Kind == kindNone || !stays(name) {
			continue
		}
		for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
			if !stays(dir) && s.wanted[dir].Kind != kindDir {
				s.kept[dir] = true
			}
		}
	}

	for name := range s.wanted {
		for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
			if s.kept[dir] && t.heads[dir].Kind == kindFile {
				s.kept[name] = true
			}
		}
	}
}
