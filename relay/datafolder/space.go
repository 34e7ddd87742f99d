package datafolder

import (
	"path/filepath"

	"hearth/internal/base/durable"
	"hearth/internal/data/diskspace"
)

// FreeBytes returns the disk space available to this user in dir, or 0 if it is unknown. A
// full disk therefore counts as 1 byte; [diskspace.Of] has the exact value.
func FreeBytes(dir string) uint64 { return knownFree(diskspace.Of(dir)) }

// DatabaseFreeBytes is [FreeBytes] for the database in dir.
func DatabaseFreeBytes(dir string) uint64 { return knownFree(DatabaseDisk(dir)) }

func knownFree(free, total uint64) uint64 {
	if total > 0 {
		return max(1, free)
	}
	return free
}

// DatabaseDisk is [diskspace.Of] for the database in dir, which may link to another disk.
func DatabaseDisk(dir string) (free, total uint64) { return DatabaseDiskFunc(dir)() }

// DatabaseDiskFunc returns a fast [DatabaseDisk], which follows the links only once.
func DatabaseDiskFunc(dir string) func() (free, total uint64) {
	path, err := durable.Resolve(filepath.Join(dir, DatabaseFile))
	return func() (free, total uint64) {
		if err != nil {
			return 0, 0
		}
		return diskspace.Of(filepath.Dir(path))
	}
}
