package foldersync

import (
	"io/fs"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// identifyDir returns the inode and birth time of dir, or 0 for a value that may not survive a
// remount. FAT, FUSE and SMB can assign new inodes, and FAT's times follow the time zone.
func identifyDir(dir *os.File) (inode uint64, born int64) {
	fd := int(dir.Fd())
	var disk unix.Statfs_t
	var stat unix.Stat_t
	if unix.Fstatfs(fd, &disk) != nil || unix.Fstat(fd, &stat) != nil {
		return 0, 0
	}

	switch magic := uint32(disk.Type); {
	case hasStableInodes(magic):
		return stat.Ino, birthTime(fd, "")
	case magic == unix.OVERLAYFS_SUPER_MAGIC:
		return 0, birthTime(fd, "")
	}
	return 0, 0
}

// hasStableInodes reports whether a type from statfs keeps its inode numbers across a remount.
func hasStableInodes(magic uint32) bool {
	const zfs, ntfs, ntfs3 = 0x2fc12fc1, 0x5346544e, 0x7366746e

	switch magic {
	case unix.EXT4_SUPER_MAGIC, unix.XFS_SUPER_MAGIC, unix.BTRFS_SUPER_MAGIC, unix.F2FS_SUPER_MAGIC, unix.BCACHEFS_SUPER_MAGIC,
		unix.ECRYPTFS_SUPER_MAGIC, unix.TMPFS_MAGIC, zfs, ntfs, ntfs3:
		return true
	}
	return false
}

// birthOf returns the birth time of the path with a name and info, or 0.
func birthOf(name string, _ fs.FileInfo) int64 { return birthTime(unix.AT_FDCWD, name) }

// birthTime returns the birth time of a name in the directory fd, or of fd itself for "". It returns 0
// if the kernel or the file system has no birth times.
func birthTime(fd int, name string) int64 {
	var stat unix.Statx_t
	err := unix.Statx(fd, name, unix.AT_EMPTY_PATH|unix.AT_SYMLINK_NOFOLLOW, unix.STATX_BTIME, &stat)
	if err != nil || stat.Mask&unix.STATX_BTIME == 0 {
		return 0
	}
	return time.Unix(stat.Btime.Sec, int64(stat.Btime.Nsec)).UnixNano()
}
