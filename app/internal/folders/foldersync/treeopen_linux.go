package foldersync

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// isOpenForWriting reports whether a process is known to have a file open for writing. The kernel
// then refuses a read lease. Only the file's owner and root may ask for a lease.
//
// While the lease lasts, another program's open for writing waits, or fails if it is non-blocking.
func (t *tree) isOpenForWriting(at location) bool {
	file, err := t.root.Open(at.disk)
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
