package backups

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"fyne.io/fyne/v2"
	"github.com/google/go-cmp/cmp"

	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

// fakeReader has the covered folder Notes, and Photos with the passphrase "secret".
type fakeReader struct {
	computer.Restorer
	contents computer.BackupContents
	result   computer.Extraction
	err      error
	during   func(context.Context) error // runs in GetFiles; may be nil

	request   computer.RestoreRequest
	selection computer.BackupSelection
	dir       string
	closed    int
}

var notes, photos = admin.StreamRef{Name: "notes"}, admin.StreamRef{Name: "photos"}

func (f *fakeReader) ListBackup(_ context.Context, r computer.RestoreRequest, _ func(done, total uint64)) (computer.BackupContents, error) {
	f.request = r
	return f.contents, f.err
}

func (f *fakeReader) CheckBackup(ctx context.Context, r computer.RestoreRequest, progress func(done, total uint64)) (computer.BackupContents, error) {
	return f.ListBackup(ctx, r, progress)
}

func (*fakeReader) ListBackupFiles(_ context.Context, _ computer.RestoreRequest, s computer.BackupSelection) ([]computer.BackupFile, error) {
	if s.Stream == photos && s.Passphrase != "secret" {
		return nil, computer.ErrFolderLocked
	}
	return []computer.BackupFile{{Path: "a\nb.txt", Size: 1000}, {Path: "tax.txt"}, {Path: "tax/2025/a.pdf", Size: 2000}, {Path: "tax/b.pdf", Size: 3000}}, nil
}

func (f *fakeReader) GetFiles(ctx context.Context, _ computer.RestoreRequest, s computer.BackupSelection, dir string, _ func(done, total uint64)) (computer.Extraction, error) {
	f.selection = s
	f.dir = dir
	if f.during != nil {
		return computer.Extraction{}, f.during(ctx)
	}
	return f.result, nil
}

func (f *fakeReader) CloseBackup() { f.closed++ }

type readFixture struct {
	*screentest.Fixture[*Screen]
	reader       *fakeReader
	recoveryFile string
}

