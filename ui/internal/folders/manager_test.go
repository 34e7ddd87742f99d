package folders

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"fyne.io/fyne/v2/theme"

	"hearth/internal/base/input"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/style"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

// fakeManager is an [computer.Folders]. A period frees 3 GB, and each purged file 2 GB.
type fakeManager struct {
	*screentest.FakeFolders
	weekly  *time.Duration
	deleted []computer.FileVersion
	spared  int64
	lost    int
	marked  []string
	mass    bool // the deleted files are a mass change
	planErr error
}

func (m *fakeManager) record(format string, args ...any) error {
	m.Calls = append(m.Calls, fmt.Sprintf(format, args...))
	return m.Err
}

func (m *fakeManager) Preview(context.Context, string) (computer.FolderPreview, error) {
	return computer.FolderPreview{Stream: "notes-2", Existing: "notes", Files: 2}, nil
}

func (m *fakeManager) Move(_ context.Context, _, stream, passphrase string, _ func(done, total uint64)) (string, error) {
	return "The next backup is due now.", m.record("move %s %s", stream, passphrase)
}

func (m *fakeManager) UploadPurged(_ string, paths []string) error {
	return m.record("upload %v", paths)
}

func openManaged(t *testing.T, f computer.Folder) (fixture, *fakeManager) {
	h := screentest.New(t)
	m := &fakeManager{FakeFolders: screentest.NewFakeFolders(f)}
	for i := range maxDeletedRows + 1 {
		m.deleted = append(m.deleted, computer.FileVersion{Path: fmt.Sprintf("Videos/%d.mov", i), Size: 2e9, Time: h.Now})
	}
	h.Env.Folders = m
	s := fixture{screentest.Open(h, New(h.Env, h.Frame)), m.FakeFolders}
	s.Reload()
	return s, m
}

func (s fixture) chooseMore(label string) {
	s.T.Helper()
	s.tap("More")
	for _, item := range uitest.FindAll[*widgets.Clickable](s.Dialog()) {
		if strings.Contains(uitest.VisibleText(item), label) {
			item.Tapped(nil)
		}
	}
	s.Drain()
}

func (s fixture) wantLengthRuleOnce() {
	s.T.Helper()
	text := strings.Join(strings.Fields(uitest.VisibleText(s.Dialog())), " ")
	if n := strings.Count(text, "at least 12 characters"); n != 1 {
		s.T.Errorf("the rule appears %d times, want once: %s", n, text)
	}
}

func TestAddRefusesShortPassphrase(t *testing.T) {
	s, m := openManaged(t, computer.Folder{Dir: "/photos"})
	uitest.TapText(t, s.View.MainAction(), "Add folder…")
	s.TapDialog("Another folder…")
	s.Submit(t.TempDir())

	entries := uitest.FindAll[*widgets.Entry](s.Dialog())
	for _, entry := range entries {
		entry.SetText("short")
	}
	s.wantLengthRuleOnce()

	m.Err = input.CheckPassphrase("short")
	s.TapDialog("Add")
	s.wantLengthRuleOnce()

	entries[0].SetText("twelve chars")
	uitest.WantNoText(t, s.Dialog(), "at least 12 characters")
}

func TestMove(t *testing.T) {
	s, m := openManaged(t, computer.Folder{Dir: "/photos", Stream: "photos"})
	s.chooseMore("Move to a new passphrase…")
	s.Submit("short")
	uitest.WantText(t, s.Dialog(), "at least 12 characters", "same passphrase twice")

	entries := uitest.FindAll[*widgets.Entry](s.Dialog())
	entries[1].SetText("short")
	s.TapDialog("Move folder")
	s.wantCalls()
	s.wantLengthRuleOnce()

	for _, entry := range entries {
		entry.SetText("twelve chars")
	}
	m.Err = errors.New("the relay is full")
	s.TapDialog("Move folder")
	uitest.WantText(t, s.Dialog(), "The relay is full.")

	m.Err = nil
	s.TapDialog("Move folder")
	uitest.WantText(t, s.Dialog(), "until you erase “photos”")
	s.wantCalls("move  twelve chars", "move  twelve chars")
}

