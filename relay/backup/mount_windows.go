package backup

import (
	"errors"

	"golang.org/x/sys/windows"
)

// isMountPoint returns false, because an unplugged drive leaves no empty folder behind.
func isMountPoint(string) bool { return false }

// diskFull reports whether err comes from a full disk or an exhausted quota.
func diskFull(err error) bool {
	return errors.Is(err, windows.ERROR_DISK_FULL) || errors.Is(err, windows.ERROR_HANDLE_DISK_FULL) ||
		errors.Is(err, windows.ERROR_DISK_QUOTA_EXCEEDED)
}
