//go:build unix

package datadir

import (
	"golang.org/x/sys/unix"
)

// FreeBytes returns the disk space available to this user in dir, or 0 if it is unknown.
func FreeBytes(dir string) uint64 {
	var s unix.Statfs_t
	if unix.Statfs(dir, &s) != nil {
		return 0
	}
	return uint64(s.Bavail) * uint64(s.Bsize)
}