// openReader shows manyBackups, of which an off-site one is selected.
func openReader(t *testing.T) readFixture {
	t.Helper()
	h := screentest.New(t)
	reader := &fakeReader{
		contents: computer.BackupContents{Made: h.Now, Folders: []computer.BackupFolder{
			{Stream: notes, Name: "Notes", Covered: true, Open: true, Files: 4, Bytes: 6000},
			{Stream: photos, Name: "photos", Stored: 9e9},
		}},
		result: computer.Extraction{Folders: []computer.ExtractedFolder{{Written: 2, Bytes: 5000, Present: 1}}},
	}
	h.Env.Restorer = reader
	h.Env.Restore = func(string) {}

	s := readFixture{screentest.Open(h, New(h.Env, h.Frame)), reader, filepath.Join(t.TempDir(), "recovery.txt")}
	if err := os.WriteFile(s.recoveryFile, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	s.View.show(manyBackups(h.Now))
	return s
}

// start taps a button of the list and chooses the recovery file.
func (s readFixture) start(button string) {
	s.T.Helper()
	uitest.TapText(s.T, s.View.content, button)
	s.press(fyne.KeySpace)
	s.Submit(s.recoveryFile)
}

func (s readFixture) press(keys ...fyne.KeyName) {
	for _, key := range keys {
		s.Canvas.Focused().TypedKey(&fyne.KeyEvent{Name: key})
		s.Drain()
	}
}

func TestCheck(t *testing.T) {
	s := openReader(t)
	s.start("Check")
	uitest.WantText(t, s.Dialog(), "is intact.", "Notes 4 6.0 kB The recovery file opens it", "Photos 9.0 GB stored Needs its passphrase", "does not open 1 folder")
	want := computer.RestoreRequest{RecoveryFile: s.recoveryFile, Bucket: admin.Bucket{URL: "s3://home/x/" + s.View.list.backups[0].Name}}
	if s.reader.request != want {
		t.Errorf("request = %+v, want %+v", s.reader.request, want)
	}
	s.press(fyne.KeySpace)
	if s.Dialog() != nil || s.reader.closed != 1 {
		t.Errorf("after Done, the backup was closed %d times", s.reader.closed)
	}

	s.reader.contents.Folders[0].LostFiles = []string{"tax/b.pdf"}
	s.start("Check")
	uitest.WantText(t, s.Dialog(), "is damaged or incomplete.", "1 file is damaged", "“tax/b.pdf”", "Keep your other backups")
	s.press(fyne.KeySpace)

	s.reader.contents.LostBlobs = 1
	for advice, replacing := range map[string]bool{"hearth backup --reread": false, "next backup there replaces": true} {
		s.reader.contents.Replacing = replacing
		s.start("Check")
		uitest.WantText(t, s.Dialog(), advice)
		s.press(fyne.KeySpace)
	}
}

func TestCheckWithDamagedPack(t *testing.T) {
	s := openReader(t)
	s.reader.contents.DamagedPacks = 1
	s.start("Check")
	uitest.WantText(t, s.Dialog(), "is damaged, but nothing is lost yet.", "1 of those files is missing or damaged", "hearth backup --reread")
	uitest.WantNoText(t, s.Dialog(), "intact")
}

func TestFolderName(t *testing.T) {
	for want, f := range map[string]computer.BackupFolder{
		"my notes":           {Name: "my notes", Covered: true},
		"School":             {Name: "school"},
		"Bücher":             {Name: "xn--bcher-kva"},
		"School (school--2)": {Name: "school--2"},
		"app-data":           {Name: "app-data", Unlisted: true},
	} {
		if got := folderName(f); got != want {
			t.Errorf("folderName(%+v) = %q, want %q", f, got, want)
		}
	}
}

func TestCheckAsksForAnotherRecoveryFile(t *testing.T) {
	s := openReader(t)
	s.reader.err = computer.ErrWrongRecoveryFile
	s.start("Check")
	uitest.WantText(t, s.Dialog(), "does not have the backup's key")

	s.reader.err = nil
	s.press(fyne.KeySpace)
	s.Submit(s.recoveryFile)
	uitest.WantText(t, s.Dialog(), "is intact.")
}

func TestCheckClaimsOnlyWhatOpens(t *testing.T) {
	for want, f := range map[string]computer.BackupFolder{
		"opens every folder":        {Covered: true, Open: true},
		"Opens only up to its move": {Covered: true, Open: true, MovedTo: "notes--2"},
		"The gray entries":          {Unlisted: true},
	} {
		s := openReader(t)
		s.reader.contents.Folders = []computer.BackupFolder{f}
		s.start("Check")
		uitest.WantText(t, s.Dialog(), want)
		if want != "opens every folder" {
			uitest.WantNoText(t, s.Dialog(), "every folder")
		}
	}
}

func TestLinkedComputerReadsBucketWithKey(t *testing.T) {
	s := openReader(t)
	s.reader.err = computer.ErrNoBucketKey
	s.start("Check")
	s.reader.err = errors.New("the key is wrong")
	s.Submit("id")
	s.Submit("typo")
	uitest.WantText(t, s.Dialog(), "The key is wrong.")

	s.reader.err = nil
	s.TapDialog("Enter bucket key…")
	s.Submit("id ")
	s.Submit("secret")
	uitest.WantText(t, s.Dialog(), "is intact.")
	if b := s.reader.request.Bucket; b.KeyID != "id" || b.Secret != "secret" {
		t.Errorf("key = %q, %q", b.KeyID, b.Secret)
	}
}

func TestLinkedComputerLocatesFolder(t *testing.T) {
	s := openReader(t)
	s.Env.Link = struct{ computer.Link }{}
	s.View.list.SelectRow(1)
	s.reader.err = errors.New("the file does not exist on this computer")
	s.start("Get files…")
	uitest.WantText(t, s.Dialog(), "on the relay's computer", "hearth restore")

	share := t.TempDir()
	s.reader.err = nil
	s.TapDialog("Locate folder…")
	s.Submit(share)
	uitest.WantText(t, s.Dialog(), "All folders")
	if want := filepath.Join(share, s.View.list.backups[1].Name); s.reader.request.File != want {
		t.Errorf("file = %q, want %q", s.reader.request.File, want)
	}
}

func TestGetFilesByKeyboard(t *testing.T) {
	const down, enter = fyne.KeyDown, fyne.KeyReturn
	for name, c := range map[string]struct {
		keys []fyne.KeyName
		want computer.BackupSelection
	}{
		"all":       {nil, computer.BackupSelection{}},
		"folder":    {[]fyne.KeyName{down, enter}, computer.BackupSelection{Stream: notes}},
		"directory": {[]fyne.KeyName{down, enter, down, enter}, computer.BackupSelection{Stream: notes, Paths: []string{"tax"}}},
		"file":      {[]fyne.KeyName{down, enter, down, enter, down, down}, computer.BackupSelection{Stream: notes, Paths: []string{"tax/b.pdf"}}},
		"odd name":  {[]fyne.KeyName{down, enter, down, down}, computer.BackupSelection{Stream: notes, Paths: []string{"a\nb.txt"}}},
	} {
		t.Run(name, func(t *testing.T) {
			s := openReader(t)
			s.start("Get files…")
			s.press(c.keys...)
			s.press(enter)
			target := filepath.Join(t.TempDir(), "new")
			s.Submit(target)

			uitest.WantText(t, s.Dialog(), "The files are saved.", "Saved 2 files (5.0 kB)", "1 file was already there.")
			if diff := cmp.Diff(c.want, s.reader.selection); diff != "" || s.reader.dir != target {
				t.Errorf("target %q, selection (-want +got):\n%s", s.reader.dir, diff)
			}
			if focused := s.Canvas.Focused().(*widgets.Button); focused.Text != "Open folder" {
				t.Errorf("the focus is on %q", focused.Text)
			}
		})
	}
}

func TestGetFilesBrowses(t *testing.T) {
	s := openReader(t)
	s.start("Get files…")
	s.press(fyne.KeyDown)
	s.TapDialog("Open")
	uitest.WantText(t, s.Dialog(), "Everything here 6.0 kB 4 files", "tax/ 5.0 kB 2 files", "tax.txt")

	s.press(fyne.KeyDown, fyne.KeyReturn)
	uitest.WantText(t, s.Dialog(), "Notes/tax", "2025/", "b.pdf")
	s.TapDialog("Up")
	s.TapDialog("Up")
	uitest.WantText(t, s.Dialog(), "All folders")
}

func TestGetFilesAdvisesOnDamage(t *testing.T) {
	s := openReader(t)
	s.reader.result.DamagedFile = true
	s.reader.result.Replacing = true
	s.start("Get files…")
	s.TapDialog("Save to…")
	s.Submit(t.TempDir())
	uitest.WantText(t, s.Dialog(), "The files are saved.", "The backup is damaged. The relay's next backup")
}

func TestGetFilesOfUncoveredFolder(t *testing.T) {
	s := openReader(t)
	complete := s.reader.result
	s.reader.result.Locked = s.reader.contents.Folders[1:]
	s.reader.result.Folders = []computer.ExtractedFolder{{Name: "Notes", Failed: []computer.FileFailure{{Path: "a.txt", Reason: "another file has this name"}}}}
	s.start("Get files…")
	s.TapDialog("Save to…")
	s.Submit(t.TempDir())
	uitest.WantText(t, s.Dialog(), "Some files are not saved.", "Left out: “Photos”", "“Notes/a.txt” is not saved. Another file has this name.")
	if shown := uitest.VisibleText(s.Dialog()); !strings.Contains(shown, "\n“Notes/a.txt”") {
		t.Errorf("the second problem does not begin a line:\n%s", shown)
	}
	uitest.WantNoText(t, s.Dialog(), "Open folder")

	s.reader.result = complete
	s.TapDialog("Back")
	s.press(fyne.KeyEnd)
	s.TapDialog("Save to…")
	s.Submit("typo")
	uitest.WantText(t, s.Dialog(), "Wrong passphrase.", "Choose recovery file…")
	s.Submit("secret")
	s.Submit(t.TempDir())
	uitest.WantText(t, s.Dialog(), "The files are saved.")
	if diff := cmp.Diff(computer.BackupSelection{Stream: photos, Passphrase: "secret"}, s.reader.selection); diff != "" {
		t.Errorf("selection (-want +got):\n%s", diff)
	}
}

func TestGetFilesCancel(t *testing.T) {
	s := openReader(t)
	s.reader.during = func(ctx context.Context) error {
		s.TapDialog("Cancel")
		<-ctx.Done()
		return ctx.Err()
	}
	s.start("Get files…")
	s.TapDialog("Save to…")
	s.Submit(t.TempDir())
	uitest.WantText(t, s.Dialog(), "Stopped.", "Any finished files stay")
}

func TestMovedBackups(t *testing.T) {
	const note = "a note in /mnt/old says that later backups are in “/mnt/new”"
	s := openReader(t)
	s.reader.contents.Moved = []string{note}
	s.reader.contents.MissingPlaces = "/mnt/new"
	s.start("Get files…")
	uitest.WantText(t, s.Dialog(), note)
	s.TapDialog("Cancel")

	s.start("Check")
	uitest.WantText(t, s.Dialog(), note, "the recovery file is outdated", "The relay backs up to /mnt/new,")
	s.TapDialog("Update the file…")
	uitest.WantText(t, s.Dialog(), "Recovery file")
}
