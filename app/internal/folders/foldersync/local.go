package foldersync

import (
	"io/fs"
	"time"
)

// local is the state of a path on disk. Its record has no vector.
type local struct {
	record
	location
	stamp stamp

	// A tree sets only the access, which is what the mode and the ACL give the path. See [merger.withRights].
	rights
	modeChange modeChange
}

// syncedAs returns the index row that records base as the origin of l.
func (l local) syncedAs(base record) fileState {
	return fileState{base: base, rights: l.rights, stamp: l.stamp, executable: isExecutable(l.info), modified: l.Modified}
}

// removed returns the state of the path after its file is gone.
func (l local) removed() local {
	return local{Path: l.Path, disk: l.disk}
}

// isNew reports whether l is a free path that takes over the rights of no existing copy.
func (l local) isNew() bool { return l.Kind == kindNone && l.access == privacyUnknown }

func isExecutable(info fs.FileInfo) bool {
	return info != nil && !info.IsDir() && info.Mode()&0o100 != 0
}

// touched reports whether a file's modification time, or a path's privacy, has changed since it matched its base.
func (l local) touched(f fileState) bool {
	wholeSeconds := f.modified - f.modified%int64(time.Second) // as tar restores the time
	dated := l.Modified != f.modified && l.Modified != wholeSeconds
	if f.modified == 0 { // the file may never have had the base's time, or only a rounded one
		dated = f.stamp != stampUnknown && l.stamp != f.stamp && time.Duration(l.Modified-f.base.Modified).Abs() > timestampTick
	}
	return l.Kind == kindFile && dated || l.isPending()
}

// sameFile reports whether both have the same place and metadata on disk.
func (l local) sameFile(other local) bool {
	if l.info == nil || other.info == nil {
		return l.disk == other.disk && l.info == nil && other.info == nil
	}
	return l.disk == other.disk && stampOf(l.info) == stampOf(other.info)
}
