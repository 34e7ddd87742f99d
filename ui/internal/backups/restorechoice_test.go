package backups

import (
	"context"
	"errors"
	"testing"
	"time"

	"fyne.io/fyne/v2"

	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/backup/recovery"
	"hearth/ui/internal/uitest"
)

// offeringRestorer fails unless a request names the backup that it offers.
type offeringRestorer struct {
	fakeRestorer
	offer *computer.ChoiceError
}

func (r offeringRestorer) PreviewRestore(_ context.Context, request computer.RestoreRequest, _ func(done, total uint64)) (computer.RestorePreview, error) {
	if request.File != r.offer.Choices[0].Request.File {
		return computer.RestorePreview{}, r.offer
	}
	return computer.RestorePreview{Request: request, Newer: computer.NewerBackups{Count: 2, Newest: time.Now(), OldKey: true}}, nil
}

func TestUseOfferedBackup(t *testing.T) {
	path := newRecoveryFile(t, recovery.Places{Folder: "/mnt/nas", Bucket: sampleBucket.URL})
	older := computer.BackupChoice{
		Request: computer.RestoreRequest{File: "/mnt/nas/older.backup.age", RecoveryFile: path},
		Made:    time.Date(2020, 2, 3, 4, 5, 0, 0, time.Local), Entries: 7,
	}
	for want, cause := range map[string]error{"newest backup that yours opens": computer.ErrWrongRecoveryFile, "several databases": errors.New("name one")} {
		f := newRestoreFixture(t, func(r fakeRestorer) computer.Restorer {
			return offeringRestorer{r, &computer.ChoiceError{Err: cause, Choices: []computer.BackupChoice{older}}}
		})
		f.dialog.OpenRecoveryFile()
		f.Submit(path)
		f.enterKey("id", "secret")
		uitest.WantText(t, f.Dialog(), want, "2020-02-03 04:05, 7 entries", older.Request.File)

		f.TapDialog("Use this backup")
		uitest.WantText(t, f.Dialog(), "2 newer backups", "need a new recovery file", "New file…")
		f.TapDialog("Restore")
		if f.request.File != older.Request.File || f.request.Bucket.KeyID != "id" {
			t.Errorf("request = %#v, want the offered backup with the typed key", f.request)
		}
	}
}

// datedRestorer previews the newest of its backups, unless a request names another.
type datedRestorer struct {
	fakeRestorer
	choices   []computer.BackupChoice
	newestErr error
}

func (r datedRestorer) PreviewRestore(_ context.Context, request computer.RestoreRequest, _ func(done, total uint64)) (computer.RestorePreview, error) {
	if request.Bucket.URL == "" {
		return computer.RestorePreview{Choices: r.choices}, r.newestErr
	}
	return computer.RestorePreview{Request: request, Choices: r.choices}, nil
}

func TestChooseBackupByDate(t *testing.T) {
	path := newRecoveryFile(t, recovery.Places{Bucket: sampleBucket.URL})
	var choices []computer.BackupChoice
	for i := range 1000 {
		made := time.Date(2026, 12, 27-i, 3, 0, 0, 0, time.Local)
		request := computer.RestoreRequest{RecoveryFile: path, Bucket: admin.Bucket{URL: sampleBucket.URL + "/" + made.Format(time.DateOnly)}}
		choices = append(choices, computer.BackupChoice{Request: request, Made: made, Entries: 7})
	}

	for _, newestErr := range []error{nil, errors.New("corrupt")} {
		f := newRestoreFixture(t, func(r fakeRestorer) computer.Restorer { return datedRestorer{r, choices, newestErr} })
		f.dialog.OpenRecoveryFile()
		f.Submit(path)
		uitest.WantNoText(t, f.Dialog(), "Choose by date…")
		f.enterKey("id", "secret")
		f.TapDialog("Choose by date…")
		uitest.WantText(t, f.Dialog(), "2026-12-27 03:00 7", "2026-12-26 03:00 7")

		f.Canvas.Focused().TypedKey(&fyne.KeyEvent{Name: fyne.KeyEnd})
		f.TapDialog("Use this backup")
		f.TapDialog("Restore")
		if got := f.request.Bucket; got.URL != choices[999].Request.Bucket.URL || got.KeyID != "id" {
			t.Errorf("request = %#v, want the oldest backup with the typed key", f.request)
		}
	}
}

func TestWrongRecoveryFileOffersAnother(t *testing.T) {
	path := newRecoveryFile(t, recovery.Places{Bucket: sampleBucket.URL})
	f := newRestoreFixture(t, func(r fakeRestorer) computer.Restorer { return datedRestorer{r, nil, computer.ErrWrongRecoveryFile} })
	f.dialog.OpenRecoveryFile()
	f.Submit(path)
	f.enterKey("id", "secret")
	uitest.WantText(t, f.Dialog(), "does not have the backup's key")

	f.Env.Restorer = fakeRestorer{request: &f.request, restore: func(context.Context) error { return nil }}
	right := newRecoveryFile(t, recovery.Places{Bucket: sampleBucket.URL})
	f.TapDialog("Choose recovery file…")
	f.Submit(right)
	f.TapDialog("Continue")
	f.TapDialog("Restore")
	if f.request.RecoveryFile != right || f.request.Bucket.Secret != "secret" {
		t.Errorf("request = %#v, want the second file with the typed key", f.request)
	}
}

// flawedRestorer has one good backup. Every other backup omits a stream, or fails with err.
type flawedRestorer struct {
	fakeRestorer
	good computer.BackupChoice
	err  error
}

func (r flawedRestorer) PreviewRestore(_ context.Context, request computer.RestoreRequest, _ func(done, total uint64)) (computer.RestorePreview, error) {
	p := computer.RestorePreview{Request: request}
	if request.File == r.good.Request.File {
		return p, nil
	}
	p.Lacking = []string{"photos"}
	p.Alternative = &r.good
	return p, r.err
}

func TestUseAlternative(t *testing.T) {
	good := computer.BackupChoice{Request: computer.RestoreRequest{File: "older.backup"}, Entries: 7}
	for want, err := range map[string]error{"it lacks “photos”": nil, "is corrupt": errors.New("the file is corrupt")} {
		f := newRestoreFixture(t, func(r fakeRestorer) computer.Restorer { return flawedRestorer{r, good, err} })
		f.dialog.Open("newest.backup")
		f.Drain()
		uitest.WantText(t, f.Dialog(), want, "best other backup", "older.backup")
		uitest.WantNoText(t, f.Dialog(), "is intact")
		if err == nil {
			uitest.WantText(t, f.Dialog(), "the incomplete backup anyway")
		}

		f.TapDialog("Use this backup")
		f.TapDialog("Restore")
		if f.request.File != good.Request.File {
			t.Errorf("request = %#v, want the alternative", f.request)
		}
	}
}
