package folders

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/adrg/xdg"

	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

type fixture struct {
	*screentest.Fixture[*Screen]
	fake *screentest.FakeFolders
}

func open(t *testing.T, folders ...computer.Folder) fixture {
	h, fake := screentest.New(t), &screentest.FakeFolders{Folders: folders}
	h.Env.Owner, h.Env.Folders = nil, fake // as in link mode
	s := fixture{screentest.Open(h, New(h.Env, h.Frame)), fake}
	s.Reload()
	return s
}

func (s fixture) tap(label string) {
	s.T.Helper()
	uitest.TapText(s.T, s.View.Content(), label)
	s.Drain()
}

func (s fixture) wantCalls(want ...any) {
	s.T.Helper()
	if !slices.Equal(s.fake.Calls, want) {
		s.T.Errorf("got calls %+v, want %+v", s.fake.Calls, want)
	}
}

// useHome sets a new home folder that holds the given files.
func useHome(t *testing.T, files ...string) string {
	home := t.TempDir()
	for _, name := range files {
		name = filepath.Join(home, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, nil, 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("HOME", home)
	t.Setenv("USERPROFILE", home)

	saved := xdg.UserDirs
	t.Cleanup(func() { xdg.UserDirs = saved })
	xdg.UserDirs = xdg.UserDirectories{Documents: filepath.Join(home, "Documents"), Music: filepath.Join(home, "Music"), Desktop: home}
	return home
}

func TestAdd(t *testing.T) {
	home := useHome(t, "Documents/a")
	s := open(t)
	uitest.TapText(t, s.View.MainAction(), "Add folder…")
	choices := uitest.FindAll[*widgets.Clickable](s.Dialog())
	if len(choices) != 1 {
		t.Fatalf("got %d choices, want only Documents", len(choices))
	}
	choices[0].Tapped(nil)
	s.Drain()

	s.Submit("secret")
	uitest.WantText(t, s.Dialog(), "3.0 kB in 2 files", "other computers need it to join", "same passphrase twice", "Line 1 matches nothing.", "And 1 more.")
	uitest.WantNoText(t, s.Dialog(), "secret")
	uitest.FindAll[*widgets.Entry](s.Dialog())[1].SetText("secret")
	s.TapDialog("Add")
	s.wantCalls(computer.FolderRequest{Dir: filepath.Join(home, "Documents"), Passphrase: "secret"})
}

func TestJoinByName(t *testing.T) {
	useHome(t)
	s := open(t)
	s.fake.Err = errors.New("wrong passphrase")
	s.tap("Join by name…")
	s.Submit("../up")
	uitest.WantText(t, s.Dialog(), "not a valid name")
	s.Submit(" Old ")

	dir := t.TempDir()
	s.TapDialog("Change…")
	s.Submit(dir)
	s.Submit("typo")
	uitest.WantText(t, s.Dialog(), "are merged", "Wrong passphrase.")
	s.wantCalls(computer.FolderRequest{Dir: dir, Stream: "old", Passphrase: "typo", Join: true})
}

func TestActionsFollowState(t *testing.T) {
	s := open(t, computer.Folder{Dir: "/notes"})
	tapIn := func(state computer.FolderState, summary, label string) {
		t.Helper()
		s.fake.Folders[0].State = state
		s.Reload()
		if got := Summary(s.fake); got != "Folders: "+summary {
			t.Errorf("got %q, want %q", got, summary)
		}
		if label == "Pause" || label == "Remove…" {
			s.chooseMore(label)
		} else {
			s.tap(label)
		}
	}
	tapIn(computer.FolderUpToDate, "up to date", "Pause")
	tapIn(computer.FolderPaused, "paused", "Resume")
	tapIn(computer.FolderLocked, "need attention", "Enter passphrase…")
	s.Submit("secret")
	for _, answer := range []string{"Cancel", "Upload folder"} {
		tapIn(computer.FolderOtherRelay, "need attention", "Sync with this relay…")
		s.TapDialog(answer)
	}
	tapIn(computer.FolderOffline, "waiting for the relay", "Remove…")
	s.TapDialog("Stop syncing")
	s.wantCalls("pause /notes", computer.FolderResume{}, computer.FolderResume{Passphrase: "secret"}, computer.FolderResume{AcceptRelay: true}, "remove /notes")
}

func TestConflictsAndProblems(t *testing.T) {
	long := strings.Repeat("long", 60)
	var copies []computer.Conflict
	for _, path := range []string{"a", "b", long, "fourth"} {
		copies = append(copies, computer.Conflict{Copy: computer.FileVersion{Path: path}})
	}
	s := open(t, computer.Folder{
		Dir: "/" + long, State: computer.FolderUpToDate, Conflicts: copies,
		Problems: []computer.FileProblem{{Path: "link", Skipped: true}, {Path: "two\nlines", Message: "permission denied"}},
	})
	uitest.WantNoText(t, s.View.content, "fourth")
	s.tap("Show more")
	uitest.WantText(t, s.View.content, "4 conflicts", "fourth", "Needs attention", "1 file is not synced", "1 item is left out", "two lines Permission denied.")
	if size := s.Frame.Content().MinSize(); size.Width > 800 {
		t.Errorf("the screen needs %v", size)
	}
	if list := Problems(s.fake); len(list) != 2 || !strings.HasPrefix(list[0].Title, "1 file in") {
		t.Errorf("issues = %+v", list)
	}
}

func TestOnlyLargeSkippedFilesNeedAttention(t *testing.T) {
	for p, want := range map[computer.FileProblem]int{{Skipped: true}: 0, {Skipped: true, TooLarge: true}: 1, {}: 1} {
		s := open(t, computer.Folder{Dir: "/notes", State: computer.FolderUpToDate, Problems: []computer.FileProblem{p}})
		if n, status := len(Problems(s.fake)), Rows(s.fake)[0].Status; n != want || status != []string{"Up to date", "Needs attention"}[want] {
			t.Errorf("%+v: got %d issues and %q", p, n, status)
		}
	}
}

func TestFilesOnlyHereNeedAttention(t *testing.T) {
	problem := computer.FileProblem{Path: "Videos", Message: "only on this computer: new.mp4", Skipped: true, OnlyHere: true}
	s := open(t, computer.Folder{Dir: "/notes", State: computer.FolderUpToDate, Problems: []computer.FileProblem{problem}})
	uitest.WantText(t, s.View.content, "Needs attention", "Not protected", "Videos", "Only on this computer: new.mp4.")
	if list := Problems(s.fake); len(list) != 1 || !strings.Contains(list[0].Title, "only on this computer") {
		t.Errorf("issues = %+v", list)
	}
}

func TestRestoredRelayIsDismissed(t *testing.T) {
	s := open(t, computer.Folder{Dir: "/notes"})
	s.fake.Folders[0].Recovered = s.Now
	s.Reload()
	s.tap("Dismiss")
	uitest.WantNoText(t, s.View.content, "restored or replaced")
}

func TestAddDeviceIsOfferedUntilThereIsOne(t *testing.T) {
	s := open(t, computer.Folder{Dir: "/notes"})
	opened := false
	s.Env.AddDevice = func() { opened = true }
	s.Env.Keys = []admin.Key{{Revoked: s.Now}}
	s.Reload()
	s.tap("Add device…")
	if !opened {
		t.Error("the dialog did not open")
	}

	s.Env.Keys = []admin.Key{{ID: "laptop"}}
	s.Reload()
	uitest.WantNoText(t, s.View.content, "Add device…")
}

func TestUsageOmitsAnotherRelay(t *testing.T) {
	for state, want := range map[computer.FolderState]int64{computer.FolderPaused: 5, computer.FolderOtherRelay: 0} {
		fake := screentest.NewFakeFolders(computer.Folder{Dir: "/notes", State: state})
		fake.Folders[0].Current, fake.Folders[0].Earlier = 5, 5
		if current, earlier := Usage(fake); current != want || earlier != want {
			t.Errorf("state %d: got %d and %d bytes, want %d", state, current, earlier, want)
		}
	}
}
