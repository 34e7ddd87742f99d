//go:build unix

package foldersync

import "golang.org/x/sys/unix"

// isLocked reports whether another process holds a lock on a file, as SQLite does on an open
// database in WAL mode. It takes no lock itself.
func (t *tree) isLocked(disk string) bool {
	file, err := t.root.Open(disk)
	if err != nil {
		return false
	}
	defer file.Close()

	lock := unix.Flock_t{Type: unix.F_WRLCK}
	err = unix.FcntlFlock(file.Fd(), unix.F_GETLK, &lock)
	return err == nil && lock.Type != unix.F_UNLCK
}
