package foldersync

import (
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"
)

func TestFullDataFolder(t *testing.T) {
	dir := t.TempDir()
	if testing.Short() || unix.Mount("tmpfs", dir, "tmpfs", 0, "size=1m") != nil {
		t.Skip("needs root")
	}
	defer unix.Unmount(dir, unix.MNT_DETACH)

	name := filepath.Join(dir, "index.db")
	x, err := openIndex(name)
	check(t, err)
	check(t, x.Close())

	wantError(t, os.WriteFile(filepath.Join(dir, "filler"), make([]byte, 1<<20), 0o600), unix.ENOSPC)
	_, err = openIndex(name)
	wantError(t, err, ErrDataFull)
}
