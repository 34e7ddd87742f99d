package relay

import (
	"context"
	"errors"
	"path/filepath"

	"hearth/relay/access"
	"hearth/relay/console"
	"hearth/relay/internal/datadir"
	"hearth/relay/internal/keyring"
	"hearth/relay/internal/transfer"
	"hearth/relay/reflex"
	"hearth/relay/store/sqlite"
)

// Devices returns the owner's interface to access keys.
func (r *Relay) Devices() console.Devices { return r.keys }

// SetShared sets whether network clients are admitted with a key over TLS.
func (r *Relay) SetShared(shared bool) {
	if r.shared.Swap(shared) != shared {
		r.sharing.CancelIfDisabled()
		r.hub.Nudge()
	}
}

// SetOpen sets whether network clients are admitted without a key. Setting it to false
// also ends their open requests.
func (r *Relay) SetOpen(open bool) {
	r.openMu.Lock()
	defer r.openMu.Unlock()
	switch {
	case open == r.open.Load():
		return
	case open:
		r.openGrant.Store(access.NewGrant(access.Permissions{Space: access.DefaultSpace, Write: true}))
	default:
		r.openGrant.Load().End(&access.ForbiddenError{Reason: "this relay no longer accepts network clients without a key"})
	}
	r.open.Store(open)
	r.sharing.CancelIfDisabled()
	r.observer.ClearExposure()
	r.hub.Nudge()
}

func (r *Relay) onKeyChange(change keyring.Change, key console.Key) {
	r.options.Logger.Info("access key", "change", change, "id", key.ID, "name", key.Name, "space", key.Space, "access", key.Access)
	switch change {
	case keyring.Added:
		r.systemEvents.ReportKey(key.Space, reflex.DevicePaired{Key: key.ID, Name: key.Name})
	case keyring.Revoked:
		r.systemEvents.ReportKey(key.Space, reflex.KeyRevoked{Key: key.ID, Name: key.Name})
	}
	r.hub.Nudge()
}

// EditKeys calls edit with the keys of the stopped relay in dir, which it creates if
// needed. Unlike [Open], whose errors it shares, it runs no automations and publishes no
// system events.
func EditKeys(ctx context.Context, dir string, edit func(console.Devices) error) error {
	return editStore(ctx, dir, func(s *sqlite.Store) error {
		keys, err := keyring.Open(ctx, s, func(keyring.Change, console.Key) {})
		if err != nil {
			return err
		}
		return edit(keys)
	})
}

// editStore calls edit with the store of the stopped relay in dir.
func editStore(ctx context.Context, dir string, edit func(*sqlite.Store) error) (err error) {
	lock, err := datadir.Lock(ctx, dir)
	if err != nil {
		return lockError(ctx, dir, err)
	}
	defer func() { err = errors.Join(err, lock.Close()) }()
	if _, err := transfer.FinishRestore(dir); err != nil {
		return err
	}
	s, err := sqlite.Open(ctx, filepath.Join(dir, datadir.DatabaseFile), sqlite.Options{})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	return edit(s)
}

// Keys lists the access keys, like [console.Devices].
func (r *ReadOnlyRelay) Keys(ctx context.Context) ([]console.Key, error) {
	stored, err := r.reader.AccessKeys(ctx)
	list := make([]console.Key, len(stored))
	for i, key := range stored {
		list[i] = keyring.Describe(key)
	}
	return list, err
}
