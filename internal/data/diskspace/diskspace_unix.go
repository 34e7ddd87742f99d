//go:build unix

package diskspace

import (
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

// Of returns the available and total bytes of dir's disk, or zeros if they are unknown.
func Of(dir string) (free, total uint64) {
	var s unix.Statfs_t
	if unix.Statfs(dir, &s) != nil {
		return 0, 0
	}
	return uint64(s.Bavail) * blockSize(&s), uint64(s.Blocks) * blockSize(&s)
}

// OutOfInodes reports whether dir's disk has reached its limit on the number of files.
func OutOfInodes(dir string) bool {
	var s unix.Statfs_t
	err := unix.Statfs(dir, &s)
	return err == nil && s.Files > 0 && s.Ffree == 0
}

// SameFileSystem reports whether two paths are on one file system.
func SameFileSystem(a, b string) bool {
	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	return errA == nil && errB == nil && infoA.Sys().(*syscall.Stat_t).Dev == infoB.Sys().(*syscall.Stat_t).Dev
}
