package foldersync

import (
	"errors"
	"io/fs"
	"path"

	"golang.org/x/text/unicode/norm"
)

// updateMounts remembers the mount points that the round has found. It forgets a dirty mount point that
// is removed, or that holds a synced file while nothing is mounted. It must run before the merges.
//
// A directory that starts or stops being a mount point shows other files, which may be incomplete or
// outdated. Those differences are not the user's changes, so the paths lose their bases. A missing file
// is then downloaded, and the head keeps its name against a different file.
func (s *scanner) updateMounts(dirty map[string]bool) error {
	t := s.tree
	changed := false
	var switched []string
	for disk := range t.mounts {
		name := norm.NFC.String(disk)
		if !covers(dirty, name) {
			continue
		}

		at, err := t.lookup(name)
		isUnmounted := errors.Is(err, errUnmounted)
		if isUnmounted {
			s.temps.cleaned = false // the mount may return with temporary files
		}

		isRemoved := err == nil && (at.info == nil || !at.info.IsDir())
		isRefilled := isUnmounted && s.holdsSyncedFile(disk)
		if isRemoved || isRefilled {
			delete(t.mounts, disk)
			changed = true
		}
		if isRefilled || isRemoved && s.mayHaveMoved(name) {
			switched = append(switched, name)
		}
	}

	for disk := range t.newMounts {
		name := norm.NFC.String(disk)
		if d, _ := t.directory(name); d == nil { // another file system is not synced
			continue
		}

		t.mounts[disk] = false
		changed = true
		if !s.holdsUnchangedFile(name) { // if it does, an earlier release has synced the mount
			switched = append(switched, name)
		}
	}

	for _, name := range switched {
		if err := s.dropChangedBases(name); err != nil {
			return err
		}
		s.queue.rescan(name)
	}

	if !changed {
		return nil
	}
	return t.saveMounts()
}

// mayHaveMoved reports whether a missing mount point may have moved with its parent, while nothing
// was mounted. A mount that moves shows as a new mount point instead.
func (s *scanner) mayHaveMoved(name string) bool {
	parent, _ := s.tree.lookup(path.Dir(name))
	return parent.info == nil && len(s.tree.newMounts) == 0
}

// holdsSyncedFile reports whether a directory on disk has a file at a path where the log has a file.
func (s *scanner) holdsSyncedFile(dir string) (found bool) {
	_ = fs.WalkDir(s.tree.root.FS(), dir, func(disk string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return nil //nolint:nilerr // an unreadable directory proves nothing
		}

		f, err := s.log.index.file(norm.NFC.String(disk))
		found = err == nil && f.head.Kind == kindFile
		if found {
			return fs.SkipAll
		}
		return nil
	})
	return found
}

// holdsUnchangedFile reports whether a file within dir has the stamp of its base.
func (s *scanner) holdsUnchangedFile(dir string) bool {
	known, _ := s.log.index.stamps(dir) // dropChangedBases reports a failure
	for name, stamp := range known {
		if at, _ := s.tree.lookup(name); at.isFile() && stampOf(at.info) == stamp {
			return true
		}
	}
	return false
}

// dropChangedBases forgets the paths within dir that are missing, or lack the stamp of their base.
func (s *scanner) dropChangedBases(dir string) error {
	known, err := s.log.index.stamps(dir)
	if err != nil {
		return err
	}

	var changed []string
	for name, stamp := range known {
		if at, _ := s.tree.lookup(name); at.info == nil || stampOf(at.info) != stamp {
			changed = append(changed, name)
		}
	}
	return s.log.index.dropBases(changed)
}
