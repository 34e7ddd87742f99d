package overview

import (
	"testing"

	"hearth/ui/internal/uitest"
)

func TestStorageOfUnjoinedFolders(t *testing.T) {
	w := uitest.NewWindow(t)
	b := newStorageBar()
	w.SetContent(b.content)

	b.show(61e6, 0, 0, 60e6)
	uitest.WantText(t, b.content, "Not joined 60 MB", "Other data 1.0 MB", "Join a folder")
	uitest.WantNoText(t, b.content, "Current files")

	b.show(61e6, 50e6, 10e6, 0)
	uitest.WantText(t, b.content, "Current files 50 MB Earlier versions 10 MB Other data 1.0 MB")
	uitest.WantNoText(t, b.content, "Join")
}