func TestJoinProposesUnusedDirectory(t *testing.T) {
	home := useHome(t, "Notes/a", "Notes 2")
	s, m := openManaged(t, computer.Folder{Dir: filepath.Join(home, "Photos"), State: computer.FolderUpToDate})
	m.OnRelay = []computer.RelayFolder{{Name: "Notes", Stream: "notes--2", Size: 9e9}}
	m.Folders[0].FolderSummary = computer.FolderSummary{Size: 48e6, Current: 40e6, Earlier: 5e6, Changed: s.Now.Add(-5 * time.Minute), Computer: "Laptop"}
	s.Reload()
	uitest.WantText(t, s.View.content, filepath.Join("~", "Photos"), "48 MB · Last change 5 min ago on Laptop", "Not on this computer")
	uitest.WantNoText(t, s.View.content, "9.0 GB") // the size on the relay is not that of the files

	want := []Row{{"Photos", 48e6, "Up to date", theme.ColorNameSuccess}, {"Notes", 0, "Not on this computer", style.ColorMuted}}
	if got := Rows(m); !slices.Equal(got, want) {
		t.Errorf("rows = %v, want %v", got, want)
	}
	if current, earlier := Usage(m); current != 40e6 || earlier != 5e6 {
		t.Errorf("usage = %d and %d", current, earlier)
	}

	s.tap("Join…")
	s.Submit("secret")
	s.wantCalls(computer.FolderRequest{Dir: filepath.Join(home, "Notes 3"), Stream: "notes--2", Passphrase: "secret", Join: true})
}

func TestAddPointsToJoin(t *testing.T) {
	s, m := openManaged(t, computer.Folder{Dir: "/photos"})
	m.OnRelay = []computer.RelayFolder{{Name: "Notes", Stream: "notes"}}
	dir := t.TempDir()
	uitest.TapText(t, s.View.MainAction(), "Add folder…")
	s.TapDialog("Another folder…")
	s.Submit(dir)
	uitest.WantText(t, s.Dialog(), "already has “Notes”", "Add separately")

	s.TapDialog("Join…")
	uitest.WantText(t, s.Dialog(), "are merged")
	s.Submit("secret")
	s.wantCalls(computer.FolderRequest{Dir: dir, Stream: "notes", Passphrase: "secret", Join: true})
}

func TestAddRecognizesMovedFolder(t *testing.T) {
	s, _ := openManaged(t, computer.Folder{Dir: "/notes", Stream: "notes-2"})
	uitest.TapText(t, s.View.MainAction(), "Add folder…")
	s.TapDialog("Another folder…")
	s.Submit(t.TempDir())
	uitest.WantText(t, s.Dialog(), "Leave the passphrase empty")
	for _, text := range []string{"first sync", "Write the passphrase down"} {
		uitest.WantNoText(t, s.Dialog(), text)
	}
}

func TestCleanupNeedsAdministrator(t *testing.T) {
	s, _ := openManaged(t, computer.Folder{Dir: "/photos"})
	s.Env.Owner = nil
	s.Env.Link = struct{ computer.Link }{}
	s.chooseMore("Delete earlier versions…")
	uitest.WantText(t, s.Dialog(), "needs an administrator", freeUpSpace)
}

func TestCardShowsWaitingDeletions(t *testing.T) {
	s, _ := openManaged(t, computer.Folder{
		Dir: "/photos", State: computer.FolderSyncing, Done: 1, Total: 1203, DoneBytes: 1e9, TotalBytes: 1e9, WaitingDeletions: 1200,
	})
	uitest.WantText(t, s.View.content, "Deletions wait", "1,200 files, for up to a minute")
	uitest.WantNoText(t, s.View.content, "1.0 GB")
}

func TestCardShowsBytesAndUploadsPurged(t *testing.T) {
	s, m := openManaged(t, computer.Folder{
		Dir: "/photos", State: computer.FolderSyncing, Done: 18, Total: 61, DoneBytes: 1e9, TotalBytes: 3e9,
		Problems: []computer.FileProblem{{Path: "link", Skipped: true}, {Path: "a.mov", Purged: true}},
	})
	uitest.WantText(t, s.View.content, "Sending", "1.0 GB of 3.0 GB")
	m.Folders[0].From = "Laptop"
	m.Folders[0].Left = 110 * time.Second
	s.Reload()
	uitest.WantText(t, s.View.content, "Receiving", "18 of 61 files from Laptop", "About 2 min left")
	m.Folders[0].BothWays = true
	s.Reload()
	uitest.WantText(t, s.View.content, "Sending and receiving")
	uitest.WantNoText(t, s.View.content, "from Laptop")

	s.tap("Upload removed files again…")
	s.TapDialog("Upload again")
	s.wantCalls("upload [a.mov]")
}

func TestNoticeOfCopy(t *testing.T) {
	s, m := openManaged(t, computer.Folder{Dir: "/notes", State: computer.FolderUpToDate})
	for i := range 2 {
		m.Folders[0].Copy = "20 files are missing"
		m.Folders[0].CopyFound = s.Now.AddDate(0, 0, i)
		s.Reload()
		uitest.WantText(t, s.View.Content(), "20 files are missing. History lists the changes.")

		s.tap("Dismiss")
		s.Reload()
		uitest.WantNoText(t, s.View.Content(), "20 files")
	}
}
