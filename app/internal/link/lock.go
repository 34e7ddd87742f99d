package link

import (
	"context"
	"errors"
	"path/filepath"
	"time"

	"github.com/gofrs/flock"

	"hearth/app/internal/remote"
	"hearth/relay"
	"hearth/relay/durable"
)

const (
	// lockName is the relay's lock file. A link and a relay exclude each other, because
	// both write the run file.
	lockName = "hearth.lock"

	// lockTimeout is how long to wait for read-only commands to finish.
	lockTimeout = time.Second
)

// lockFolder creates the data folder if needed and locks it.
func lockFolder(ctx context.Context, folder string) (*flock.Flock, error) {
	if err := durable.MakeDataFolder(folder); err != nil {
		return nil, &relay.FolderError{Dir: folder, Err: err}
	}
	ctx, cancel := context.WithTimeout(ctx, lockTimeout)
	defer cancel()
	lock := flock.New(filepath.Join(folder, lockName), flock.SetPermissions(0o600))
	_, err := lock.TryLockContext(ctx, lockTimeout/20)
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return nil, remote.AlreadyRunning(folder, &relay.InUseError{Dir: folder})
	case err != nil:
		return nil, &relay.FolderError{Dir: folder, Err: err}
	}
	return lock, nil
}
