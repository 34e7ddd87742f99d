package keyring

import (
	"context"
	"fmt"

	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
	"hearth/relay/access"
	"hearth/relay/admin"
)

// Device describes a device that redeems a pairing code.
type Device struct {
	admin.KeyRequest
	Link     bool   // the device is a link, so it gets an administrator key
	Admin    bool   // requires Link
	Previous string // from an earlier pairing: the administrator key, or else the access key
}

// Paired holds the keys of a device that has just paired.
type Paired struct {
	admin.NewKey
	AdminSecret string // the administrator key; empty unless the device is a link
}

// grantAdmin gives the administrator key of e a new grant, which has already ended unless the
// device is an administrator.
func (k *Keyring) grantAdmin(e *entry) {
	if len(e.key.AdminDigest) == 0 {
		return
	}

	e.adminGrant = access.NewGrant(access.Permissions{
		Space: e.key.Space, Write: true, Expires: e.key.Expires, Rate: e.key.Rate, AdminOf: e.id,
	})
	switch {
	case !e.key.Revoked.IsZero():
		e.adminGrant.End(access.ErrRevoked)
	case !e.key.Admin:
		e.endAdmin()
	}
	k.grants.Store(access.Digest(e.key.AdminDigest), e.adminGrant)
}

func (e *entry) endAdmin() {
	e.adminGrant.End(cause.With(cause.NotAdmin, &access.ForbiddenError{
		Reason: `this computer is not an administrator: on the relay, turn that on in Devices or run "hearth keys admin ` + e.id + `"`,
	}))
}

// SetAdmin implements [admin.Editor]. Like RevokeKey, it takes rights away before it writes
// to the store.
func (k *Keyring) SetAdmin(ctx context.Context, id string, admin bool) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	e := k.find(id)
	if e == nil {
		return errNotFound
	}
	if admin {
		return k.promote(ctx, e)
	}

	if e.key.Admin {
		e.key.Admin = false
		e.unsaved = true
		e.endAdmin()
		k.changed(Demoted, Describe(e.key))
	}
	if err := k.save(ctx); err != nil {
		return fmt.Errorf("the change is not saved, so the device may be an administrator again after the relay's next start: %w", err)
	}
	return nil
}

func (k *Keyring) promote(ctx context.Context, e *entry) error {
	const advice = `pair it again with a code from "hearth pair --admin"`
	switch {
	case e.grant.Err() != nil:
		return cause.WithHint(invalid("the key of %s is revoked or expired", escape.Quote(e.key.Name)), advice)
	case e.adminGrant == nil:
		return cause.WithHint(invalid("%s is an app, or was paired by an older version", escape.Quote(e.key.Name)), "update Hearth on that computer, and "+advice)
	case !e.key.Write:
		return cause.WithHint(invalid("%s is read-only, but an administrator can change everything", escape.Quote(e.key.Name)), advice)
	case e.key.Admin:
		return nil
	}

	key := e.key
	key.Admin = true
	if err := k.store.PutAccessKeys(context.WithoutCancel(ctx), key); err != nil {
		return err
	}
	e.key = key
	k.grantAdmin(e)
	k.changed(Promoted, Describe(key))
	return nil
}
