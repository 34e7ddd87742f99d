package foldersync

import (
	"io/fs"
	"time"
)

// local is the state of a path on disk. Its record has no vector.
type local struct {
	record
	location
	stamp  stamp
	access privacy // the privacy that the mode and the ACL give the path

	// closedEarlier says that the path may have been closed since before a join or an upgrade, and that no
	// version says so. That alone is no change to send, but the next version is closed.
	closedEarlier bool
}

// syncedAs returns the index row that records base as the origin of l.
func (l local) syncedAs(base record) fileState {
	return fileState{base: base, stamp: l.stamp, executable: isExecutable(l.info), modified: l.Modified}.noteAccess(l, l.access)
}

// removed returns the state of the path after its file is gone.
func (l local) removed() local {
	return local{Path: l.Path, disk: l.disk}
}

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
	hasNewPrivacy := l.Kind == f.base.Kind && l.Privacy != f.base.Privacy
	return l.Kind == kindFile && dated || hasNewPrivacy
}

// withEarlierAccess completes l with its privacy if its row does not say whether it was closed.
// synced is the privacy in the log. A join or an upgrade must neither send a version nor change a mode
// on another computer, so l counts as closed only once it changes, and not as private for its ACL.
func (l local) withEarlierAccess(f fileState, synced privacy) local {
	l.Privacy = synced
	l.closedEarlier = l.access != public && closed.exceeds(synced)

	hasStamp := l.Kind == kindFile && f.stamp != stampUnknown && f.stamp != stampHidden
	if l.closedEarlier && hasStamp && f.stamp != stampOf(l.info) {
		l.Privacy = closed
	}
	return l
}

// sameFile reports whether both have the same place and metadata on disk.
func (l local) sameFile(other local) bool {
	if l.info == nil || other.info == nil {
		return l.disk == other.disk && l.info == nil && other.info == nil
	}
	return l.disk == other.disk && stampOf(l.info) == stampOf(other.info)
}
