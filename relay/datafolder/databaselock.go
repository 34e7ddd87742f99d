package datafolder

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/gofrs/flock"

	"hearth/internal/base/durable"
)

// sharedLockTimeout is how long a read-only command waits for a stopping relay. It is
// slightly longer than a shutdown can take.
const sharedLockTimeout = 6 * time.Second

// DatabaseInUseError reports that a process on another data folder has locked the linked database.
type DatabaseInUseError struct{ Link, Target string }

func (e *DatabaseInUseError) Error() string {
	return fmt.Sprintf("%s is a symbolic link to %s, which another Hearth is using: stop that Hearth, "+
		"or replace the symbolic link with a copy of the database", e.Link, e.Target)
}

// Locks holds the lock of a data folder, and the lock of its database if that is a symbolic link.
type Locks struct{ folder, database *flock.Flock }

// Close releases the locks.
func (l *Locks) Close() (err error) {
	if l.database != nil { // first, because the next process waits longer for the folder
		err = l.database.Close()
	}
	return errors.Join(err, l.folder.Close())
}

// LockDatabase creates dir if needed, and locks it and its database exclusively, because a relay assumes
// that it is the only writer. It returns [ErrInUse] or a [*DatabaseInUseError] if either
// stays locked.
func LockDatabase(ctx context.Context, dir string) (*Locks, error) {
	folder, err := Lock(ctx, dir)
	if err != nil {
		return nil, err
	}
	return addDatabaseLock(ctx, dir, folder, false)
}

// LockDatabaseShared keeps relays from starting on dir or its database. It succeeds without locking if a
// lock file is missing, as in a copied folder. It returns the errors of [LockDatabase] if a relay is running.
func LockDatabaseShared(ctx context.Context, dir string) (*Locks, error) {
	folder := flock.New(filepath.Join(dir, LockFile), flock.SetFlag(os.O_RDONLY))
	err := Acquire(ctx, sharedLockTimeout, folder.TryRLockContext)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	return addDatabaseLock(ctx, dir, folder, true)
}

// addDatabaseLock adds the lock of a linked database to the lock of its folder, which it releases on
// error. It locks a file beside the link's target, because a restore replaces the target itself.
func addDatabaseLock(ctx context.Context, dir string, folder *flock.Flock, shared bool) (*Locks, error) {
	link := filepath.Join(dir, DatabaseFile)
	target := followLinks(link)
	path := databaseLockPath(target)
	if target == link || SameFile(path, folder.Path()) {
		return &Locks{folder: folder}, nil
	}

	// A missing target is on a disk that is not mounted, or in the midst of a restore.
	flag := os.O_RDONLY
	if _, err := os.Stat(target); err == nil && !shared {
		flag |= os.O_CREATE
	}
	database := flock.New(path, flock.SetFlag(flag), flock.SetPermissions(0o600))
	try := database.TryLockContext
	if shared {
		try = database.TryRLockContext
	}

	err := Acquire(ctx, LockTimeout, try)
	if errors.Is(err, ErrInUse) {
		err = &DatabaseInUseError{Link: link, Target: target}
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, errors.Join(err, folder.Close())
	}
	return &Locks{folder: folder, database: database}, nil
}

// databaseLockPath returns the lock file of a database. A link may lead to the database of another
// data folder, so the usual name gets the lock of that folder.
func databaseLockPath(database string) string {
	if filepath.Base(database) == DatabaseFile {
		return filepath.Join(filepath.Dir(database), LockFile)
	}
	return database + ".lock"
}

// followLinks returns the end of the chain of symbolic links that starts at path. The end need not exist.
func followLinks(path string) string {
	const maxLinks = 40 // as in Linux; opening the file reports a loop
	for range maxLinks {
		next, err := os.Readlink(path)
		if err != nil {
			break
		}
		if !filepath.IsAbs(next) {
			parent, _ := durable.EvalSymlinks(filepath.Dir(path)) // Readlink has just passed through it
			next = filepath.Join(parent, next)
		}
		path = next
	}
	return path
}
