// Package folderkey stores the keys of synced folders in the system keyring, or else in
// files with mode 0600. A key is identified by its folder's state directory.
package folderkey

import (
	"cmp"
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

	"hearth/internal/base/durable"
	"hearth/internal/data/appstate"
)

const (
	service  = "Hearth synced folder"
	fileName = "key"

	// accountFile holds the keyring's account for the key: the path of the state directory when the
	// key was saved. A data folder that was moved or copied finds the key by it.
	accountFile = "keyring-account"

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
		key, err = loadFromKeyring(ctx, state)
	}
	if err == nil && len(key) == 0 {
		err = errors.New("it is empty")
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrNoKey, err)
	}
	return key, nil
}

func loadFromKeyring(ctx context.Context, state string) ([]byte, error) {
	account, err := filepath.Abs(state)
	if err != nil {
		return nil, err
	}
	recorded, _ := os.ReadFile(filepath.Join(state, accountFile)) // releases up to 0.7 record none
	text, err := callKeyring(ctx, readTimeout, cmp.Or(string(recorded), account), func(account string) (string, error) {
		return keyring.Get(service, account)
	})
	if err != nil {
		return nil, err
	}

	key, err := hex.DecodeString(text)
	if err == nil && string(recorded) != account {
		_ = saveToKeyring(ctx, state, key) // the next call tries again
	}
	return key, err
}

func saveToKeyring(ctx context.Context, state string, key []byte) error {
	account, err := callKeyring(ctx, writeTimeout, state, func(account string) (string, error) {
		return account, keyring.Set(service, account, hex.EncodeToString(key))
	})
	if err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(state, accountFile), []byte(account))
}

// Save stores a key. A folder that has a key file keeps it, because it may also be synced
// without a desktop session.
func Save(ctx context.Context, state string, key []byte) error {
	file := filepath.Join(state, fileName)
	if _, err := os.Stat(file); errors.Is(err, fs.ErrNotExist) {
		if err := saveToKeyring(ctx, state, key); err == nil {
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
