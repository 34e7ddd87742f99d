package foldersync

import (
	"io/fs"
	"maps"
)

// fileState is a row of the files table.
type fileState struct {
	head, base record
	stamp      stamp
	executable bool
	private    bool
	upgraded   bool  // the row is from version 1 or 2, which lack private
	modified   int64 // Unix nanoseconds; 0 in a row from version 1 or 2
}

// hasApplied reports whether the base is the head, or descends from it.
func (f fileState) hasApplied() bool { return f.base.Vector.includes(f.head.Vector) }

// isSynced reports whether the base is the head.
func (f fileState) isSynced() bool { return maps.Equal(f.base.Vector, f.head.Vector) }

// headFollows reports whether the head descends from the base.
func (f fileState) headFollows() bool { return f.head.Vector.after(f.base.Vector) }

// isUnsent reports whether the base was never sent, or the relay has lost it.
func (f fileState) isUnsent() bool { return f.base.Vector.after(f.head.Vector) }

// isNeedlessDeletion reports whether the head deletes a path that does not exist here.
func (f fileState) isNeedlessDeletion() bool {
	return f.head.Kind == kindNone && f.base.Kind == kindNone && f.headFollows()
}

// hasLostPrivacy reports whether a private base has lost a race against a head that is not.
func (f fileState) hasLostPrivacy() bool {
	return f.base.Privacy == private && f.head.Privacy != private && !f.head.Vector.includes(f.base.Vector)
}

// notePrivacy records whether info, the successor of l, is private. If l has become private
// but the new base has not, it leaves that change for the next scan to find.
func (f fileState) notePrivacy(l local, info fs.FileInfo) fileState {
	f.private = isPrivate(info)
	becamePrivate := l.info != nil && l.Privacy == private && f.base.Privacy != private
	if f.private && becamePrivate {
		f.private = false
		f.stamp = stampUnknown
	}
	return f
}
