package ui

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"hearth/internal/testutil/mounttest"
	"hearth/relay/admin"
	"hearth/relay/backup"
	"hearth/relay/backup/recovery"
	"hearth/ui/internal/backups"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func TestOverviewKeepsIssueUntilProtected(t *testing.T) {
	s := newFixture(t)
	content := s.window.content
	backUp := func(p backup.Plan) string {
		t.Helper()
		if err := s.Relay.PlanBackups(p, true); err != nil {
			t.Fatal(err)
		}
		b, err := s.Env.Owner.BackUp(t.Context(), "", nil)
		if err != nil {
			t.Fatal(err)
		}
		s.Reload()
		return filepath.Join(p.Folder, b.Name)
	}

	s.window.showScreen(s.window.overview)
	s.Reload()
	uitest.WantText(t, content, "Running normally", "Last backup No backup yet")

	s.Write("tasks", "one")
	backUp(backup.Plan{})
	uitest.WantText(t, content, "1 issue needs attention", "Not protected: the backups are inside the data folder.", "Set up backups")
	if n := strings.Count(uitest.VisibleText(content), "Not protected"); n != 1 {
		t.Errorf("Overview says %d times that the data is not protected", n)
	}

	disk := mounttest.OtherDisk(t)
	backUp(backup.Plan{Folder: disk})
	uitest.WantText(t, content, "1 issue needs attention", "backups are not scheduled")

	file := backUp(backup.Plan{Folder: disk, Every: time.Hour, Keep: 1})
	uitest.WantText(t, content, "Running normally", "Protected: the last backup")

	// The next visit finds that the backup is gone.
	s.Drain()
	s.window.showTitle(streamsTitle)
	s.Reload()
	if err := os.Remove(file); err != nil {
		t.Fatal(err)
	}
	s.window.showScreen(s.window.overview)
	s.Reload()
	s.Drain()
	s.Reload()
	uitest.WantText(t, content, "1 issue needs attention", "has no backup")
}

// uncoveredOwner is a protected relay with uncovered folders.
type uncoveredOwner struct {
	admin.Owner
	folders []admin.UncoveredFolder
	gap     string
}

func (c *uncoveredOwner) Protection(context.Context, admin.ProtectionQuery) (admin.Protection, error) {
	return admin.Protection{
		Protected: true, State: admin.ProtectionOK, Summary: "Protected: the last backup in /mnt/nas/hearth is 7 hours old.",
		HasRecoveryKey: true, Uncovered: c.folders, Gap: c.gap, GapAdvice: "Back up there now.",
	}, nil
}

func (c *uncoveredOwner) DeclineRecovery(_ context.Context, folders []admin.UncoveredFolder) error {
	c.folders = c.folders[len(folders):]
	return nil
}

func TestDeclineUncoveredFolders(t *testing.T) {
	h := screentest.New(t)
	relay := &uncoveredOwner{Owner: h.Env.Owner, folders: []admin.UncoveredFolder{{Folder: "Photos"}, {Folder: "Notes"}}}
	h.Env.Owner = relay
	h.Env.Folders = &screentest.FakeFolders{}
	s := openWindow(t, h, Options{})
	s.window.showScreen(s.window.overview)
	s.Reload()
	uitest.WantText(t, s.window.content, "The recovery file does not cover “Photos”, “Notes”.", "on a computer that has the folder")

	// A folder that appears during the question is not declined.
	uitest.TapText(t, s.window.content, "Rely on passphrases…")
	relay.folders = append(relay.folders, admin.UncoveredFolder{Folder: "Taxes"})
	s.Reload()
	s.TapDialog("Don't cover")
	s.Drain()
	s.Reload()
	uitest.WantText(t, s.window.content, "The recovery file does not cover “Taxes”.")
}

func TestOverviewShowsGapOfOtherDestination(t *testing.T) {
	const gap = "The last backup in s3://home/r needs the earlier recovery file."
	h := screentest.New(t)
	h.Env.Owner = &uncoveredOwner{Owner: h.Env.Owner, gap: gap}
	s := openWindow(t, h, Options{})
	s.window.showScreen(s.window.overview)
	s.Reload()
	uitest.WantText(t, s.window.content, "Protected: the last backup", gap, "Back up there now.")
}

func TestOnlyRecoveryFileIsAnIssue(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	h := screentest.New(t)
	s := openWindow(t, h, Options{})
	s.window.showScreen(s.window.overview)

	path := filepath.Join(t.TempDir(), "recovery.txt")
	backups.OpenRecoveryDialog(s.window.env, s.window.window)
	s.Drain()
	s.TapDialog("Save recovery file…")
	s.Submit(path)
	s.TapDialog("Done")

	file, err := recovery.Read(path)
	must(err)
	must(h.Relay.PlanBackups(backup.Plan{Recipient: file.PublicKey("")}, false)) // the fake settings do not apply it
	s.Reload()
	uitest.WantText(t, s.window.content, admin.OnlyCopySummary)

	uitest.TapText(t, s.window.content, "Keep a copy…")
	s.Drain()
	s.TapDialog("Save a copy…")
	s.Submit(path + ".copy")
	uitest.WantText(t, s.Dialog(), "on the relay's computer too")
	s.TapDialog("Close")

	must(os.Remove(path + ".copy"))
	s.TapDialog("Save a copy…")
	s.Submit(path + ".third")
	uitest.WantText(t, s.Dialog(), "Cannot read the recovery file")
	s.TapDialog("Close")

	s.TapDialog("I have a copy elsewhere")
	s.Reload()
	uitest.WantNoText(t, s.window.content, admin.OnlyCopySummary)
	if s.Dialog() != nil {
		t.Error("the dialog is still open")
	}
}
