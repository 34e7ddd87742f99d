package datafolder

import (
	"path/filepath"

	"hearth/internal/base/durable"
	"hearth/internal/data/diskspace"
)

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
