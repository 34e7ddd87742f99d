// Package apptest provides helpers for the tests of the app packages.
package apptest

import (
	"log/slog"
	"testing"

	"hearth/app/internal/config"
	"hearth/relay/datafolder"
)

// LoginEntry is an in-memory autostart entry.
type LoginEntry struct {
	Command []string
	Err     error
}

// Read returns the stored command.
func (e *LoginEntry) Read() ([]string, error) { return e.Command, e.Err }

// IsOutdated implements autostart.Entry.
func (*LoginEntry) IsOutdated() bool { return false }

// Write stores command.
func (e *LoginEntry) Write(command []string) error { e.Command = command; return e.Err }

// Remove clears the stored command.
func (e *LoginEntry) Remove() error { e.Command = nil; return e.Err }

// Settings returns settings for a data folder without reading or writing its file.
func Settings(folder string, saved config.File) config.Settings {
	return config.Settings{Overrides: config.ForFolder(folder), Saved: saved}
}

// DiscardLogger returns a logger that drops all records.
func DiscardLogger() *slog.Logger { return slog.New(slog.DiscardHandler) }

// LockFolder holds the lock of a data folder until the test ends, so that its run file counts.
func LockFolder(t *testing.T, folder string) {
	t.Helper()
	lock, err := datafolder.Lock(t.Context(), folder)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = lock.Close() }) // the folder is removed next
}
