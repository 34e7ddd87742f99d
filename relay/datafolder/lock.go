// Package datafolder locks a data folder, and keeps the small files that describe its state.
// A database has one writer, whichever data folder leads to it. A run file counts only under the lock.
package datafolder

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/gofrs/flock"

	"hearth/internal/base/durable"
	"hearth/internal/data/appstate"
)

// Names of files in a data folder.
const (
	LockFile     = "hearth.lock"
	RunFile      = "run.json"
	LinkFile     = "link.json"
	DatabaseFile = "hearth.db"
	IdentityFile = "identity.pem"
	CAFile       = "ca-key.pem"
)

// ErrInUse reports that another process holds a lock.
var ErrInUse = errors.New("data folder is in use")

const (
	// LockTimeout is how long a starting relay or link waits for read-only commands to finish.
	LockTimeout = 2 * time.Second

	retryDelay = 20 * time.Millisecond
)

// Lock creates dir if needed and locks it exclusively, until Close or the end of the process. It
// returns [ErrInUse] if the folder stays locked.
//
// Lock deletes a run file that a crash or a copy has left, so the run file of a locked folder
// always describes the lock's holder. It does so under a shared lock, which proves that the file is
// stale, and which [IsRunning] does not mistake for a holder.
func Lock(ctx context.Context, dir string) (*flock.Flock, error) {
	if err := durable.MakeDataFolder(dir); err != nil {
		return nil, err
	}
	info, err := os.Stat(dir)
	if err != nil {
		return nil, err
	}
	if !info.IsDir() {
		return nil, errors.New("not a folder")
	}
	path, err := durable.Resolve(filepath.Join(dir, LockFile))
	if err != nil {
		return nil, err
	}

	lock := flock.New(path, flock.SetPermissions(0o600))
	if hasRunFile(dir) {
		if err := Acquire(ctx, LockTimeout, lock.TryRLockContext); err != nil {
			return nil, err
		}
		removeErr := appstate.Remove(filepath.Join(dir, RunFile))
		removeErr = cmp.Or(errors.Unwrap(removeErr), removeErr) // the folder is at fault, not this file
		if err := errors.Join(removeErr, lock.Unlock()); err != nil {
			return nil, err
		}
	}

	if err := Acquire(ctx, LockTimeout, lock.TryLockContext); err != nil {
		return nil, err
	}
	return lock, nil
}

// Acquire calls a lock's TryLockContext or TryRLockContext. It returns [ErrInUse] after the timeout.
func Acquire(ctx context.Context, timeout time.Duration, try func(context.Context, time.Duration) (bool, error)) error {
	ctx, cancel := context.WithTimeoutCause(ctx, timeout, ErrInUse)
	defer cancel()

	_, err := try(ctx, retryDelay)
	if err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}

// IsRunning reports whether dir has a run file, and a process holds its lock. Read the run file
// only afterwards. The lock belongs to the file and not to its path, so a copy or a snapshot is
// never running, and the same folder under another path is.
//
// The probe takes the lock for a moment, but only while there is a run file. [Lock] deletes that
// file first, so probes cannot keep a process from starting.
func IsRunning(dir string) (bool, error) {
	if !hasRunFile(dir) {
		return false, nil
	}

	lock := flock.New(filepath.Join(dir, LockFile), flock.SetFlag(os.O_RDONLY))
	defer lock.Close()

	free, err := lock.TryRLock()
	if errors.Is(err, fs.ErrNotExist) { // a copy has omitted the file, or a user has deleted it
		return SameFile(recordedPath(dir), dir), nil
	}
	return err == nil && !free, err
}

// hasRunFile is true in case of doubt.
func hasRunFile(dir string) bool {
	_, err := os.Lstat(filepath.Join(dir, RunFile))
	return !errors.Is(err, fs.ErrNotExist)
}
