package foldersync

import (
	"maps"
	"time"
)

// vector is a version vector. For each device that has changed a file, it names the last
// change that a version includes, and thereby all of the version's ancestors. A parent hash
// would not do: after a restore, the versions between two computers' files may be gone.
type vector map[uint64]uint64

// includes reports whether other is v or one of its ancestors.
func (v vector) includes(other vector) bool {
	for device, counter := range other {
		if v[device] < counter {
			return false
		}
	}
	return true
}

// after reports whether other is an ancestor of v.
func (v vector) after(other vector) bool { return v.includes(other) && !other.includes(v) }

// successor returns the vector of a change by device that replaces both a and b. The
// counter follows the clock, so that it is not reused after a restore has lost versions.
// It leaves one counter free for [record.mark].
func successor(a, b vector, device uint64) vector {
	next := make(vector)
	maps.Copy(next, a)
	for d, counter := range b {
		next[d] = max(next[d], counter)
	}
	next[device] = max(next[device]+2, uint64(time.Now().UnixMilli()))
	return next
}
