package backups

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"fyne.io/fyne/v2"

	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/backup"
	"hearth/relay/backup/recovery"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

// wrappingFolders has the folders Notes and Photos, and cannot read the key of Photos.
type wrappingFolders struct {
	*screentest.FakeFolders
	recipient, chosen string
}

func (f *wrappingFolders) Coverage(context.Context) (computer.Coverage, error) {
	notes := computer.FolderCoverage{Dir: "/home/Notes", Stream: "notes", State: computer.CoverageUnchosen}
	if f.chosen != "" {
		notes.State = computer.Covered
	}
	photos := computer.FolderCoverage{Dir: "/home/Photos", Stream: "photos", State: computer.CoverageLocked, Reason: "its key is missing"}
	return computer.Coverage{Recipient: f.recipient, Chosen: f.chosen, Folders: []computer.FolderCoverage{notes, photos}}, nil
}

func (f *wrappingFolders) UseRecoveryKey(ctx context.Context, publicKey string) (computer.Coverage, error) {
	f.chosen = publicKey
	return f.Coverage(ctx)
}

type keyFixture struct {
	*screentest.Harness
	folders *wrappingFolders
	path    string // of a file that does not exist yet
}

func newKeyFixture(t *testing.T) keyFixture {
	t.Helper()
	h := screentest.New(t)
	h.Values = screentest.DefaultSettings
	h.Values.BackupFolder = admin.Value[string]{Value: "/srv/backups", Origin: admin.OriginFile}
	h.Values.BackupKeepWeekly.Origin = admin.OriginDefault
	h.Show(widgets.VBox(0), func() {})

	folders := &wrappingFolders{FakeFolders: screentest.NewFakeFolders(computer.Folder{})}
	h.Env.Folders = folders
	return keyFixture{Harness: h, folders: folders, path: filepath.Join(t.TempDir(), "recovery.txt")}
}

func (s keyFixture) open() {
	OpenRecoveryDialog(s.Env, s.Frame)
	s.Drain()
}

func (s keyFixture) read(path string) *recovery.File {
	s.T.Helper()
	file, err := recovery.Read(path)
	if err != nil {
		s.T.Fatal(err)
	}
	return file
}

// existingFile saves a file that names no place, and returns its path and public key.
func (s keyFixture) existingFile() (path, publicKey string) {
	s.T.Helper()
	path = filepath.Join(s.T.TempDir(), "existing.txt")
	file, err := recovery.Generate()
	if err == nil {
		err = file.Create(path)
	}
	if err != nil {
		s.T.Fatal(err)
	}
	return path, file.PublicKey("")
}

func (s keyFixture) wantChosen(publicKey string) {
	s.T.Helper()
	if s.folders.chosen != publicKey {
		s.T.Errorf("the folders are wrapped to %q, want %q", s.folders.chosen, publicKey)
	}
}

func TestCreateRecoveryFile(t *testing.T) {
	s := newKeyFixture(t)
	s.open()
	uitest.WantText(t, s.Dialog(), "can then read “Notes”, “Photos” and later folders", "cannot be undone")
	s.TapDialog("Save recovery file…")
	s.Submit(s.path)
	uitest.WantText(t, s.Dialog(), "It names /srv/backups.", "It opens “Notes”", "Existing backups do not get",
		"still needs the passphrase of “Photos”. Its key is missing.", "is on this computer")

	file := s.read(s.path)
	wantChanges(t, s.Harness, admin.BackupChange{BackupRecipient: new(file.PublicKey(""))})
	s.wantChosen(file.PublicKey(""))

	s.TapDialog("Save a copy…")
	s.Submit(s.path)
	uitest.WantText(t, s.Dialog(), "choose another name")
	s.Submit(s.path + ".copy")
	if copied := s.read(s.path + ".copy"); !copied.Has(file.PublicKey("")) || copied.Places != (recovery.Places{Relay: "shelf", Folder: "/srv/backups"}) {
		t.Errorf("the copy has %v and %v", copied.PublicKeys, copied.Places)
	}
}

func TestDeclineCoverage(t *testing.T) {
	s := newKeyFixture(t)
	s.open()
	uitest.FindAll[*widgets.Check](s.Dialog())[0].SetChecked(false)
	s.TapDialog("Save recovery file…")
	s.Submit(s.path)
	uitest.WantText(t, s.Dialog(), "New backups are encrypted.", "still needs the passphrase of “Notes”, “Photos”.")
	s.wantChosen("")
}

