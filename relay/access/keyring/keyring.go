// Package keyring manages a relay's access keys. It keeps them in memory, so that
// authentication never reads the database.
package keyring

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"hearth/internal/base/escape"
	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/datafolder"
	"hearth/relay/store"
)

// saveInterval is how often usage is saved, and so how much of it a crash can lose. Times that
// only idle polls have changed wait for [datafolder.IdleSaveInterval].
const saveInterval = 5 * time.Minute

// Store persists keys.
type Store interface {
	AccessKeys(ctx context.Context) ([]store.AccessKey, error)
	PutAccessKeys(ctx context.Context, keys ...store.AccessKey) error
}

// Change is what happened to a key.
type Change string

// Changes.
const (
	Added    Change = "added"
	Renamed  Change = "renamed"
	Revoked  Change = "revoked"
	Promoted Change = "promoted"
	Demoted  Change = "demoted"

	AlertChanged Change = "sync alert"
)

// Withdraws reports whether the change takes rights away.
func (c Change) Withdraws() bool { return c == Revoked || c == Demoted }

// Keyring implements [admin.Devices]. It is safe for concurrent use.
type Keyring struct {
	store     Store
	addresses *Addresses
	versions  sync.Map // by key ID; see NoteVersion
	changed   func(Change, admin.Key)
	grants    sync.Map // access.Digest to *access.Grant; lookups must not wait for mu

	mu      sync.Mutex // held during writes to the store
	entries []*entry   // oldest first
}

type entry struct {
	key          store.AccessKey
	id           string
	grant        *access.Grant
	adminGrant   *access.Grant // of the administrator key; nil if there is none
	startTraffic uint64        // traffic before the grant was created
	unsaved      bool          // key differs from the store and must be saved soon
	polled       bool          // key has later times of use than the store
}

// Open loads the keys in s. The keyring calls changed after each change, with its lock
// held.
func Open(ctx context.Context, s Store, addresses *Addresses, changed func(Change, admin.Key)) (*Keyring, error) {
	keys, err := s.AccessKeys(ctx)
	if err != nil {
		return nil, err
	}
	k := &Keyring{store: s, addresses: addresses, changed: changed}
	for _, key := range keys {
		k.insert(key)
	}
	return k, nil
}

func (k *Keyring) insert(key store.AccessKey) {
	grant := access.NewGrant(access.Permissions{Space: key.Space, Write: key.Write, Expires: key.Expires, Rate: key.Rate})
	if !key.Revoked.IsZero() {
		grant.End(access.ErrRevoked)
	}
	digest := access.Digest(key.Digest)
	e := &entry{key: key, id: digest.ID(), grant: grant, startTraffic: key.Traffic}
	k.entries = append(k.entries, e)
	k.grants.Store(digest, grant)
	k.grantAdmin(e)
}

// Lookup returns the grant of a key, or nil if the key is unknown.
func (k *Keyring) Lookup(digest access.Digest) *access.Grant {
	value, _ := k.grants.Load(digest)
	grant, _ := value.(*access.Grant)
	return grant
}

// Describe converts a stored key for display.
func Describe(key store.AccessKey) admin.Key {
	level := admin.AccessRead
	if key.Write {
		level = admin.AccessWrite
	}
	return admin.Key{
		ID: access.Digest(key.Digest).ID(), Name: key.Name, Space: key.Space, Access: level, Rate: key.Rate,
		Created: key.Created, Expires: key.Expires, Revoked: key.Revoked, LastSeen: key.LastSeen, Traffic: key.Traffic,
		Linked: len(key.AdminDigest) > 0, Admin: key.Admin, Synced: key.Sync.Last, SyncAlert: syncAlert(key.Sync),
	}
}

// Keys implements [admin.Devices].
func (k *Keyring) Keys(context.Context) ([]admin.Key, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	list := make([]admin.Key, len(k.entries))
	for i, e := range k.entries {
		waiting := e.updateUsage()
		list[i] = Describe(e.key)
		list[i].Waiting = waiting
		list[i].Address = k.addresses.Of(e.id)
		list[i].Version = k.versionOf(e.id)
	}
	return list, nil
}

