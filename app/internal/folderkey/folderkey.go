// Package folderkey stores the keys of synced folders in the system keyring, or else in
// files with mode 0600. A key is identified by its folder's state directory.
package folderkey

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"github.com/zalando/go-keyring"

	"hearth/internal/appstate"
	"hearth/relay/durable"
)

const (
	service  = "Hearth synced folder"
	fileName = "key"

	// A locked keyring blocks until the user answers its prompt. Only reading is worth the wait.
	readTimeout  = 30 * time.Second
	writeTimeout = 5 * time.Second
)

// ErrNoKey means that the key is lost or the keyring is unavailable. The passphrase
// recovers the key.
var ErrNoKey = errors.New("cannot read the folder's key")

// Load returns the saved key, or an error that wraps [ErrNoKey].
func Load(ctx context.Context, state string) ([]byte, error) {
	key, err := durable.ReadFile(filepath.Join(state, fileName))
	if errors.Is(err, fs.ErrNotExist) {
		var text string
		text, err = callKeyring(ctx, readTimeout, state, func(account string) (string, error) { return keyring.Get(service, account) })
		if err == nil {
			key, err = hex.DecodeString(text)
		}
	}
	if err == nil && len(key) == 0 {
		err = errors.New("it is empty")
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrNoKey, err)
	}
	return key, nil
}

// Save stores a key. A folder that has a key file keeps it, because it may also be synced
// without a desktop session.
func Save(ctx context.Context, state string, key []byte) error {
	file := filepath.Join(state, fileName)
	if _, err := os.Stat(file); errors.Is(err, fs.ErrNotExist) {
		set := func(account string) (string, error) {
			return "", keyring.Set(service, account, hex.EncodeToString(key))
		}
		if _, err := callKeyring(ctx, writeTimeout, state, set); err == nil {
			return nil
		}
	}
	return durable.WriteFile(file, key)
}

// Delete removes a key. A keyring that is unavailable keeps its entry.
func Delete(ctx context.Context, state string) error {
	_, _ = callKeyring(ctx, writeTimeout, state, func(account string) (string, error) { return "", keyring.Delete(service, account) })
	return appstate.Remove(filepath.Join(state, fileName))
}

// callKeyring abandons call after the timeout, because the library cannot cancel it.
func callKeyring(ctx context.Context, timeout time.Duration, state string, call func(account string) (string, error)) (string, error) {
	// Without an address, the library would launch a session bus.
	if os.Getenv("HEARTH_KEYRING") == "off" || runtime.GOOS == "linux" && os.Getenv("DBUS_SESSION_BUS_ADDRESS") == "" {
		return "", errors.New("no key file and no system keyring")
	}
	account, err := filepath.Abs(state)
	if err != nil {
		return "", err
	}
	var text string
	done := make(chan error, 1)
	go func() {
		var err error
		text, err = call(account)
		done <- err
	}()
	select {
	case err := <-done:
		return text, err
	case <-ctx.Done():
		return "", ctx.Err()
	case <-time.After(timeout):
		return "", errors.New("the system keyring is locked or not responding")
	}
}
