package backups

import (
	"testing"

	"fyne.io/fyne/v2"

	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/uitest"
)

func TestChangeTableHasSizesOnlyWithFolders(t *testing.T) {
	notes := admin.StreamRef{Space: "default", Name: "notes"}
	var p preview
	p.Streams = []computer.StreamChange{{StreamRef: notes, Before: 12, After: 9, Result: "rolled back", Affected: true}}
	show := func() fyne.CanvasObject {
		w := uitest.NewWindow(t)
		w.SetContent(newChangeTable(p))
		return w.Content()
	}
	uitest.WantText(t, show(), "Folder or app Entries now After Result", "notes 12 9 rolled back")

	p.folders = []computer.BackupFolder{{Stream: notes, Stored: 2000}}
	uitest.WantText(t, show(), "Folder or app In backup Entries now", "notes 2.0 kB 12 9 rolled back")
}
