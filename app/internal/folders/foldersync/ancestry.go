package foldersync

import (
	"iter"
	"maps"
	"slices"
	"strings"
)

// The index keeps at most these earlier contents and namesakes for a former head.
const (
	maxFallbacks = 1000
	maxNamesakes = 8
)

// ancestry follows files back through edits and renames. Only equal content counts as a rename. A
// file that was moved and edited has merely the name of a deleted file, its namesake. That may be
// another file, so a namesake's content never takes the new path.
type ancestry struct {
	timeline  *timeline
	byContent map[hash]*step     // the last versions of deleted files
	bySuffix  map[string][]*step // the deletions that are no renames, oldest first; see pathSuffixes
}

func newAncestry(t *timeline) ancestry {
	a := ancestry{timeline: t, byContent: make(map[hash]*step), bySuffix: make(map[string][]*step)}
	for _, s := range t.steps {
		if s.Kind == kindFile || len(s.previous.Chunks) == 0 {
			continue
		}

		if content := s.previous.contentID(); a.byContent[content] == nil {
			a.byContent[content] = s.previous
		}
		if s.renamed {
			continue
		}
		for suffix := range pathSuffixes(s.Path) {
			a.bySuffix[suffix] = append(a.bySuffix[suffix], s)
		}
	}
	return a
}

// pathSuffixes yields "a/b/c", "b/c" and "c" for "a/b/c".
func pathSuffixes(name string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for rest := name; rest != "" && yield(rest); {
			_, rest, _ = strings.Cut(rest, "/")
		}
	}
}

// parent returns the version of a file that s continues, or nil.
func (a ancestry) parent(s *step) *step {
	for _, p := range []*step{s.previous, s.from, a.byContent[s.contentID()]} {
		if p != nil && p.Kind == kindFile && p.index < s.index {
			return p
		}
	}
	return nil
}

// namesakes returns the deletions of the files that may have become the file at name, under each
// of their paths. The most similar paths come first, and among those the newest.
func (a ancestry) namesakes(name string) (deletions []record) {
	first := a.timeline.heads[name]
	if first == nil || first.Kind != kindFile {
		return nil
	}
	for p := first; p != nil; p = a.parent(p) {
		first = p
	}

	seen := make(map[string]bool)
	for suffix := range pathSuffixes(first.Path) {
		for _, deletion := range slices.Backward(a.bySuffix[suffix]) {
			for p := deletion.previous; p != nil; p = a.parent(p) {
				head := a.timeline.heads[p.Path]
				if head.Kind == kindNone && !seen[p.Path] {
					deletions = append(deletions, head.record)
				}
				seen[p.Path] = true
				if len(seen) == maxNamesakes {
					return deletions
				}
			}
		}
	}
	return deletions
}

// withFallbacks returns head and the earlier contents of its file. Each fallback is a version at
// the head's path that precedes the head, so a computer with newer content replaces it.
func (a ancestry) withFallbacks(head record) []record {
	h := []record{head}
	s := a.timeline.heads[head.Path]
	if head.Kind != kindFile || s == nil || !head.Vector.includes(s.Vector) {
		return h
	}

	for s.previous.Kind == kindFile && len(h) <= maxFallbacks {
		s = s.previous
		h = append(h, s.record)
	}

	// Counters follow the clock, so those just before the rename are unused.
	device := s.device()
	v := s.record
	for p := a.parent(s); p != nil && len(h) <= maxFallbacks; p = a.parent(p) {
		if p.sameContent(v) || v.Vector[device]-1 <= s.previous.Vector[device] {
			continue
		}

		v.Chunks = p.Chunks
		v.Modified = p.Modified
		v.Vector = maps.Clone(v.Vector)
		v.Vector[device]--
		h = append(h, v)
	}
	return h
}
