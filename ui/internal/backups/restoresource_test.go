package backups

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"fyne.io/fyne/v2/widget"

	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/backup/recovery"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

func newRecoveryFile(t testing.TB, places recovery.Places) string {
	t.Helper()
	file, err := recovery.Generate()
	if err != nil {
		t.Fatal(err)
	}

	file.Places = places
	path := filepath.Join(t.TempDir(), "key.txt")
	if err := file.Create(path); err != nil {
		t.Fatal(err)
	}
	return path
}

// listingRestorer adds the folders of a backup to a restorer.
type listingRestorer struct {
	computer.Restorer
	contents computer.BackupContents
}

func (r listingRestorer) ListBackup(context.Context, computer.RestoreRequest, func(done, total uint64)) (computer.BackupContents, error) {
	return r.contents, nil
}

func (listingRestorer) CloseBackup() {}

// restoreFixture is a dialog whose restores succeed.
type restoreFixture struct {
	*screentest.Harness
	dialog   *RestoreDialog
	request  computer.RestoreRequest
	restored *Restored
}

func newRestoreFixture(t *testing.T, wrap func(fakeRestorer) computer.Restorer) *restoreFixture {
	f := &restoreFixture{Harness: screentest.New(t)}
	f.Env.Restorer = wrap(fakeRestorer{request: &f.request, restore: func(context.Context) error { return nil }})
	f.dialog = NewRestoreDialog(f.Env, f.Frame, func() {}, func(r *Restored) { f.restored = r })
	return f
}

func (f *restoreFixture) enterKey(id, secret string) {
	f.T.Helper()
	fields := uitest.FindAll[*widgets.Entry](f.Dialog())
	if len(fields) != 2 {
		f.T.Fatalf("%d fields, want the key's two", len(fields))
	}
	fields[0].SetText(id)
	fields[1].SetText(secret)
	f.TapDialog("Continue")
}

func TestRestoreFromRecoveryFile(t *testing.T) {
	folders := []computer.BackupFolder{
		{Name: "Pictures", Covered: true, Open: true, Files: 20, Bytes: 60e6, Creator: "desk\ntop"},
		{Name: "taxes", Stored: 2e6},
	}
	f := newRestoreFixture(t, func(r fakeRestorer) computer.Restorer {
		return listingRestorer{Restorer: bucketRestorer{r}, contents: computer.BackupContents{Folders: folders}}
	})
	path := newRecoveryFile(t, recovery.Places{Folder: "/mnt/nas", Bucket: sampleBucket.URL, Endpoint: sampleBucket.Endpoint, Region: sampleBucket.Region})
	f.dialog.OpenRecoveryFile()
	f.Submit(path)
	uitest.WantText(t, f.Dialog(), sampleBucket.URL, sampleBucket.Endpoint)

	f.enterKey("id", "")
	uitest.WantText(t, f.Dialog(), "Enter both")
	f.enterKey("id", "typo")
	uitest.WantText(t, f.Dialog(), "The key is wrong.")
	f.enterKey(" id ", sampleBucket.Secret)
	uitest.WantText(t, f.Dialog(), "Pictures 20 60 MB desk", "Taxes locked 2.0 MB", "covers them: “Taxes”", "newest backup: a newer backup is damaged.")
	uitest.WantNoText(t, f.Dialog(), "do not change")
	if slices.ContainsFunc(uitest.FindAll[*widgets.Button](f.Dialog()), func(b *widgets.Button) bool { return b.Importance == widget.DangerImportance }) {
		t.Error("an empty computer has a red button")
	}

	f.TapDialog("Restore")
	want := computer.RestoreRequest{File: "/mnt/nas/newest.backup.age", RecoveryFile: path, Bucket: admin.Bucket{KeyID: "id", Secret: sampleBucket.Secret}}
	if f.request != want || f.restored.RecoveryFile != path || !f.restored.NewRelay || len(f.restored.Folders) != 2 {
		t.Errorf("request = %#v, result %+v; want %#v", f.request, f.restored, want)
	}
}

