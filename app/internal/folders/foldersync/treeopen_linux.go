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

	return errors.Is(tryLease(file), unix.EAGAIN) && hasLocalLeases(file)
}

// hidesWriters reports whether isOpenForWriting cannot tell, because the file belongs to another account.
// Even root may lack the right to a lease, as in a container.
func (t *tree) hidesWriters(at location) bool {
	if isOwn(at.info) {
		return false
	}

	file, err := t.root.Open(at.disk)
	if err != nil {
		return false
	}
	defer file.Close()

	return errors.Is(tryLease(file), unix.EACCES)
}

// tryLease takes a read lease, and gives it back.
func tryLease(file *os.File) error {
	_, err := unix.FcntlInt(file.Fd(), unix.F_SETLEASE, unix.F_RDLCK)
	if err == nil {
		_, _ = unix.FcntlInt(file.Fd(), unix.F_SETLEASE, unix.F_UNLCK) // closing is not enough during a fork
	}
	return err
}

// hasLocalLeases reports whether this kernel alone grants the leases of a file. NFS and SMB also
// refuse a lease on a closed file, if the server has not delegated that file.
func hasLocalLeases(file *os.File) bool {
	var stat unix.Statfs_t
	err := unix.Fstatfs(int(file.Fd()), &stat)
	return err == nil && !isNetworkType(uint32(stat.Type))
}

// isNetworkType reports whether a type from statfs is that of a network file system.
func isNetworkType(magic uint32) bool {
	switch magic {
	case unix.NFS_SUPER_MAGIC, unix.SMB_SUPER_MAGIC, unix.SMB2_SUPER_MAGIC, unix.CIFS_SUPER_MAGIC, unix.CEPH_SUPER_MAGIC,
		unix.AFS_SUPER_MAGIC, unix.AFS_FS_MAGIC, unix.CODA_SUPER_MAGIC, unix.V9FS_MAGIC:
		return true
	}
	return false
}
