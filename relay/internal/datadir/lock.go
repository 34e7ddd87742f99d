package datadir

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/gofrs/flock"

	"hearth/relay/durable"
)

// ErrInUse reports that another process holds the lock.
var ErrInUse = errors.New("data folder is in use")

const (
	// lockTimeout is how long a starting relay waits for read-only commands to finish.
	lockTimeout = 2 * time.Second

	// sharedLockTimeout is how long a read-only command waits for a stopping relay. It is
	// slightly longer than a shutdown can take.
	sharedLockTimeout = 6 * time.Second

	lockRetryDelay = 20 * time.Millisecond
)

// Lock creates dir if needed and locks it exclusively, because a relay assumes that it is
// the only writer. The lock is released when the process exits. Lock returns ErrInUse if
// the folder stays locked.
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
	path, err := durable.Resolve(filepath.Join(dir, lockFile))
	if err != nil {
		return nil, err
	}
	lock := flock.New(path, flock.SetPermissions(0o600))
	ctx, cancel := context.WithTimeoutCause(ctx, lockTimeout, ErrInUse)
	defer cancel()
	if _, err := lock.TryLockContext(ctx, lockRetryDelay); err != nil {
		return nil, lockError(ctx, err)
	}
	return lock, nil
}

// lockError returns the context's cause if it is done, and err otherwise.
func lockError(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}

// LockShared keeps relays from starting on dir. It succeeds without locking if the lock
// file is missing, as in a copied folder. It returns ErrInUse if a relay is running.
func LockShared(ctx context.Context, dir string) (*flock.Flock, error) {
	lock := flock.New(filepath.Join(dir, lockFile), flock.SetFlag(os.O_RDONLY))
	ctx, cancel := context.WithTimeoutCause(ctx, sharedLockTimeout, ErrInUse)
	defer cancel()
	_, err := lock.TryRLockContext(ctx, lockRetryDelay)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, lockError(ctx, err)
	}
	return lock, nil
}
