package backups

import (
	"context"
	"errors"
	"testing"
	"time"

	"hearth/internal/admin"
	"hearth/internal/recovery"
	"hearth/relay/console"
	"hearth/ui/internal/uitest"
)

// offeringRestorer fails unless a request names the backup that it offers.
type offeringRestorer struct {
	fakeRestorer
	offer *console.ChoiceError
}

func (r offeringRestorer) PreviewRestore(_ context.Context, request console.RestoreRequest, _ func(done, total uint64)) (console.RestorePreview, error) {
	if request.File != r.offer.Choices[0].Request.File {
		return console.RestorePreview{}, r.offer
	}
	return console.RestorePreview{Request: request, Newer: console.NewerBackups{Count: 2, Newest: time.Now(), OldKey: true}}, nil
}

func TestUseOfferedBackup(t *testing.T) {
	path := newRecoveryFile(t, recovery.Places{Folder: "/mnt/nas", Bucket: sampleBucket.URL})
	older := console.BackupChoice{
		Request: console.RestoreRequest{File: "/mnt/nas/older.backup.age", RecoveryFile: path},
		Made:    time.Date(2020, 2, 3, 4, 5, 0, 0, time.Local), Entries: 7,
	}
	for want, cause := range map[string]error{"newest backup that yours opens": admin.ErrWrongRecoveryFile, "several databases": errors.New("name one")} {
		f := newRestoreFixture(t, func(r fakeRestorer) console.Restorer {
			return offeringRestorer{r, &console.ChoiceError{Err: cause, Choices: []console.BackupChoice{older}}}
		})
		f.dialog.OpenRecoveryFile()
		f.Submit(path)
		f.enterKey("id", "secret")
		uitest.WantText(t, f.Dialog(), want, "2020-02-03 04:05, 7 entries", older.Request.File)

		f.TapDialog("Use this backup")
		uitest.WantText(t, f.Dialog(), "2 newer backups", "use the old key again", "New file…")
		f.TapDialog("Restore")
		if f.request.File != older.Request.File || f.request.Bucket.KeyID != "id" {
			t.Errorf("request = %#v, want the offered backup with the typed key", f.request)
		}
	}
}
