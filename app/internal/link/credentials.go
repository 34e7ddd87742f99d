package link

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"reflect"

	"hearth/internal/base/cause"
	"hearth/internal/base/durable"
	"hearth/internal/connect/pairing"
	"hearth/internal/data/appstate"
	"hearth/relay/datafolder"
)

const fileName = datafolder.LinkFile

// ErrNotLinked reports that a data folder has no credentials.
var ErrNotLinked = cause.New(
	"this computer is not linked to a relay",
	`get a code with "hearth pair" or Add device on the relay's computer, then run "hearth link CODE"`,
)

// Credentials holds the device's key and the relay's identity and addresses.
type Credentials struct {
	pairing.Grant
	Address string `json:"address"`                  // last known HOST:PORT
	Manual  string `json:"manual_address,omitempty"` // the first HOST:PORT that the user entered

	MoreManual []string `json:"more_manual_addresses,omitempty"` // the others
	Reported   []string `json:"reported_addresses,omitempty"`    // from the last [admin.DeviceStatus]
	Admin      bool     `json:"admin,omitempty"`                 // likewise
}

// Load reads the credentials of a data folder. It returns [ErrNotLinked] if there are none.
func Load(folder string) (Credentials, error) {
	var c Credentials
	found, err := appstate.ReadRequired(folder, fileName, &c)
	switch {
	case err == nil && !found:
		return Credentials{}, ErrNotLinked
	case errors.Is(err, fs.ErrPermission):
		return Credentials{}, err
	case err == nil && (c.Key == "" || len(c.RelayID) != 2*sha256.Size):
		err = fmt.Errorf("%s is corrupt: missing key or relay ID", filepath.Join(folder, fileName))
	}
	if err != nil {
		return Credentials{}, cause.WithHint(err, "delete the file and pair again")
	}
	return c, nil
}

// upstream returns the [attach.RunFile.Upstream].
func (c Credentials) upstream() string { return c.RelayID + "/" + c.Space }

func (c Credentials) save(folder string) error {
	if err := appstate.WriteJSON(folder, fileName, c); err != nil {
		return fmt.Errorf("cannot save the link: %w", err)
	}
	return nil
}

// update applies change to the link's credentials, and saves them if they differ. On error they
// stay as they were.
func (l *Link) update(change func(*Credentials)) error {
	l.saveMu.Lock()
	defer l.saveMu.Unlock()
	if l.closed {
		return errors.New("the link has stopped")
	}

	before := *l.saved.Load()
	after := before
	change(&after)
	if reflect.DeepEqual(before, after) {
		return nil
	}
	if err := after.save(l.folder); err != nil {
		return err
	}
	l.saved.Store(&after)
	return nil
}

// Delete deletes the credentials of a data folder. The caller must hold the folder's lock.
func Delete(folder string) error {
	if err := appstate.Remove(filepath.Join(folder, fileName)); err != nil {
		return err
	}
	return durable.SyncFolder(folder)
}

// Disconnect deletes the credentials of a data folder that is not in use. It reports whether the
// relay has also revoked the key.
func Disconnect(ctx context.Context, folder string) (revoked bool, err error) {
	c, loadErr := Load(folder)
	if errors.Is(loadErr, ErrNotLinked) {
		return false, loadErr
	}
	lock, err := lockFolder(ctx, folder)
	if err != nil {
		return false, err
	}
	if err := errors.Join(Delete(folder), lock.Close()); err != nil {
		return false, err
	}
	return loadErr == nil && c.revoke(ctx) == nil, nil
}
