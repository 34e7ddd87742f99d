package diskspace

import (
	"path/filepath"
	"strings"

	"golang.org/x/sys/windows"

	"hearth/internal/base/durable"
)

// Of returns the available and total bytes of dir's disk, or zeros if they are unknown.
func Of(dir string) (free, total uint64) {
	path, err := windows.UTF16PtrFromString(dir)
	if err != nil {
		return 0, 0
	}
	if windows.GetDiskFreeSpaceEx(path, &free, &total, nil) != nil {
		return 0, 0
	}
	return free, total
}

// OutOfInodes is false, because Windows reports no limit on the number of files.
func OutOfInodes(string) bool { return false }

// SameDisk reports whether two paths are on one drive.
func SameDisk(a, b string) bool {
	a, errA := durable.EvalSymlinks(a)
	b, errB := durable.EvalSymlinks(b)
	return errA == nil && errB == nil && strings.EqualFold(filepath.VolumeName(a), filepath.VolumeName(b))
}
