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

// SameFileSystem reports whether two paths are on one drive.
func SameFileSystem(a, b string) bool {
	a, errA := durable.EvalSymlinks(a)
	b, errB := durable.EvalSymlinks(b)
	return errA == nil && errB == nil && strings.EqualFold(filepath.VolumeName(a), filepath.VolumeName(b))
}

// InMemory is false, because Hearth recognizes a file system in memory only on Linux.
func InMemory(string) bool { return false }

// disks names the disk that holds the drive of path, if it is known.
func disks(path string) []string {
	const getDeviceNumber = 0x2d1080 // IOCTL_STORAGE_GET_DEVICE_NUMBER

	path, _ = durable.EvalSymlinks(path) // a failure leaves no drive to open
	drive, err := windows.CreateFile(windows.StringToUTF16Ptr(`\\.\`+filepath.VolumeName(path)),
		0, windows.FILE_SHARE_READ|windows.FILE_SHARE_WRITE, nil, windows.OPEN_EXISTING, 0, 0)
	if err != nil {
		return nil
	}
	defer windows.Close(drive)

	var number [12]byte // four bytes each for the device's type, the disk and the partition
	if windows.DeviceIoControl(drive, getDeviceNumber, nil, 0, &number[0], uint32(len(number)), new(uint32), nil) != nil {
		return nil
	}
	return []string{string(number[:8])}
}

// backingPaths returns nothing, because Hearth follows images and overlays only on Linux.
func backingPaths(string) []string { return nil }
