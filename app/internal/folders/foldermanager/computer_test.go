package foldermanager

import (
	"testing"

	"hearth/app/internal/apptest"
	"hearth/app/internal/attach"
	"hearth/app/internal/folders/localrelay"
)

func TestRelayComputerUsesTheRelaysName(t *testing.T) {
	data := t.TempDir()
	apptest.LockFolder(t, data)
	check(t, attach.RunFile{Name: "Shelf"}.Write(data))
	if got := localrelay.DeviceName(data)(); got != "Shelf" {
		t.Errorf("got %q, want Shelf", got)
	}
}
