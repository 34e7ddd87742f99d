package foldersync

import (
	"io/fs"
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

// identifyDir returns the inode and birth time of dir, or zeros if they may not survive a remount.
func identifyDir(dir *os.File) (inode uint64, born int64) {
	fd := int(dir.Fd())
	var disk unix.Statfs_t
	var stat unix.Stat_t
	if unix.Fstatfs(fd, &disk) != nil || unix.Fstat(fd, &stat) != nil {
		return 0, 0
	}

	switch unix.ByteSliceToString(disk.Fstypename[:]) {
	case "apfs", "hfs":
		return stat.Ino, stat.Btim.Nano()
	}
	return 0, 0
}

// birthOf returns the birth time of the path with a name and info, or 0.
func birthOf(_ string, info fs.FileInfo) int64 {
	return max(info.Sys().(*syscall.Stat_t).Birthtimespec.Nano(), 0)
}
