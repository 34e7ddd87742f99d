package keyring

import (
	"log/slog"
	"maps"
	"net/netip"
	"sync"

	"hearth/internal/data/appstate"
	"hearth/relay/access"
	"hearth/relay/datafolder"
)

// Addresses holds the address from which each key was last used. They are in a file, because
// they describe this network today and do not belong in a backup. It is safe for concurrent use.
type Addresses struct {
	dir string

	mu      sync.Mutex
	byKey   map[string]netip.Addr // by ID
	unsaved bool
}

// LoadAddresses returns the addresses of the data folder dir. A damaged file counts as empty. The logger may be nil.
func LoadAddresses(dir string, logger *slog.Logger) *Addresses {
	a := &Addresses{dir: dir, byKey: make(map[string]netip.Addr)}
	maps.Copy(a.byKey, appstate.ReadOptional[map[string]netip.Addr](dir, datafolder.AddressesFile, logger))
	return a
}

// Note records the address of a client with a valid key. It does no I/O.
func (a *Addresses) Note(c access.Client) {
	if c.Key == "" {
		return
	}

	a.mu.Lock()
	defer a.mu.Unlock()
	if a.byKey[c.Key] != c.Remote {
		a.byKey[c.Key] = c.Remote
		a.unsaved = true
	}
}

// Of returns the address of the key with an ID, or "" if it is unknown, as it is behind a forwarder.
func (a *Addresses) Of(id string) string {
	a.mu.Lock()
	defer a.mu.Unlock()
	addr := a.byKey[id]
	if !addr.IsValid() || addr.IsUnspecified() {
		return ""
	}
	return addr.String()
}

// Save writes the addresses if they have changed, and logs a failure.
func (a *Addresses) Save(logger *slog.Logger) {
	a.mu.Lock()
	byKey := maps.Clone(a.byKey)
	unsaved := a.unsaved
	a.unsaved = false
	a.mu.Unlock()
	if !unsaved {
		return
	}

	if err := appstate.WriteJSON(a.dir, datafolder.AddressesFile, byKey); err != nil {
		logger.Warn("cannot save the addresses of the devices", "error", err)
		a.mu.Lock()
		a.unsaved = true
		a.mu.Unlock()
	}
}
