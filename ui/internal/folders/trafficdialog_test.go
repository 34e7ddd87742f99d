package folders

import (
	"errors"
	"testing"

	"hearth/relay/admin/computer"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/widgets"
)

func TestTrafficDialog(t *testing.T) {
	s, m := openManaged(t, computer.Folder{Dir: "/photos", State: computer.FolderUpToDate})
	s.tap("Limit traffic…")
	uitest.FindAll[*widgets.DropDown](s.Dialog())[0].SetSelected("500 kB/s")
	uitest.FindAll[*widgets.Check](s.Dialog())[0].SetChecked(true)
	s.TapDialog("Save")
	if want := (computer.Traffic{Limit: 500e3, HoldLarge: true}); m.Settings != want {
		t.Errorf("saved %+v, want %+v", m.Settings, want)
	}

	// A limit from the file that the list lacks is kept.
	m.Settings.Limit = 70e3
	s.Reload()
	uitest.WantText(t, s.View.content, "Limited to 70 kB/s · Large files only at home")
	s.tap("Limit traffic…")
	s.TapDialog("Save")
	if m.Settings.Limit != 70e3 {
		t.Errorf("the limit became %d", m.Settings.Limit)
	}

	m.Err = errors.New("the disk is full")
	uitest.WantText(t, s.View.content, "Limited to 70 kB/s · Large files only at home")
	s.tap("Limit traffic…")
	s.TapDialog("Save")
	uitest.WantText(t, s.Dialog(), "The disk is full.")
}

func TestWaitingFilesAreNotUpToDate(t *testing.T) {
	s, m := openManaged(t, computer.Folder{Dir: "/photos", State: computer.FolderUpToDate})
	m.Settings.HoldLarge = true
	m.Away = true
	m.Folders[0].LargeWaiting = "2 large files wait"
	s.Reload()

	uitest.WantText(t, s.View.content, "Large files wait", "2 large files wait.", "Away from home")
	uitest.WantNoText(t, s.View.content, "Up to date")
	if got := Rows(m)[0].Status; got != "Large files wait" {
		t.Errorf("row: %q", got)
	}
	if got := Summary(m); got != "Folders: large files wait for the home network" {
		t.Errorf("summary: %q", got)
	}
}
