package relay

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/gofrs/flock"

	"hearth/relay/durable"
)

// Names of the files in a data folder.
const (
	databaseFile = "hearth.db"
	lockFile     = "hearth.lock"
	identityFile = "identity.pem"

	// SettingsFile belongs to the program. The relay only backs it up and restores it.
	settingsFile = "settings.json"
)

const (
	// lockTimeout is how long a starting relay waits for read-only commands to finish.
	lockTimeout = 2 * time.Second

	// sharedLockTimeout is how long a read-only command waits for a stopping relay. It is
	// slightly longer than a shutdown can take.
	stopTime = 6 * time.Second

	lockRetryDelay = 20 * time.Millisecond
)

// Lock creates dir if needed and locks it exclusively, because a relay assumes that it is
// the only writer. The lock is released when the process exits. Lock returns ErrInUse if
// the folder stays locked.
func openFolder(ctx context.Context, dir string) (*flock.Flock, error) {
	if err := durable.MakeFolder(dir); err != nil {
		return nil, &FolderError{Dir: dir, Err: err}
	}
	info, err := os.Stat(dir)
	if err != nil {
		return nil, &FolderError{Dir: dir, Err: err}
	}
	if !info.IsDir() {
		return nil, &FolderError{Dir: dir, Err: errors.New("not a folder")}
	}
	lock := flock.New(filepath.Join(dir, lockFile), flock.SetPermissions(0o600))
	ctx, cancel := context.WithTimeoutCause(ctx, lockTimeout, &InUseError{Dir: dir})
	defer cancel()
	if _, err := lock.TryLockContext(ctx, lockRetryDelay); err != nil {
		return nil, lockError(ctx, dir, err)
	}
	return lock, nil
}

// lockError returns the context's cause if it is done, and err otherwise.
func lockError(ctx context.Context, dir string, err error) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return &FolderError{Dir: dir, Err: err}
}

// LockShared keeps relays from starting on dir. It succeeds without locking if the lock
// file is missing, as in a copied folder. It returns ErrInUse if a relay is running.
func watchFolder(ctx context.Context, dir string) (*flock.Flock, error) {
	lock := flock.New(filepath.Join(dir, lockFile), flock.SetFlag(os.O_RDONLY))
	ctx, cancel := context.WithTimeoutCause(ctx, stopTime, &InUseError{Dir: dir})
	defer cancel()
	_, err := lock.TryRLockContext(ctx, lockRetryDelay)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, lockError(ctx, dir, err)
	}
	return lock, nil
}

// FindDatabase returns the path of the database in dir. The error wraps fs.ErrNotExist if
// there is none.
func database(dir string) (string, error) {
	path := filepath.Join(dir, databaseFile)
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return "", fmt.Errorf("no relay data in %s: %w", dir, fs.ErrNotExist)
	}
	return path, nil
}
