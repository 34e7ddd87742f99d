package foldersync

import (
	"os"
	"path/filepath"

	"github.com/gofrs/flock"
)

// changesLock is a file in the state directory. File systems have no conditional rename, so a sync
// and [Served] hold its lock between the check of a file and the change, also in different processes.
const changesLock = "changes.lock"

// lockChanges waits for the lock. flag is [os.O_CREATE] or 0.
func lockChanges(state string, flag int) (unlock func(), err error) {
	lock := flock.New(filepath.Join(state, changesLock), flock.SetFlag(os.O_RDWR|flag))
	if err := lock.Lock(); err != nil {
		return nil, err
	}
	return func() { _ = lock.Unlock() }, nil // closing the file releases it in any case
}

// lock waits until no phone is changing the folder. The file exists once one has done so.
func (t *tree) lock() (unlock func()) {
	if t.state != "" {
		if unlock, err := lockChanges(t.state, 0); err == nil {
			return unlock
		}
	}
	return func() {}
}
