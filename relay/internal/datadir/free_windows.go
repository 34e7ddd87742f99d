package datadir

import (
	"golang.org/x/sys/windows"
)

// FreeBytes returns the disk space available to this user in dir, or 0 if it is unknown.
func FreeBytes(dir string) uint64 {
	path, err := windows.UTF16PtrFromString(dir)
	if err != nil {
		return 0
	}
	var free uint64
	if windows.GetDiskFreeSpaceEx(path, &free, nil, nil) != nil {
		return 0
	}
	return free
}