func TestRecoveryFileWithoutBucket(t *testing.T) {
	f := newRestoreFixture(t, func(r fakeRestorer) computer.Restorer { return r })
	named := newRecoveryFile(t, recovery.Places{Folder: "/mnt/nas"})
	f.dialog.OpenRecoveryFile()
	f.Submit(named)
	f.TapDialog("Restore")
	if want := (computer.RestoreRequest{RecoveryFile: named}); f.request != want {
		t.Errorf("request = %#v, want %#v", f.request, want)
	}

	bare := newRecoveryFile(t, recovery.Places{})
	f.dialog.OpenRecoveryFile()
	f.Submit(bare)
	uitest.WantText(t, f.Dialog(), "“key.txt” does not say where")
	f.TapDialog("Backup folder…")
	f.Submit(t.TempDir())
	f.TapDialog("Restore")
	if f.request.RecoveryFile != bare {
		t.Errorf("recovery file = %q, want %q", f.request.RecoveryFile, bare)
	}
}

// movedRestorer fails with err unless the request names the backup.
type movedRestorer struct {
	fakeRestorer
	err error
}

func (r movedRestorer) PreviewRestore(_ context.Context, request computer.RestoreRequest, _ func(done, total uint64)) (computer.RestorePreview, error) {
	if request.File == "" {
		return computer.RestorePreview{}, r.err
	}
	return r.preview, nil
}

func TestBackupFolderHasMoved(t *testing.T) {
	f := newRestoreFixture(t, func(r fakeRestorer) computer.Restorer { return movedRestorer{r, os.ErrNotExist} })
	path := newRecoveryFile(t, recovery.Places{Folder: "/mnt/nas"})
	f.dialog.OpenRecoveryFile()
	f.Submit(path)
	f.TapDialog("Try again")
	uitest.WantText(t, f.Dialog(), "does not exist")

	moved := t.TempDir()
	f.TapDialog("Backup folder…")
	f.Submit(moved)
	f.TapDialog("Restore")
	if want := (computer.RestoreRequest{File: moved, RecoveryFile: path}); f.request != want {
		t.Errorf("request = %#v, want %#v", f.request, want)
	}
}

func TestWrongRecoveryFileOffersNoFolder(t *testing.T) {
	f := newRestoreFixture(t, func(r fakeRestorer) computer.Restorer { return movedRestorer{r, computer.ErrWrongRecoveryFile} })
	f.dialog.OpenRecoveryFile()
	f.Submit(newRecoveryFile(t, recovery.Places{Folder: "/mnt/nas"}))
	uitest.WantText(t, f.Dialog(), "Choose recovery file…")
	uitest.WantNoText(t, f.Dialog(), "Backup folder…")
}

func TestOtherFileThanRecoveryFile(t *testing.T) {
	f := newRestoreFixture(t, func(r fakeRestorer) computer.Restorer { return r })
	dir := t.TempDir()
	for _, name := range []string{"letter.txt", "a.backup"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("Dear all"), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	f.dialog.OpenRecoveryFile()
	f.TapDialog("Cancel")
	f.TapDialog("Choose recovery file…")
	f.Submit(filepath.Join(dir, "letter.txt"))
	uitest.WantText(t, f.Dialog(), "expected a key")
	f.TapDialog("Choose recovery file…")
	f.Submit(filepath.Join(dir, "a.backup"))
	f.TapDialog("Restore")
	if want := (computer.RestoreRequest{File: filepath.Join(dir, "a.backup")}); f.request != want {
		t.Errorf("request = %#v, want %#v", f.request, want)
	}
}

func TestReplaceLostRelay(t *testing.T) {
	f := newRestoreFixture(t, func(r fakeRestorer) computer.Restorer { return r })
	f.dialog.OpenLost("shelf")
	uitest.WantText(t, f.Dialog(), "“shelf” is only switched off", RecoverLabel)
	f.TapDialog("Restore here…")
	f.TapDialog("Choose recovery file…")
	f.Submit(newRecoveryFile(t, recovery.Places{Folder: "/mnt/nas"}))
	uitest.WantText(t, f.Dialog(), "disconnects from “shelf”")
}
