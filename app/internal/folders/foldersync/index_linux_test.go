package foldersync

import (
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"

	"hearth/internal/testutil/mounttest"
)

func TestFullDataFolder(t *testing.T) {
	dir := t.TempDir()
	mounttest.Tmpfs(t, dir, "1m")

	name := filepath.Join(dir, "index.db")
	x, err := openIndex(name)
	check(t, err)
	check(t, x.Close())

	wantError(t, os.WriteFile(filepath.Join(dir, "filler"), make([]byte, 1<<20), 0o600), unix.ENOSPC)
	_, err = openIndex(name)
	wantError(t, err, ErrDataFull)
}
