package admin

import (
	"context"
	"time"
)

// Devices manages access keys. Each device has its own key, and the key's name is the
// device's name. Errors are user-facing. [Relay.Changes] also signals changes to keys.
type Devices interface {
	// Keys lists all keys, oldest first. It includes revoked and expired keys, because
	// entries and refusals refer to them.
	Keys(ctx context.Context) ([]Key, error)

	// AddKey creates a key. The relay stores only its digest, so the secret cannot be
	// shown again.
	AddKey(ctx context.Context, request KeyRequest) (NewKey, error)

	// RenameKey renames the key with the given ID, or returns ErrNotFound.
	RenameKey(ctx context.Context, id, name string) error

	// RevokeKey revokes the key with the given ID permanently and ends its open requests,
	// or returns ErrNotFound. Revoking a key again has no effect.
	RevokeKey(ctx context.Context, id string) error
}

// Access is what a key permits in its space.
type Access string

// Access levels.
const (
	AccessRead  Access = "read"
	AccessWrite Access = "write" // includes reading
)

// KeyRequest describes a key to create.
type KeyRequest struct {
	// Name has 1 to 64 printable characters and is unique among the active keys.
	Name    string    `json:"name"`
	Space   string    `json:"space,omitempty"`  // default: "default"
	Access  Access    `json:"access,omitempty"` // default: AccessWrite
	Expires time.Time `json:"expires,omitzero"` // default: never
	Rate    uint32    `json:"rate,omitempty"`   // requests per minute; default: unlimited
}

// Key describes an access key, without its secret.
type Key struct {
	ID      string    `json:"id"` // as in [Entry.Writer] and [Refusal.Key]
	Name    string    `json:"name"`
	Space   string    `json:"space"`
	Access  Access    `json:"access"`
	Rate    uint32    `json:"rate,omitempty"` // requests per minute; 0 is unlimited
	Created time.Time `json:"created"`
	Expires time.Time `json:"expires,omitzero"`
	Revoked time.Time `json:"revoked,omitzero"`

	Linked bool `json:"linked,omitempty"` // the device holds an administrator key, so it can be an administrator
	Admin  bool `json:"admin,omitempty"`  // that key permits the owner's operations

	LastSeen time.Time `json:"last_seen,omitzero"` // zero if the key was never used
	Address  string    `json:"address,omitempty"`  // from which the key was last used; empty if unknown
	Version  string    `json:"version,omitempty"`  // of a linked computer; empty if unknown
	Waiting  int       `json:"waiting"`            // open long polls, sockets and MCP sessions
	Traffic  uint64    `json:"traffic"`            // bytes written and read since the key was created

	Synced    time.Time `json:"synced,omitzero"`      // the last sync of a folder; zero if unknown
	SyncAlert string    `json:"sync_alert,omitempty"` // a SyncAlert constant; empty if the device never synced
}

// SilentDays is how long a device may sync no folder before it raises an alert.
const SilentDays = 14

// Values of [Key.SyncAlert].
const (
	SyncAlertOn     = "on"
	SyncAlertOff    = "off"
	SyncAlertRaised = "raised" // the device has not synced for SilentDays
)

// Active reports whether the key is neither revoked nor expired at now.
func (k Key) Active(now time.Time) bool {
	return k.Revoked.IsZero() && (k.Expires.IsZero() || now.Before(k.Expires))
}

// NewKey is a key that was just created.
type NewKey struct {
	Key
	Secret string `json:"key"` // the bearer token
}
