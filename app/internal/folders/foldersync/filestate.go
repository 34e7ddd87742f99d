package foldersync

import "maps"

// fileState is a row of the files table.
type fileState struct {
	head, base record
	rights
	stamp      stamp
	executable bool
	upgraded   bool  // the row is from version 1 or 2, which lack access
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

// newer returns the head if it is new and of a kind, and otherwise the base.
func (f fileState) newer(k kind) record {
	if f.hasApplied() || f.head.Kind != k {
		return f.base
	}
	return f.head
}

// unloggedRights returns the rights without a change that the log has. A change whose version has
// lost a race is pending again.
func (f fileState) unloggedRights() rights {
	r := f.rights
	if r.isSent && f.head.Vector.includes(f.base.Vector) {
		r.change = privacyUnknown
	}
	r.isSent = r.isSent && f.isUnsent()
	return r
}

// storedAccess has the values of the column "private".
var storedAccess = [...]string{privacyUnknown: "0", private: "1", public: "public", closed: "closed"}

func parseAccess(stored string) privacy {
	for access, text := range storedAccess {
		if text == stored {
			return privacy(access)
		}
	}
	return privacyUnknown
}
