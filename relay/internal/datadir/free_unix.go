//go:build unix

package datadir

import (
	"golang.org/x/sys/unix"
)

func freeBytes(dir string) (n uint64, known bool) {
	var s unix.Statfs_t
	if unix.Statfs(dir, &s) != nil {
		return 0, false
	}
	return uint64(s.Bavail) * uint64(s.Bsize), s.Blocks > 0
}
