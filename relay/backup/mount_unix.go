//go:build unix

package backup

import (
	"os"
	"path/filepath"
	"syscall"
)

// isMountPoint reports whether path is on another file system than its parent.
func isMountPoint(path string) bool {
	info, err := os.Stat(path)
	if err != nil {
		return false
	}

	parent, err := os.Stat(filepath.Dir(path))
	return err == nil && info.Sys().(*syscall.Stat_t).Dev != parent.Sys().(*syscall.Stat_t).Dev
}

// sameDisk reports whether two paths are on one file system.
func sameDisk(a, b string) bool {
	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	return errA == nil && errB == nil && infoA.Sys().(*syscall.Stat_t).Dev == infoB.Sys().(*syscall.Stat_t).Dev
}
