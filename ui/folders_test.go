package ui

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func TestOverviewLeadsToFolders(t *testing.T) {
	h := screentest.New(t)
	h.Env.Folders = &screentest.FakeFolders{Folders: []computer.Folder{{Dir: "/notes", Conflicts: []computer.Conflict{{Copy: computer.FileVersion{Path: "copy.md"}}}}}}
	h.Env.ConnectToRelay, h.Env.Restore = func() {}, func(string) {}
	s := openWindow(t, h, Options{})
	for _, button := range []string{"notes", "View folders"} {
		s.window.showScreen(s.window.overview)
		s.Reload()
		uitest.WantText(t, s.window.content, "“notes” has 1 conflict.")
		if size := s.window.content.MinSize(); size.Width > 800 || size.Height > 600 {
			t.Errorf("the window needs %v", size)
		}
		uitest.TapText(t, s.window.content, button)
		uitest.WantText(t, s.window.content, "copy.md")
	}
}

// systemOwner lists the stream "system" as the system stream, which clients cannot write.
type systemOwner struct{ admin.Owner }

func (c systemOwner) Streams(ctx context.Context, after admin.StreamRef, limit int) ([]admin.Stream, error) {
	list, err := c.Owner.Streams(ctx, after, limit)
	for i := range list {
		if list[i].Name == "system" {
			list[i].Name = admin.RelayStream
		}
	}
	return list, err
}

// Protection does not count that stream either.
func (c systemOwner) Protection(ctx context.Context, q admin.ProtectionQuery) (admin.Protection, error) {
	if list, err := c.Streams(ctx, admin.StreamRef{}, 2); len(list) < 2 {
		return admin.Protection{State: admin.ProtectionEmpty}, err
	}
	return c.Owner.Protection(ctx, q)
}

func TestSystemEventsAreNotUserData(t *testing.T) {
	h := screentest.New(t)
	h.Env.Owner, h.Env.Folders = systemOwner{h.Env.Owner}, &screentest.FakeFolders{}
	s := openWindow(t, h, Options{})
	s.window.showScreen(s.window.overview)
	s.Write("system", "paired")
	s.Reload()
	uitest.WantNoText(t, s.window.content, "Last write")
	uitest.WantNoText(t, s.window.content, "Your data has no backup.")

	s.Write("tasks", "one")
	s.Reload()
	uitest.WantText(t, s.window.content, "Last write")
	uitest.WantText(t, s.window.content, "Set up backups")

	s.Now = time.Now().Add(25 * time.Hour)
	s.Reload()
	uitest.WantText(t, s.window.content, "Your data has no backup.")
}

func massChanged() *screentest.FakeFolders {
	fake := screentest.NewFakeFolders(computer.Folder{Dir: "/photos", State: computer.FolderUpToDate})
	fake.Folders[0].MassChanges = []computer.MassChange{{Number: 7, Computer: "Laptop", Changed: 1000, Deleted: 500}}
	fake.Plan.Edits = computer.Edits{Added: 500, Changed: 1000, Files: make([]computer.Edit, 1500)}
	fake.Plan.Kept = []string{"fixed.jpg"}
	fake.Plan.Later = []string{"todo.md"}
	return fake
}

func TestMassChangeIsUndoneFromEachScreen(t *testing.T) {
	for _, screen := range []string{"Overview", "Folders", "linked Overview", "linked Folders"} {
		h := screentest.New(t)
		fake := massChanged()
		h.Env.Folders = fake
		tab, linked := strings.CutPrefix(screen, "linked ")
		if linked {
			h.Env.Owner, h.Env.Link = nil, newFakeLink()
		}
		openWindow(t, h, Options{})
		content := h.Frame.Content()
		uitest.TapText(t, content, tab)
		h.Reload()

		uitest.WantText(t, content, "Laptop overwrote 1,000 files and deleted 500 in “photos”.")
		uitest.TapText(t, content, "Undo…")
		h.Drain()
		uitest.WantText(t, h.Dialog(), "500 added, 1,000 changed", "leaves 1 file of this change", "“fixed.jpg”", "keeps the later changes to 1 file: “todo.md”")
		h.TapDialog("Restore files")
		h.TapDialog("Done")
		uitest.TapText(t, content, "Dismiss")
		h.Drain()
		if want := []any{computer.Rewind{Path: ".", Undo: 7}, "dismiss /photos"}; !slices.Equal(fake.Calls, want) {
			t.Errorf("%s: got calls %v, want %v", screen, fake.Calls, want)
		}

		fake.Folders[0].MassChanges = nil
		h.Reload()
		uitest.WantNoText(t, content, "overwrote")
	}
}

func TestMassChangeNotifiesOnce(t *testing.T) {
	s, di := newDesktopFixture(t, screentest.DefaultSettings)
	fake := massChanged()
	data := t.TempDir()
	want := fyne.NewNotification("Many files were deleted or overwritten", "Laptop overwrote 1,000 files and deleted 500 in “photos”. Open Hearth to undo it.")
	for _, want := range []*fyne.Notification{want, nil} {
		di.env.State = shell.LoadState(data) // as after a restart
		test.AssertNotificationSent(t, want, func() {
			di.onFolders(fake)
			s.Drain()
		})
	}
}

func TestOnlyVisibleFoldersAreSurveyed(t *testing.T) {
	h, fake := screentest.New(t), massChanged()
	h.Env.Folders = fake
	s := openWindow(t, h, Options{})
	s.window.attachDesktop(newDesktopIntegration(fyne.CurrentApp(), h.Frame, h.Env, screentest.DefaultSettings, false))
	for title, listsFolders := range map[string]bool{overviewTitle: true, foldersTitle: true, backupsTitle: false} {
		s.window.showTitle(title)
		for _, hidden := range []bool{true, false} {
			s.window.desktop.hidden.Store(hidden)
			fake.Surveys = 0
			s.Reload()
			if (fake.Surveys > 0) != (listsFolders && !hidden) {
				t.Errorf("%s, hidden %t: %d surveys", title, hidden, fake.Surveys)
			}
		}
	}
}

// unsavableFolders cannot pause its folders.
type unsavableFolders struct{ *screentest.FakeFolders }

func (unsavableFolders) PauseAll() error { return errors.New("the disk is full") }

func TestFailedPauseShowsWindow(t *testing.T) {
	s, di := newDesktopFixture(t, screentest.DefaultSettings)
	di.env.Folders = unsavableFolders{screentest.NewFakeFolders(computer.Folder{Dir: "/notes"})}
	di.hide()

	di.pauseFolders(true)
	if !di.hidden.Load() {
		t.Error("the pause has run on the UI thread")
	}

	s.Drain()
	uitest.WantText(t, s.Dialog(), "Cannot pause the folders", "disk is full")
	if di.hidden.Load() {
		t.Error("the error is in a hidden window")
	}
}
