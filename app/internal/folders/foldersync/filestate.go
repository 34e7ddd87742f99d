package foldersync

import "maps"

// fileState is a row of the files table.
type fileState struct {
	head, base record
	stamp      stamp
	executable bool
	access     privacy // see [tree.access]; unknown if a release up to 0.12 has found it not private
	upgraded   bool    // the row is from version 1 or 2, which lack access
	modified   int64   // Unix nanoseconds; 0 in a row from version 1 or 2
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

// hasLostPrivacy reports whether the base has lost a race against a head that forbids less.
func (f fileState) hasLostPrivacy() bool {
	return f.base.Privacy.exceeds(f.head.Privacy) && !f.head.Vector.includes(f.base.Vector)
}

// noteAccess records the access to the successor of l. If l has been restricted but the new base
// has not, it leaves that change for the next scan to find.
func (f fileState) noteAccess(l local, access privacy) fileState {
	f.access = access
	wasRestricted := l.info != nil && l.Privacy.exceeds(f.base.Privacy)
	switch {
	case wasRestricted && !l.Privacy.exceeds(access):
		f.access = public
		f.stamp = stampUnknown
	case l.closedEarlier && closed.exceeds(f.base.Privacy):
		f.access = privacyUnknown
	}
	return f
}

// storedAccess has the values of the column "private". Release 0.12 reads text as false, so it
// can still use the index.
var storedAccess = [...]string{privacyUnknown: "0", private: "1", public: "public", closed: "closed"}

func parseAccess(stored string) privacy {
	for access, text := range storedAccess {
		if text == stored {
			return privacy(access)
		}
	}
	return privacyUnknown
}
