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
