package folders

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/backup/recovery"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

// restoredFolders is the folders of a restored relay. It measures real directories.
type restoredFolders struct {
	*screentest.FakeFolders
	wrapped          []computer.WrappedFolder
	coverage         computer.Coverage
	listErr, joinErr error
	joined           []string // directories
	chosen           string
}

func (r *restoredFolders) Preview(_ context.Context, dir string) (computer.FolderPreview, error) {
	entries, _ := os.ReadDir(dir) // it may be missing
	return computer.FolderPreview{Files: len(entries)}, nil
}

func (r *restoredFolders) WrappedFolders(context.Context, string) ([]computer.WrappedFolder, error) {
	return r.wrapped, r.listErr
}

func (r *restoredFolders) JoinWrapped(_ context.Context, _ string, _ computer.WrappedFolder, dir string, _ computer.Chooser) error {
	if r.joinErr == nil {
		r.joined = append(r.joined, filepath.Base(dir))
	}
	return r.joinErr
}

func (r *restoredFolders) Coverage(context.Context) (computer.Coverage, error) {
	return r.coverage, nil
}

func (r *restoredFolders) UseRecoveryKey(_ context.Context, key string) (computer.Coverage, error) {
	r.chosen = key
	return r.coverage, nil
}

// openRestored returns the screen of a computer that syncs the stream "here", and its home folder.
func openRestored(t *testing.T, wrapped ...string) (s *screentest.Fixture[*Screen], r *restoredFolders, home string) {
	home = t.TempDir()
	t.Setenv("HOME", home)
	t.Setenv("USERPROFILE", home)

	r = &restoredFolders{FakeFolders: screentest.NewFakeFolders(computer.Folder{Dir: "/here", Stream: "here"})}
	for _, name := range wrapped {
		r.wrapped = append(r.wrapped, computer.WrappedFolder{Name: name, Stream: name, Size: 3e6, Creator: "desktop"})
	}
	h := screentest.New(t)
	h.Env.Folders = r
	return screentest.Open(h, New(h.Env, h.Frame)), r, home
}

func backupFolders(streams ...string) (list []computer.BackupFolder) {
	for _, name := range streams {
		list = append(list, computer.BackupFolder{Stream: admin.StreamRef{Space: "default", Name: name}})
	}
	return list
}

func fillDir(t *testing.T, dir string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Join(dir, "file"), 0o700); err != nil {
		t.Fatal(err)
	}
}

func TestJoinRestored(t *testing.T) {
	s, r, home := openRestored(t, "here", "notes", "notes 2", "photos", "unknown")
	fillDir(t, filepath.Join(home, "notes"))
	s.View.JoinRestored("key.txt", backupFolders("here", "notes", "notes 2", "photos", "unknown", "uncovered"))
	s.Drain()
	uitest.WantText(t, s.Dialog(), "Created by “desktop”. 3.0 MB", "The name is taken", "does not cover 1 more folder")
	checks := uitest.FindAll[*widgets.Check](s.Dialog())
	checks[len(checks)-1].SetChecked(false)

	fillDir(t, filepath.Join(home, "photos"))
	s.TapDialog("Join")
	if want := []string{"notes 2", "notes 2 2"}; !slices.Equal(r.joined, want) {
		t.Fatalf("joined %q, want %q", r.joined, want)
	}
	uitest.WantText(t, s.Dialog(), "Files have appeared", "contents are merged")

	r.joinErr = errors.New("disk full")
	s.TapDialog("Join")
	uitest.WantText(t, s.Dialog(), "Disk full.", "contents are merged")

	r.joinErr = nil
	s.TapDialog("Change…")
	s.Submit(filepath.Join(home, "notes"))
	uitest.WantText(t, s.Dialog(), "contents are merged")
	s.TapDialog("Join")
	if r.joined[2] != "notes" || s.Dialog() != nil || !slices.ContainsFunc(s.Links, func(l shell.Link) bool { return l.To == shell.ToSyncedFolders }) {
		t.Errorf("joined %q; want the chosen directory last, and the Folders screen", r.joined)
	}
}

func TestJoinRestoredWithoutWrappedFolders(t *testing.T) {
	s, r, _ := openRestored(t, "here")
	s.View.JoinRestored("key.txt", backupFolders("here"))
	s.Drain()
	if s.Dialog() != nil || len(s.Links) > 0 {
		t.Error("a computer that has every folder is asked to join")
	}

	for i, recoveryFile := range []string{"", "key.txt"} {
		s.View.JoinRestored(recoveryFile, backupFolders("here", "uncovered"))
		s.Drain()
		uitest.WantText(t, s.Dialog(), "Join to get your files back", "has 1 folder that", "enter its passphrase")
		s.TapDialog("Close")
		if len(s.Links) != i+1 {
			t.Errorf("links = %v, want the Folders screen", s.Links)
		}
	}

	r.listErr = errors.New("the file is gone")
	s.View.JoinRestored("key.txt", nil)
	s.Drain()
	uitest.WantText(t, s.Dialog(), "The file is gone.", "Folders screen", "Try again")
}

// An old recovery file may have leaked, and the user may have declined to wrap a folder.
func TestUseRecoveryFile(t *testing.T) {
	s, r, home := openRestored(t)
	file, err := recovery.Generate()
	path := filepath.Join(home, "key.txt")
	if err := errors.Join(err, file.Create(path)); err != nil {
		t.Fatal(err)
	}

	key := file.PublicKeys[0]
	for _, c := range []struct {
		recipient string
		state     computer.CoverageState
		want      string
	}{
		{"age1other", computer.Covered, ""},
		{key, computer.CoverageUnchosen, ""},
		{key, computer.Covered, key},
	} {
		r.coverage = computer.Coverage{Recipient: c.recipient, Folders: []computer.FolderCoverage{{State: c.state}}}
		s.View.UseRecoveryFile(path)
		s.Drain()
		if r.chosen != c.want {
			t.Errorf("%+v: chose %q", c, r.chosen)
		}
	}
}
