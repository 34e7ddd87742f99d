package foldersync

import (
	"maps"
	"path"
)

// maxFallbacks limits the earlier contents that the index keeps for a former head.
const maxFallbacks = 1000

// ancestry follows files back through edits and renames. It accepts weaker signs of a rename than
// the history does, because a wrong guess only keeps a deleted file.
type ancestry struct {
	timeline *timeline

	// The last versions of deleted files.
	byContent map[hash]*step
	byName    map[deletedName]*step
}

// deletedName is the base name of a file that a change has deleted.
type deletedName struct {
	change *change
	name   string
}

func newAncestry(t *timeline) ancestry {
	a := ancestry{timeline: t, byContent: make(map[hash]*step), byName: make(map[deletedName]*step)}
	for _, s := range t.steps {
		if s.Kind == kindFile || len(s.previous.Chunks) == 0 {
			continue
		}

		if content := s.previous.contentID(); a.byContent[content] == nil {
			a.byContent[content] = s.previous
		}
		if !s.renamed {
			a.byName[deletedName{s.change, path.Base(s.Path)}] = s.previous
		}
	}
	return a
}

// parent returns the version of a file that s continues, or nil.
func (a ancestry) parent(s *step) *step {
	for _, p := range []*step{s.previous, s.from, a.byContent[s.contentID()], a.byName[deletedName{s.change, path.Base(s.Path)}]} {
		if p != nil && p.Kind == kindFile && p.index < s.index {
			return p
		}
	}
	return nil
}

// withFallbacks returns head and the earlier contents of its file. Each fallback is a version at
// the head's path that precedes the head, so a computer with newer content replaces it.
func (a ancestry) withFallbacks(head record) formerHead {
	h := formerHead{head}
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
