package backup

import (
	"errors"
	"path/filepath"
	"strings"

	"golang.org/x/sys/windows"

	"hearth/internal/input"
)

// isMountPoint returns false, because an unplugged drive leaves no empty folder behind.
func isMountPoint(string) bool { return false }

// sameDisk reports whether two paths are on one drive.
func sameDisk(a, b string) bool {
	a, errA := input.EvalSymlinks(a)
	b, errB := input.EvalSymlinks(b)
	return errA == nil && errB == nil && strings.EqualFold(filepath.VolumeName(a), filepath.VolumeName(b))
}

// diskFull reports whether err comes from a full disk or an exhausted quota.
func diskFull(err error) bool {
	return errors.Is(err, windows.ERROR_DISK_FULL) || errors.Is(err, windows.ERROR_HANDLE_DISK_FULL) ||
		errors.Is(err, windows.ERROR_DISK_QUOTA_EXCEEDED)
}
