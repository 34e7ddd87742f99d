package diskspace

import (
	"golang.org/x/sys/windows"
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
