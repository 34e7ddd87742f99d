//go:build unix

package datafolder

import (
	"io/fs"

	"golang.org/x/sys/unix"
)

// statFile numbers a file by its inode.
func statFile(path string) (fileStat, error) {
	var s unix.Stat_t
	if err := unix.Stat(path, &s); err != nil {
		return fileStat{}, &fs.PathError{Op: "stat", Path: path, Err: err}
	}
	return fileStat{Number: s.Ino, Changed: s.Ctim.Nano(), Modified: s.Mtim.Nano()}, nil
}
