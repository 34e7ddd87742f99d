package foldersync

import (
	"cmp"
	"path"
	"slices"
	"strings"
)

// This file tells why a synced path is missing on this computer: it was renamed, or it was removed.

// missingPath is a path whose deletion this computer is about to send.
type missingPath struct {
	name string
	base record  // a deletion if that is committed, but the relay lacks it
	last record  // the version that the other computers have
	key  fileKey // of the file, while it was here
}

func newMissingPath(name string, f fileState) missingPath {
	last := f.base
	if last.Kind == kindNone {
		last = f.head
	}

	key := fileKey{size: last.size(), modified: cmp.Or(f.modified, last.Modified)}
	return missingPath{name: name, base: f.base, last: last, key: key}
}

// findMissing returns the missing paths among the late paths of a round. It does not
// examine the paths in known again, which an earlier round has found missing.
func (n *renames) findMissing(late []string, known map[string]missingPath) (missing []missingPath, err error) {
	for _, name := range late {
		if t := n.queue.work[name]; !t.deletion || t.incoming {
			continue
		}

		if p, ok := known[name]; ok {
			missing = append(missing, p)
			continue
		}

		f, err := n.index.file(name)
		if err != nil {
			return nil, err
		}

		l, unusable := n.tree.stat(name) // its merge reports a failure
		if unusable == nil && l.Kind == kindNone && f.hasApplied() {
			missing = append(missing, newMissingPath(name, f))
		}
	}
	return missing, nil
}

// findRemoved returns the bases of the missing paths that are no part of a rename, and whose names
// no other path needs. The paths in known were removed according to an earlier round.
func (n *renames) findRemoved(missing []missingPath, s stuck, known map[string]bool) (bases []record) {
	if len(missing) == 0 {
		return nil
	}

	wanted := n.wantedNames()
	hasRename := false
	for _, p := range missing {
		base := p.base
		switch {
		case base.Kind == kindNone || n.freesName(p.name, wanted):
		case n.newNameTime(base) != 0 || n.checkRenamed(p.name, s) != nil:
			hasRename = true
		default:
			bases = append(bases, base)
		}
	}

	// Directories and empty files have no content that would show their own rename.
	mayBeRenamed := func(base record) bool { return hasRename && len(base.Chunks) == 0 && !known[base.Path] }
	return slices.DeleteFunc(bases, mayBeRenamed)
}

// wantedNames returns the paths that are sent or received now or later, in lowercase.
func (n *renames) wantedNames() map[string]bool {
	wanted := make(map[string]bool)
	for _, tasks := range []map[string]task{n.queue.work, n.queue.waiting} {
		for name, t := range tasks {
			if !t.deletion {
				wanted[strings.ToLower(name)] = true
			}
		}
	}
	return wanted
}

// freesName reports whether a missing path or a parent gives way to a file, or to a name in another case.
func (n *renames) freesName(name string, wanted map[string]bool) bool {
	for ; name != "."; name = path.Dir(name) {
		t, ok := n.queue.work[name]
		givesWay := t.deletion || !t.dir
		if ok && givesWay && wanted[strings.ToLower(name)] {
			return true
		}
	}
	return false
}
