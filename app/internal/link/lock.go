package link

import (
	"context"
	"errors"

	"github.com/gofrs/flock"

	"hearth/app/internal/attach"
	"hearth/relay"
	"hearth/relay/datafolder"
)

// lockFolder creates the data folder if needed and locks it. A link and a relay exclude each other,
// because both write the run file.
func lockFolder(ctx context.Context, folder string) (*flock.Flock, error) {
	lock, err := datafolder.Lock(ctx, folder)
	switch {
	case errors.Is(err, datafolder.ErrInUse):
		return nil, attach.AlreadyRunning(folder, &relay.InUseError{Dir: folder})
	case err != nil:
		return nil, &relay.FolderError{Dir: folder, Err: err}
	}
	return lock, nil
}
