package folders

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"fyne.io/fyne/v2"

	"hearth/relay/admin/computer"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/widgets"
)

func (m *fakeManager) CopyVersion(_ context.Context, _ string, v computer.FileVersion, _ func(done, total uint64)) (string, error) {
	return "/copies/" + v.Path, m.record("copy %s %d", v.Path, v.Number)
}

func (m *fakeManager) ResolveConflict(_, path string, keepCopy bool) error {
	return m.record("resolve %s %v", path, keepCopy)
}

// History starts with a version under a former name.
func (m *fakeManager) History(dir, path string) ([]computer.FileVersion, error) {
	versions, err := m.FakeFolders.History(dir, path)
	return append([]computer.FileVersion{{Path: "old.md", Number: 1}}, versions...), err
}

// links returns the visible links with a label, from the top.
func (s fixture) links(label string) (found []*widgets.Link) {
	for _, link := range uitest.FindAll[*widgets.Link](s.View.Content()) {
		if link.Text == label && link.OnTapped != nil {
			found = append(found, link)
		}
	}
	return found
}

func (s fixture) tapLink(label string, i int) {
	s.links(label)[i].OnTapped()
	s.Drain()
}

func TestHistoryRestoresFileAndFolder(t *testing.T) {
	s, m := openManaged(t, computer.Folder{Dir: "/photos"})
	s.Now = time.Date(2026, 6, 30, 15, 0, 0, 0, time.Local)
	trip := computer.Edits{Dir: "Trip", Deleted: 1, Files: []computer.Edit{{Path: "Trip/a.jpg", Action: computer.Deleted, Size: 3e6, Version: 4}}}
	m.Timeline = []computer.FolderChange{{Number: 1, Time: s.Now.AddDate(-1, 0, 0), Computer: "NAS"}, {Number: 2, Time: s.Now, Computer: "Laptop", Edits: trip}}
	page := s.View.Content()
	s.tap("History")
	uitest.WantText(t, page, "Today 15:00, Laptop 1 deleted in Trip", "2025-06-30 15:00, NAS", "Trip/a.jpg 3.0 MB · deleted")
	uitest.WantNoText(t, page, "also undoes")

	// A new change appears and does not move the selection.
	m.Timeline = append(m.Timeline, computer.FolderChange{Number: 3, Restore: true, Added: 2})
	m.Folders[0].Revision++
	s.Reload()
	uitest.WantText(t, page, "Restore: 2 added", "also undoes 1 later change.")

	s.tapLink("Open a copy", 0)
	s.tapLink("Restore", 0)
	s.TapDialog("Done")

	m.Plan = computer.RewindPlan{Added: 1200, Files: trip.Files, Expired: []string{"gone.mov"}, Later: []string{"todo.md"}}
	for _, answer := range []string{"Cancel", "Restore files"} {
		s.tap("Restore folder to before this change")
		uitest.WantText(t, s.Dialog(), "1,200 added", "This deletes “Trip/a.jpg”.", "1 file cannot be restored", "“gone.mov”",
			"drops the later changes to 1 file: “todo.md”")
		s.TapDialog(answer)
	}
	s.TapDialog("Done")

	s.tap("Undo this change")
	uitest.WantText(t, s.Dialog(), "Later edits stay.")
	s.TapDialog("Restore files")
	s.TapDialog("Done")
	s.wantCalls("copy Trip/a.jpg 4", computer.FileVersion{Path: "Trip/a.jpg", Number: 4, Size: 3e6},
		computer.Rewind{Path: ".", Before: 2}, computer.Rewind{Path: ".", Undo: 2})

	s.tap("Folders")
	uitest.WantText(t, page, "Join by name…")
	m.Err = errors.New("the index is locked")
	s.tap("History")
	uitest.WantText(t, page, "The index is locked.")
}

func TestSearchFindsFormerNames(t *testing.T) {
	s, m := openManaged(t, computer.Folder{Dir: "/notes"})
	m.Versions = []computer.FileVersion{{Path: "other", Current: true}, {Path: "New.md", Number: 2, Current: true}}
	s.tap("History")
	s.Submit("nEW")
	uitest.WantText(t, s.View.Content(), "current", "as old.md")
	uitest.WantNoText(t, s.View.Content(), "other")
	s.tapLink("Restore", 1)
	s.wantCalls(computer.FileVersion{Path: "New.md", Number: 1})
}

func TestHistoryOfDeletedFiles(t *testing.T) {
	s := open(t, computer.Folder{Dir: "/notes"})
	s.fake.Versions = []computer.FileVersion{
		{Path: "a.md", Number: 1, Current: true},
		{Path: "b.md", Number: 1, Expired: true},
		{Path: "b.md", Number: 2},
		{Path: "b.md", Number: 3, Current: true, Deleted: true},
	}
	page := s.View.Content()
	s.tap("History")
	uitest.FindAll[*widgets.Check](page)[0].SetChecked(true)
	s.Drain()
	uitest.WantText(t, page, "Version 3 · deleted", "· expired")
	for _, text := range []string{"a.md", "Restore folder"} {
		uitest.WantNoText(t, page, text)
	}
	if n := len(s.links("Restore")); n != 1 {
		t.Errorf("%d versions can be restored, want 1", n)
	}
	s.tapLink("Restore", 0)
	uitest.WantText(t, s.Dialog(), "Restored version 2 of “b.md”")
	s.wantCalls(s.fake.Versions[2])
}

func TestLargeHistoryFitsSmallWindow(t *testing.T) {
	s, m := openManaged(t, computer.Folder{Dir: "/photos"})
	m.Timeline = make([]computer.FolderChange, 20_000)
	last := &m.Timeline[len(m.Timeline)-1]
	for i := range 100_000 {
		last.Files = append(last.Files, computer.Edit{Path: fmt.Sprint(i, ".jpg")})
	}
	s.tap("History")
	s.Frame.Resize(fyne.NewSize(800, 600))
	uitest.WantText(t, s.View.Content(), "0.jpg")
	if n := len(uitest.FindAll[*widgets.Row](s.View.Content())); n > 100 {
		t.Errorf("%d rows exist, want only the visible ones", n)
	}
	if size := s.Frame.Content().MinSize(); size.Width > 800 || size.Height > 600 {
		t.Errorf("the page needs %v", size)
	}
}
