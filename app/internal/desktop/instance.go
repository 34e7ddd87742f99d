// Package desktop opens the single window of a data folder and connects it to a relay.
package desktop

import (
	"errors"
	"log/slog"
	"path/filepath"

	"github.com/gofrs/flock"

	"hearth/internal/base/durable"
	"hearth/relay"
)

// lockName allows one window per data folder. The relay's own lock cannot, because a service may hold it.
const lockName = "window.lock"

// request is what a later start asks of the process that has the window lock. A process answers one kind.
type request string

const (
	showRequest request = "show"
	quitRequest request = "quit" // for a process that can no longer show a window
)

// errWindowOpen reports that a data folder already has a window.
var errWindowOpen = errors.New("another Hearth window is open on this data folder")

// instance holds the window lock of a data folder and listens for activation requests
// from later starts.
type instance struct {
	lock      *flock.Flock
	listener  *activationListener // nil if it could not be started
	activated chan struct{}
}

// acquireInstance creates the data folder if needed, takes its window lock and starts
// listening for r. It returns errWindowOpen if the lock is held and a *relay.FolderError if the
// folder is unusable.
func acquireInstance(folder string, r request) (*instance, error) {
	if err := durable.MakeDataFolder(folder); err != nil {
		return nil, &relay.FolderError{Dir: folder, Err: err}
	}
	lock := flock.New(filepath.Join(folder, lockName), flock.SetPermissions(0o600))
	locked, err := lock.TryLock()
	if err != nil {
		return nil, &relay.FolderError{Dir: folder, Err: err}
	}
	if !locked {
		return nil, errors.Join(errWindowOpen, lock.Close())
	}
	inst := &instance{lock: lock, activated: make(chan struct{}, 1)}
	if inst.listener, err = listenForActivation(folder, r, inst.activated); err != nil {
		slog.Warn("a second start will not show this window", "error", err)
	}
	return inst, nil
}

// Activated returns a channel that is signaled after one or more activation requests. It
// returns nil if no request can arrive.
func (inst *instance) Activated() <-chan struct{} {
	if inst.listener == nil {
		return nil
	}
	return inst.activated
}

// Close stops listening and releases the lock.
func (inst *instance) Close() error { return inst.closeAfter(func() error { return nil }) }

// closeAfter is like Close, but keeps the lock until stop has returned. A later start then waits,
// instead of finding the data folder in use.
func (inst *instance) closeAfter(stop func() error) (err error) {
	if inst.listener != nil {
		err = inst.listener.Close()
	}
	err = errors.Join(err, stop())
	return errors.Join(err, inst.lock.Close())
}