func TestUnsavedKeyIsNotUsed(t *testing.T) {
	s := newKeyFixture(t)
	s.open()
	s.TapDialog("Save recovery file…")
	s.TapDialog("Cancel")

	s.TapDialog("Save recovery file…")
	stick, field := t.TempDir(), s.Canvas.Focused().(*widgets.Entry)
	field.SetText(filepath.Join(stick, "recovery.txt"))
	field.TypedKey(&fyne.KeyEvent{Name: fyne.KeyReturn})
	if err := os.Remove(stick); err != nil {
		t.Fatal(err)
	}
	s.Drain()
	uitest.WantText(t, s.Dialog(), "Cannot save the recovery file")
	wantChanges(t, s.Harness)
	s.wantChosen("")
}

func TestSyncedFolderIsNoPlaceForTheFile(t *testing.T) {
	s := newKeyFixture(t)
	if err := os.WriteFile(filepath.Join(filepath.Dir(s.path), ".hearth-sync"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	s.open()
	s.TapDialog("Save recovery file…")
	s.Submit(s.path)
	uitest.WantText(t, s.Dialog(), "inside a synced folder")
	s.TapDialog("Cancel")
	if _, err := os.Stat(s.path); err == nil {
		t.Error("the file was saved before the answer")
	}
}

func TestReadOnlyFileStillWraps(t *testing.T) {
	s := newKeyFixture(t)
	path, key := s.existingFile()
	if err := os.Chmod(path, 0o400); err != nil {
		t.Fatal(err)
	}
	s.Values.BackupRecipient.Value = key
	s.open()
	s.TapDialog("Choose recovery file…")
	s.Submit(path)
	uitest.WantText(t, s.Dialog(), "Cannot update the file", "where the backups are: /srv/backups")
	s.wantChosen(key)
	wantChanges(t, s.Harness)

	s.TapDialog("Save a copy…")
	s.Submit(s.path)
	uitest.WantText(t, s.Dialog(), "It names /srv/backups.")
}

func TestChangeOfKeyNamesEarlierBackups(t *testing.T) {
	s := newKeyFixture(t)
	_, earlier := s.existingFile()
	s.Values.BackupRecipient.Value = earlier
	if err := s.Relay.PlanBackups(backup.Plan{Folder: t.TempDir(), Keep: 7, Recipient: earlier}, true); err != nil {
		t.Fatal(err)
	}
	made, err := s.Env.Owner.BackUp(t.Context(), "", nil)
	if err != nil {
		t.Fatal(err)
	}
	note := []string{"both the backup folder and the bucket", "key " + recovery.KeyID(earlier) + ", for the backups made until now: 1 backup in the folder."}

	s.open()
	s.TapDialog("New file…")
	uitest.WantText(t, s.Dialog(), note...)
	s.TapDialog("Back")

	path, key := s.existingFile()
	s.TapDialog("Choose recovery file…")
	s.Submit(path)
	uitest.WantText(t, s.Dialog(), note...)
	wantChanges(t, s.Harness)
	s.wantChosen("")

	s.TapDialog("Change the key")
	wantChanges(t, s.Harness, admin.BackupChange{BackupRecipient: &key})
	if keyNote(made, earlier) != "" || !strings.HasSuffix(keyNote(made, key), recovery.KeyID(earlier)) {
		t.Errorf("notes = %q and %q, want only the second to name the key", keyNote(made, earlier), keyNote(made, key))
	}
}

func TestPasteKeyOnLinkedComputer(t *testing.T) {
	s := newKeyFixture(t)
	s.Env.Owner = nil
	_, s.folders.recipient = s.existingFile()
	_, other := s.existingFile()
	s.open()
	uitest.WantNoText(t, s.Dialog(), "New file…")
	uitest.WantNoText(t, s.Dialog(), s.folders.recipient)

	s.TapDialog("Paste key…")
	for typed, want := range map[string]string{"hunter2": "must be an age public key", other: "choose that file"} {
		s.Submit(typed)
		uitest.WantText(t, s.Dialog(), want)
		s.wantChosen("")
	}
	s.Submit(" " + s.folders.recipient + " ")
	s.wantChosen(s.folders.recipient)
}

func TestSuggestedNameSurvivesSpaceKey(t *testing.T) {
	s := newKeyFixture(t)
	s.open()
	s.Canvas.Focused().TypedKey(&fyne.KeyEvent{Name: fyne.KeySpace})
	s.Canvas.Focused().TypedRune(' ')
	uitest.WantText(t, s.Dialog(), "hearth-recovery-")
}