// Records returns all keys as they will be stored. It includes a revocation that is not saved yet.
func (k *Keyring) Records(context.Context) ([]store.AccessKey, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	keys := make([]store.AccessKey, len(k.entries))
	for i, e := range k.entries {
		keys[i] = e.key
	}
	return keys, nil
}

// updateUsage copies the grant's usage to the key and returns its open connections.
func (e *entry) updateUsage() int {
	seen, traffic, waiting := e.grant.Usage()
	traffic += e.startTraffic
	if !seen.IsZero() && (!seen.Equal(e.key.LastSeen) || traffic != e.key.Traffic) {
		e.unsaved = e.unsaved || traffic != e.key.Traffic || e.key.LastSeen.IsZero()
		e.polled = true
		e.key.LastSeen = seen
		e.key.Traffic = traffic
	}
	return waiting
}

// AddKey implements [admin.Devices].
func (k *Keyring) AddKey(ctx context.Context, r admin.KeyRequest) (admin.NewKey, error) {
	added, err := k.add(ctx, Device{KeyRequest: r}, false)
	return added.NewKey, err
}

// Pair is like AddKey, but appends a number to a name that is in use. If the device's
// previous key is still active, the new key replaces it and takes its name.
func (k *Keyring) Pair(ctx context.Context, d Device) (Paired, error) {
	return k.add(ctx, d, true)
}

func (k *Keyring) add(ctx context.Context, d Device, makeUnique bool) (Paired, error) {
	if err := Check(d.KeyRequest); err != nil {
		return Paired{}, err
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if len(k.entries) >= maxKeys {
		return Paired{}, invalid("a relay holds at most %d keys, including revoked ones", maxKeys)
	}

	name := strings.TrimSpace(d.Name)
	previous := k.findReplaced(d.Previous)
	if previous != nil {
		name = previous.key.Name
	}
	for base, n := name, 2; makeUnique && k.checkUnused(name, previous) != nil; n++ {
		name = numbered(base, n)
	}
	if err := k.checkUnused(name, previous); err != nil {
		return Paired{}, err
	}

	secret, digest := access.NewKey()
	for k.find(digest.ID()) != nil {
		secret, digest = access.NewKey()
	}
	key := store.AccessKey{
		Digest: digest[:], Name: name, Space: cmp.Or(d.Space, access.DefaultSpace), Write: d.Access != admin.AccessRead,
		Rate: d.Rate, Created: storedTime(time.Now()), Expires: storedTime(d.Expires),
	}
	if previous != nil {
		key.Sync = RestartCount(previous.key.Sync)
	}
	var adminSecret string
	if d.Link {
		var adminDigest access.Digest
		adminSecret, adminDigest = access.NewKey()
		key.AdminDigest = adminDigest[:]
		key.Admin = d.Admin
	}

	changes := []store.AccessKey{key}
	if previous != nil {
		replaced := previous.key
		replaced.Revoked = key.Created
		changes = append(changes, replaced)
	}
	if err := k.store.PutAccessKeys(ctx, changes...); err != nil {
		return Paired{}, err
	}

	if previous != nil {
		k.revoke(previous, key.Created)
	}
	k.insert(key)
	k.changed(Added, Describe(key))
	return Paired{Key: Describe(key), Secret: secret, AdminSecret: adminSecret}, nil
}

// findReplaced returns the active device that a pairing with secret replaces, or nil. A link
// must show its administrator key, because apps hold the access key.
func (k *Keyring) findReplaced(secret string) *entry {
	digest, ok := access.DigestOf(secret)
	for _, e := range k.entries {
		proof := e.key.Digest
		if e.adminGrant != nil {
			proof = e.key.AdminDigest
		}
		if ok && access.Digest(proof) == digest && e.grant.Err() == nil {
			return e
		}
	}
	return nil
}

// storedTime returns t as the store will return it.
func storedTime(t time.Time) time.Time { return t.UTC().Truncate(time.Microsecond) }

// checkUnused returns an error if an active key other than self has the name.
func (k *Keyring) checkUnused(name string, self *entry) error {
	for _, e := range k.entries {
		if e != self && strings.EqualFold(e.key.Name, name) && e.grant.Err() == nil {
			return invalid("the name %s is used by key %s: choose another name, or revoke that key", escape.Quote(e.key.Name), e.id)
		}
	}
	return nil
}

func (k *Keyring) find(id string) *entry {
	if i := slices.IndexFunc(k.entries, func(e *entry) bool { return e.id == id }); i >= 0 {
		return k.entries[i]
	}
	return nil
}

var errNotFound = fmt.Errorf("key %w", admin.ErrNotFound)

// RenameKey implements [admin.Devices].
func (k *Keyring) RenameKey(ctx context.Context, id, name string) error {
	return k.edit(ctx, id, Renamed, func(e *entry, key *store.AccessKey) error {
		key.Name = strings.TrimSpace(name)
		return cmp.Or(checkName(key.Name), k.checkUnused(key.Name, e))
	})
}

// edit lets f change a copy of an entry's key. The change applies only once it is stored.
func (k *Keyring) edit(ctx context.Context, id string, change Change, f func(*entry, *store.AccessKey) error) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	e := k.find(id)
	if e == nil {
		return errNotFound
	}

	key := e.key
	if err := f(e, &key); err != nil {
		return err
	}
	if err := k.store.PutAccessKeys(ctx, key); err != nil {
		return err
	}
	e.key = key
	k.changed(change, Describe(key))
	return nil
}

