package folderwatch

import (
	"github.com/fsnotify/fsnotify"
	"golang.org/x/sys/unix"
)

// start prepares for watching the directories that [Watcher.Add] names.
func (w *Watcher) start() (err error) {
	if w.notify, err = fsnotify.NewWatcher(); err != nil {
		return err
	}
	w.stop = func() { _ = w.notify.Close() } // nothing was written
	w.done.Go(func() { w.collect(w.notify.Events, w.notify.Errors) })
	return nil
}

// isLocalDisk reports whether all writes to the file system of dir pass through this kernel.
func isLocalDisk(dir string) bool {
	var stat unix.Statfs_t
	err := unix.Statfs(dir, &stat)
	return err == nil && isLocalType(uint32(stat.Type))
}

// isLocalType is isLocalDisk for a type from statfs.
func isLocalType(magic uint32) bool {
	const zfs, ntfs, ntfs3 = 0x2fc12fc1, 0x5346544e, 0x7366746e

	switch magic {
	case unix.EXT4_SUPER_MAGIC, unix.XFS_SUPER_MAGIC, unix.BTRFS_SUPER_MAGIC, unix.F2FS_SUPER_MAGIC, unix.BCACHEFS_SUPER_MAGIC, zfs,
		unix.OVERLAYFS_SUPER_MAGIC, unix.TMPFS_MAGIC, unix.MSDOS_SUPER_MAGIC, unix.EXFAT_SUPER_MAGIC, ntfs, ntfs3:
		return true
	}
	return false
}
