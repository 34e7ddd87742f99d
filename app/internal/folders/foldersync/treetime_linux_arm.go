package foldersync

import (
	"os"
	"path"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// On 32-bit Linux, package os cuts the seconds of a file's time to 32 bits, so 2040 becomes 1903.
// A cut time still shows that a file has changed. A time that is synced or shown needs all bits.

// widenModified returns the whole modification time of a file for which stat has reported modified,
// both in Unix nanoseconds. It returns modified if the file has changed since, or before Linux 4.11.
func widenModified(root *os.Root, disk string, modified int64) int64 {
	dir, err := root.OpenFile(path.Dir(disk), unix.O_DIRECTORY, 0)
	if err != nil {
		return modified
	}
	defer dir.Close()

	var stat unix.Statx_t
	err = unix.Statx(int(dir.Fd()), path.Base(disk), unix.AT_SYMLINK_NOFOLLOW, unix.STATX_MTIME, &stat)
	if err != nil {
		return modified
	}

	nanoseconds := int64(stat.Mtime.Nsec)
	if time.Unix(cutSeconds(stat.Mtime.Sec), nanoseconds).UnixNano() != modified {
		return modified
	}
	return clampedNanos(time.Unix(stat.Mtime.Sec, nanoseconds))
}

// chtimes is like [os.Root.Chtimes]. A modification time after January 2038 needs Linux 5.1.
func chtimes(root *os.Root, disk string, accessed, modified time.Time) error {
	if cutSeconds(modified.Unix()) == modified.Unix() {
		return root.Chtimes(disk, accessed, modified)
	}

	name, err := unix.BytePtrFromString(path.Base(disk))
	if err != nil {
		return err
	}
	dir, err := root.OpenFile(path.Dir(disk), unix.O_DIRECTORY, 0)
	if err != nil {
		return err
	}
	defer dir.Close()

	times := [2]struct{ seconds, nanoseconds int64 }{
		{accessed.Unix(), int64(accessed.Nanosecond())},
		{modified.Unix(), int64(modified.Nanosecond())},
	}
	_, _, errno := unix.Syscall6(unix.SYS_UTIMENSAT_TIME64,
		dir.Fd(), uintptr(unsafe.Pointer(name)), uintptr(unsafe.Pointer(&times)), unix.AT_SYMLINK_NOFOLLOW, 0, 0)
	if errno != 0 {
		return errno
	}
	return nil
}

func cutSeconds(seconds int64) int64 { return int64(int32(seconds)) }
