//go:build unix && !linux

package diskspace

import (
	"regexp"

	"golang.org/x/sys/unix"
)

// wholeDisk matches the disk or APFS container in a macOS device such as /dev/disk3s5.
var wholeDisk = regexp.MustCompile(`^/dev/disk\d+`)

// InMemory is false, because Hearth recognizes a file system in memory only on Linux.
func InMemory(string) bool { return false }

// disks names the disk that holds path, if it is known.
func disks(path string) []string {
	var s unix.Statfs_t
	_ = unix.Statfs(path, &s) // a failure leaves the name empty
	return wholeDisk.FindAllString(unix.ByteSliceToString(s.Mntfromname[:]), 1)
}

// backingPaths returns nothing, because Hearth follows images and overlays only on Linux.
func backingPaths(string) []string { return nil }
