package backups

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"time"

	"fyne.io/fyne/v2/test"

	"hearth/internal/retention"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/backup"
	"hearth/ui/internal/format"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

const verified = "Backed up and verified."

// setUpFixture is a new relay with data, and a backup folder that does not exist yet.
type setUpFixture struct {
	keyFixture
	folder string
}

func newSetUpFixture(t *testing.T) setUpFixture {
	t.Helper()
	data := t.TempDir()
	h := screentest.NewIn(t, data)
	h.ApplyBackupSettings(data)
	h.Show(widgets.VBox(0), func() {})
	h.Write("notes", "one")

	folders := &wrappingFolders{FakeFolders: screentest.NewFakeFolders(computer.Folder{})}
	h.Env.Folders = folders
	return setUpFixture{Harness: h, folders: folders, path: filepath.Join(t.TempDir(), "recovery.txt"), folder: filepath.Join(t.TempDir(), "new")}
}

func (s setUpFixture) open() {
	OpenSetUpDialog(s.Env, s.Frame)
	s.Drain()
}

// choose answers the file dialog of a button.
func (s setUpFixture) choose(button, path string) {
	s.TapDialog(button)
	s.Submit(path)
}

func (s setUpFixture) fillIn() {
	s.open()
	s.choose("Choose…", s.folder)
	s.choose("New…", s.path)
}

func (s setUpFixture) plan() admin.Backups {
	s.T.Helper()
	plan, err := s.Env.Owner.Backups(s.T.Context())
	if err != nil {
		s.T.Fatal(err)
	}
	return plan
}

func TestSetUp(t *testing.T) {
	s := newSetUpFixture(t)
	v := screentest.Open(s.Harness, New(s.Env, s.Frame)).View
	s.Reload()
	test.Tap(uitest.FindButton(t, v.MainAction(), setUpLabel))
	s.Drain()

	s.choose("Choose…", s.folder)
	s.TapDialog("Back up now")
	uitest.WantText(t, s.Dialog(), "Choose a backup folder and a recovery file.", "same disk as the data")

	s.choose("New…", filepath.Join(s.folder, "recovery.txt"))
	uitest.WantText(t, s.Dialog(), "The recovery file is in the backup folder")
	s.choose("New…", s.path)
	uitest.WantText(t, s.Dialog(), "will ask for a copy of the recovery file", "can then read “Notes”")
	wantChanges(t, s.Harness)

	s.TapDialog("Back up now")
	uitest.WantText(t, s.Dialog(), verified, "Not fully protected", "It opens “Notes”")

	file := s.read(s.path)
	plan := s.plan()
	s.wantChosen(file.PublicKey(""))
	if file.Folder != s.folder || len(plan.Kept) != 1 || !file.Has(plan.Kept[0].Recipient) {
		t.Errorf("the file names %q, and the backups are %+v", file.Folder, plan.Kept)
	}
	if plan.Every != format.Day || admin.RetentionOf(plan) != retention.Recommended || !s.Values.BackupIncremental.Value {
		t.Errorf("the plan is %+v", plan)
	}

	s.Reload()
	uitest.FindButton(t, v.MainAction(), "Back up now")
}

func TestSetUpWithoutScheduleOrCoverage(t *testing.T) {
	s := newSetUpFixture(t)
	s.fillIn()
	for _, check := range uitest.FindAll[*widgets.Check](s.Dialog()) {
		check.SetChecked(false)
	}
	uitest.WantText(t, s.Dialog(), "Without a schedule")

	s.TapDialog("Back up now")
	uitest.WantText(t, s.Dialog(), verified, "backups are not scheduled")
	s.wantChosen("")
}

func TestSetUpKeepsFileAndPlan(t *testing.T) {
	s := newSetUpFixture(t)
	path, key := s.existingFile()
	other, _ := s.existingFile()
	if err := s.OnChange(admin.Change{BackupFolder: new(t.TempDir()), BackupRecipient: &key, BackupEvery: new(time.Hour), BackupKeep: new(30)}); err != nil {
		t.Fatal(err)
	}

	s.open()
	uitest.WantText(t, s.Dialog(), "stays in use", "same disk as the data")
	uitest.WantNoText(t, s.Dialog(), "New…")
	s.choose("Choose…", s.folder)
	s.choose("Existing…", other)
	s.TapDialog("Back up now")
	uitest.WantText(t, s.Dialog(), "does not have recovery key")
	wantChanges(t, s.Harness)

	s.choose("Existing…", path)
	s.TapDialog("Back up now")
	uitest.WantText(t, s.Dialog(), verified)
	wantChanges(t, s.Harness, admin.BackupChange{BackupFolder: &s.folder, BackupRecipient: &key})
	if got := s.read(path).Folder; got != s.folder {
		t.Errorf("the file names %q", got)
	}
}

func TestSetUpContinuesAfterFailures(t *testing.T) {
	s := newSetUpFixture(t)
	s.fillIn()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	wantFailure := func(reason string) {
		t.Helper()
		s.TapDialog("Back up now")
		uitest.WantText(t, s.Dialog(), reason)
		uitest.WantNoText(t, s.Dialog(), verified)
	}

	earlier, earlierKey := s.existingFile()
	must(os.Rename(earlier, s.path))
	wantFailure("exists, but does not have recovery key")
	if !s.read(s.path).Has(earlierKey) {
		t.Fatal("the earlier file is overwritten")
	}

	must(os.RemoveAll(filepath.Dir(s.path)))
	wantFailure("Cannot save the recovery file")
	wantChanges(t, s.Harness)

	must(os.Mkdir(filepath.Dir(s.path), 0o700))
	must(os.Remove(s.folder))
	wantFailure("does not exist")
	key := s.read(s.path).PublicKey("")

	must(os.Mkdir(s.folder, 0o700))
	owner := s.Env.Owner
	s.Env.Owner = fakeBackup{owner, func(context.Context, func(done, total uint64)) (admin.Backup, error) {
		return admin.Backup{}, &backup.NoSpaceError{Folder: s.folder, Need: 2, Free: 1}
	}}
	wantFailure("space")

	s.Env.Owner = fakeBackup{owner, func(ctx context.Context, _ func(done, total uint64)) (admin.Backup, error) {
		widgets.CloseTopDialog(s.Canvas)
		<-ctx.Done()
		return admin.Backup{}, ctx.Err()
	}}
	wantFailure("The backup is cancelled")

	s.Env.Owner = owner
	s.TapDialog("Back up now")
	uitest.WantText(t, s.Dialog(), verified)
	if plan := s.plan(); plan.Kept[0].Recipient != key || admin.RetentionOf(plan) != retention.Recommended {
		t.Errorf("got %+v, want the key of the first saved file and the recommended retention", plan)
	}
}

// The folder of a linked relay is typed, and is not created on this computer.
func TestSetUpOnLinkedComputer(t *testing.T) {
	s := newSetUpFixture(t)
	s.Link(true)
	s.open()
	s.Submit(s.folder)
	s.choose("New…", s.path)
	uitest.WantText(t, s.Dialog(), "If the folder is on the same disk")
	uitest.WantNoText(t, s.Dialog(), "will ask for a copy")

	s.TapDialog("Back up now")
	uitest.WantText(t, s.Dialog(), "does not exist")
	if err := os.Mkdir(s.folder, 0o700); err != nil {
		t.Fatal(err)
	}

	s.TapDialog("Back up now")
	uitest.WantText(t, s.Dialog(), verified)
}
