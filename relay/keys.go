package relay

import (
	"context"

	"hearth/relay/access"
	"hearth/relay/access/keyring"
	"hearth/relay/admin"
	"hearth/relay/automation"
)

// SetShared sets whether network clients are admitted with a key over TLS.
func (r *Relay) SetShared(shared bool) {
	if r.shared.Swap(shared) != shared {
		r.sharing.CancelIfDisabled()
		r.hub.Nudge()
	}
}

// SetRequireKeys changes [Options.RequireKeys] for later requests.
func (r *Relay) SetRequireKeys(require bool) {
	if r.requireKeys.Swap(require) != require {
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

func (r *Relay) onKeyChange(change keyring.Change, key admin.Key) {
	r.options.Logger.Info("access key", "change", change, "id", key.ID, "name", key.Name, "space", key.Space, "access", key.Access, "admin", key.Admin)
	switch change {
	case keyring.Added:
		r.systemEvents.ReportKey(key.Space, automation.DevicePaired{Key: key.ID, Name: key.Name})
	case keyring.Revoked:
		r.systemEvents.ReportKey(key.Space, automation.KeyRevoked{Key: key.ID, Name: key.Name})
	}

	if change.Withdraws() {
		r.backUpWithdrawal()
	}
	r.hub.Nudge()
}

func (r *Relay) onSilentDevice(key admin.Key) {
	r.options.Logger.Warn("device has stopped syncing", "id", key.ID, "name", key.Name)
	r.systemEvents.ReportKey(key.Space, automation.DeviceSilent{Key: key.ID, Name: key.Name})
}

// Keys lists the access keys, like [admin.Devices].
func (r *ReadOnlyRelay) Keys(ctx context.Context) ([]admin.Key, error) {
	stored, err := r.reader.AccessKeys(ctx)
	addresses := keyring.LoadAddresses(r.dir, nil)
	list := make([]admin.Key, len(stored))
	for i, key := range stored {
		list[i] = keyring.Describe(key)
		list[i].Address = addresses.Of(list[i].ID)
	}
	return list, err
}
