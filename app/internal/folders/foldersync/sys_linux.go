package foldersync

import (
	"errors"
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

func newFlusher() *flusher { return nil }

// isOpenForWriting reports whether a process is known to have a file open for writing. The kernel
// then refuses a read lease. Only the file's owner and root may ask for a lease.
//
// While the lease lasts, another program's open for writing waits, or fails if it is non-blocking.
func isOpenForWriting(root *os.Root, disk string) bool {
	file, err := root.Open(disk)
	if err != nil {
		return false
	}
	defer file.Close()

	_, err = unix.FcntlInt(file.Fd(), unix.F_SETLEASE, unix.F_RDLCK)
	if err == nil {
		_, _ = unix.FcntlInt(file.Fd(), unix.F_SETLEASE, unix.F_UNLCK) // closing is not enough during a fork
	}
	return errors.Is(err, unix.EAGAIN) && hasLocalLeases(file)
}

// hasLocalLeases reports whether this kernel alone grants the leases of a file. NFS and SMB also
// refuse a lease on a closed file, if the server has not delegated that file.
func hasLocalLeases(file *os.File) bool {
	const zfs, ntfs3 = 0x2fc12fc1, 0x7366746e

	var stat unix.Statfs_t
	if unix.Fstatfs(int(file.Fd()), &stat) != nil {
		return false
	}

	switch uint32(stat.Type) {
	case unix.EXT4_SUPER_MAGIC, unix.XFS_SUPER_MAGIC, unix.BTRFS_SUPER_MAGIC, unix.F2FS_SUPER_MAGIC, unix.BCACHEFS_SUPER_MAGIC,
		unix.ECRYPTFS_SUPER_MAGIC, unix.TMPFS_MAGIC, unix.OVERLAYFS_SUPER_MAGIC, unix.FUSE_SUPER_MAGIC,
		unix.MSDOS_SUPER_MAGIC, unix.EXFAT_SUPER_MAGIC, zfs, ntfs3:
		return true
	}
	return false
}

// isMountRoot reports whether something is mounted on a path. Before Linux 5.8, it reports false.
func isMountRoot(name string) bool {
	var stat unix.Statx_t
	err := unix.Statx(unix.AT_FDCWD, name, unix.AT_SYMLINK_NOFOLLOW|unix.AT_STATX_DONT_SYNC, 0, &stat)
	return err == nil && stat.Attributes&unix.STATX_ATTR_MOUNT_ROOT != 0
}
