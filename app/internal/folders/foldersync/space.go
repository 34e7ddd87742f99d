package foldersync

import "hearth/internal/data/diskspace"

// roomAt returns the bytes that downloads may add to dir's disk. It is negative within the reserve.
func roomAt(dir string) int64 { return diskspace.Room(diskspace.Of(dir)) }

// mayUseReserve reports whether head is fetched whatever the free space: it is an ignore file, or
// the edit of a small file.
func mayUseReserve(l local, head record) bool {
	return l.Kind == kindFile && head.size() <= smallFile || isIgnoreLike(l.Path)
}
