package foldersync

import (
	"cmp"
	"path"
)

// selection is the earlier state that an [computer.Rewind] names.
type selection struct {
	wanted map[string]record // by path; kindNone for a path that did not exist
	kept   map[string]bool   // paths in wanted that a restore in place leaves as they are
	later  []string          // files whose heads are newer than the named change; sorted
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
