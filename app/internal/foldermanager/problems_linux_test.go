package foldermanager

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"hearth/app/internal/folderrelay"
	"hearth/app/internal/foldersync"
	"hearth/internal/appstate"
	"hearth/internal/mounttest"
	"hearth/internal/problem"
	"hearth/relay/client"
)

// No sync can save these failures, so the check finds them by itself.
func TestFullDataFolder(t *testing.T) {
	data := t.TempDir()
	mounttest.Tmpfs(t, data, "8m")
	f := newFixture(t)
	f.Close()
	check(t, os.CopyFS(filepath.Join(data, "folders"), os.DirFS(filepath.Join(f.data, "folders"))))
	check(t, appstate.WriteJSON(foldersync.StateDir(data, f.dir), folderrelay.RelayFile, client.Relay{}))
	wantStopped := func(want bool) {
		t.Helper()
		if got := Problems(data); got.Has(problem.FolderStopped) != want {
			t.Errorf("got %v, want a stopped folder: %t", got, want)
		}
	}

	filler := filepath.Join(data, "filler")
	_ = os.WriteFile(filler, make([]byte, 8<<20), 0o600) // it does not fit
	wantStopped(true)
	check(t, os.Remove(filler))
	wantStopped(false)

	check(t, syscall.Mount("", data, "", syscall.MS_REMOUNT|syscall.MS_RDONLY, ""))
	wantStopped(true)
}
