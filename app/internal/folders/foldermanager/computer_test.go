package foldermanager

import (
	"testing"

	"hearth/app/internal/apptest"
	"hearth/app/internal/folders/folderrelay"
	"hearth/app/internal/remote"
)

func TestRelayComputerUsesTheRelaysName(t *testing.T) {
	data := t.TempDir()
	apptest.LockFolder(t, data)
	check(t, remote.RunFile{Name: "Shelf"}.Write(data))
	if got := folderrelay.DeviceName(data)(); got != "Shelf" {
		t.Errorf("got %q, want Shelf", got)
	}
}
