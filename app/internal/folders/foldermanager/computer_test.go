package foldermanager

import (
	"testing"

	"hearth/app/internal/apptest"
	"hearth/app/internal/folders/folderrelay"
	"hearth/app/internal/remote"
)

func TestRelayComputerUsesItsHostName(t *testing.T) {
	data := t.TempDir()
	apptest.LockFolder(t, data)
	for relay, want := range map[string]string{"Hearth on desktop": "desktop", "Shelf": "Shelf"} {
		check(t, remote.RunFile{Name: relay}.Write(data))
		if got := folderrelay.DeviceName(data)(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
