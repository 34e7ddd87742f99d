package foldersync

import (
	"io/fs"
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

// changeTime returns the time of the last change to a file, which programs cannot set.
func changeTime(info fs.FileInfo) int64 { return info.Sys().(*syscall.Stat_t).Ctim.Nano() }

func fileSystemID(info fs.FileInfo) uint64 { return info.Sys().(*syscall.Stat_t).Dev }

// syncFileSystem flushes the file system that holds root, and reports whether it did. It
// declines types such as FUSE, on which syncfs promises less than fsync.
func syncFileSystem(root *os.Root) bool {
	dir, err := root.Open(".")
	if err != nil {
		return false
	}
	defer dir.Close()
	var stat unix.Statfs_t
	if unix.Fstatfs(int(dir.Fd()), &stat) != nil {
		return false
	}
	switch uint32(stat.Type) {
	case unix.EXT4_SUPER_MAGIC, unix.XFS_SUPER_MAGIC, unix.BTRFS_SUPER_MAGIC, unix.F2FS_SUPER_MAGIC, unix.OVERLAYFS_SUPER_MAGIC:
		return unix.Syncfs(int(dir.Fd())) == nil
	}
	return false
}

// startWriteback lets the disk work while the download continues. The later sync reports failures.
func startWriteback(file *os.File, offset, length int64) {
	_ = unix.SyncFileRange(int(file.Fd()), offset, length, unix.SYNC_FILE_RANGE_WRITE)
}

// isTrustedType lists the file systems for [tree.isTrusted]. FAT before Linux 6.0 and ZFS before 2.2
// refuse an exchange. All FUSE drivers share one type, so none is listed.
func isTrustedType(stat *unix.Statfs_t) bool {
	const zfs = 0x2fc12fc1

	switch uint32(stat.Type) {
	case unix.EXT4_SUPER_MAGIC, unix.XFS_SUPER_MAGIC, unix.BTRFS_SUPER_MAGIC, unix.F2FS_SUPER_MAGIC, unix.BCACHEFS_SUPER_MAGIC,
		unix.TMPFS_MAGIC, unix.OVERLAYFS_SUPER_MAGIC, unix.MSDOS_SUPER_MAGIC, zfs:
		return true
	}
	return false
}

func renameAt(fromDir int, from string, toDir int, to string, mode renameMode) error {
	if mode == renameExchange {
		return unix.Renameat2(fromDir, from, toDir, to, unix.RENAME_EXCHANGE)
	}
	return unix.Renameat2(fromDir, from, toDir, to, unix.RENAME_NOREPLACE)
}

func newFlusher() *flusher { return nil }

// isMountRoot reports whether something is mounted on a path. Before Linux 5.8, it reports false.
func isMountRoot(name string) bool {
	var stat unix.Statx_t
	err := unix.Statx(unix.AT_FDCWD, name, unix.AT_SYMLINK_NOFOLLOW|unix.AT_STATX_DONT_SYNC, 0, &stat)
	return err == nil && stat.Attributes&unix.STATX_ATTR_MOUNT_ROOT != 0
}
