package foldersync

import (
	"encoding/binary"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// The offsets of two fields in a linux_dirent64, which starts with the inode.
const (
	direntLength = 16
	direntName   = 19
)

// isSelfMount reports whether a mount point shows the directory that it covers. The parent's entry
// has the inode of the covered directory, and stat returns the inode of the mounted directory.
func isSelfMount(name string) bool {
	var mounted unix.Stat_t
	if unix.Lstat(name, &mounted) != nil {
		return false
	}

	parent, err := os.Open(filepath.Dir(name))
	if err != nil {
		return false
	}
	defer parent.Close()

	buffer := make([]byte, 8<<10)
	for {
		n, err := unix.Getdents(int(parent.Fd()), buffer)
		if err != nil || n == 0 {
			return false
		}

		for entries := buffer[:n]; len(entries) > 0; {
			length := binary.NativeEndian.Uint16(entries[direntLength:])
			if unix.ByteSliceToString(entries[direntName:length]) == filepath.Base(name) {
				return binary.NativeEndian.Uint64(entries) == mounted.Ino
			}
			entries = entries[length:]
		}
	}
}