// RevokeKey implements [admin.Devices]. It blocks the key before it writes to the store,
// so a device cannot keep its access by filling the disk.
func (k *Keyring) RevokeKey(ctx context.Context, id string) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	e := k.find(id)
	if e == nil {
		return errNotFound
	}
	if e.key.Revoked.IsZero() {
		k.revoke(e, storedTime(time.Now()))
	}
	if err := k.save(ctx); err != nil {
		return fmt.Errorf("the revocation is not saved, so the key may work again after the relay's next start: %w", err)
	}
	return nil
}

// revoke ends both keys of a device. The caller must hold k.mu.
func (k *Keyring) revoke(e *entry, now time.Time) {
	e.grant.End(access.ErrRevoked)
	if e.adminGrant != nil {
		e.adminGrant.End(access.ErrRevoked)
	}
	e.key.Revoked = now
	e.unsaved = true
	k.changed(Revoked, Describe(e.key))
}

// save writes the unsaved keys, even if ctx is cancelled. The caller must hold k.mu.
func (k *Keyring) save(ctx context.Context) error {
	var keys []store.AccessKey
	for _, e := range k.entries {
		e.updateUsage()
		if e.unsaved || e.polled {
			keys = append(keys, e.key)
		}
	}
	if len(keys) == 0 {
		return nil
	}
	if err := k.store.PutAccessKeys(context.WithoutCancel(ctx), keys...); err != nil {
		return err
	}
	for _, e := range k.entries {
		e.unsaved = false
		e.polled = false
	}
	return nil
}

// isIdle reports whether polls are the only unsaved changes.
func (k *Keyring) isIdle() bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, e := range k.entries {
		e.updateUsage()
		if e.unsaved {
			return false
		}
	}
	return true
}

// Run saves usage and unsaved revocations periodically, and once more when ctx ends. The caller
// then saves the addresses.
func (k *Keyring) Run(ctx context.Context, logger *slog.Logger) {
	busy := time.Tick(saveInterval)
	idle := time.Tick(datafolder.IdleSaveInterval)
	for running := true; running; {
		select {
		case <-busy:
			if k.isIdle() {
				continue
			}
		case <-idle:
		case <-ctx.Done():
			running = false
		}
		k.mu.Lock()
		err := k.save(ctx)
		k.mu.Unlock()
		if err != nil {
			logger.WarnContext(ctx, "saving access keys failed", "error", err)
		}
		if running {
			k.addresses.Save(logger)
		}
	}
}
