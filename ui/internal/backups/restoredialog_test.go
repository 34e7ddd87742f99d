package backups

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"fyne.io/fyne/v2"

	"hearth/relay/admin/computer"
	"hearth/relay/backup/recovery"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

type fakeRestorer struct {
	computer.Restorer
	service bool
	preview computer.RestorePreview
	restore func(context.Context) error
	request *computer.RestoreRequest // if not nil, receives the restore's request
}

func (fakeRestorer) LinkedDatabase() string { return "" }
func (fakeRestorer) CloseBackup()           {}

func (fakeRestorer) ListBackup(context.Context, computer.RestoreRequest, func(done, total uint64)) (computer.BackupContents, error) {
	return computer.BackupContents{}, nil
}

func (r fakeRestorer) PreviewRestore(context.Context, computer.RestoreRequest, func(done, total uint64)) (computer.RestorePreview, error) {
	return r.preview, nil
}

func (r fakeRestorer) Restore(ctx context.Context, request computer.RestoreRequest, _ func(done, total uint64)) error {
	if r.request != nil {
		*r.request = request
	}
	return r.restore(ctx)
}

func (r fakeRestorer) RestoreCommand(request computer.RestoreRequest) (string, error) {
	if !r.service {
		return "", nil
	}
	return request.RecoveryFile + " " + request.File, nil
}

func TestPreviewText(t *testing.T) {
	uitest.UseApp()
	p := computer.RestorePreview{
		Affected: 1, LostKeys: []string{"a", "b", "c", "d", "e", "f"}, ActivatedKeys: []string{"Phone"}, Lacking: []string{"log"},
		OmittedSettings: []string{"offsite_bucket", "share"},
		Streams:         []computer.StreamChange{{Space: "work", Name: "notes", Before: 1200, After: 3, Result: "ends earlier", Affected: true}},
	}
	w := uitest.NewWindow(t)
	w.SetContent(preview{RestorePreview: p}.content(nil))
	w.Resize(fyne.NewSize(dialogWidth, 500))
	uitest.WantText(t, w.Content(), "work / notes 1,200 3 ends earlier", "changes of 1 folder or app", "pair again: “a”, “b”, “c”, “d” and 2 more", "access to “Phone”", "no intact copy of “log”")
	uitest.WantText(t, w.Content(), "synced folders do not change", "use History", "are left out: offsite_bucket, share")
	p.PairAgain, p.Unreadable = true, true
	w.SetContent(preview{RestorePreview: p}.content(nil))
	w.Resize(fyne.NewSize(dialogWidth, 500))
	uitest.WantText(t, w.Content(), "All devices must pair again", "cannot be read", "unknown 3 restored")
}

func TestIncompleteBackupNeedsConsent(t *testing.T) {
	h := screentest.New(t)
	restorer := fakeRestorer{request: new(computer.RestoreRequest), restore: func(context.Context) error { return nil }}
	restorer.preview.LackingBlobs = []string{"photos"}
	h.Env.Restorer = restorer
	NewRestoreDialog(h.Env, h.Frame, func() {}, func(*Restored) {}).Open("a.backup")
	h.Drain()

	uitest.WantText(t, h.Dialog(), "is incomplete", "damaged files in these folders: “photos”", "in another place or from an earlier one")
	h.TapDialog("Restore anyway")
	if restorer.request.File != "a.backup" {
		t.Error("the backup was not restored")
	}
}

func TestDamagedPackNeedsNoConsent(t *testing.T) {
	h := screentest.New(t)
	var restorer fakeRestorer
	restorer.preview.Made = h.Now
	restorer.preview.DamagedPacks = 1
	h.Env.Restorer = restorer
	NewRestoreDialog(h.Env, h.Frame, func() {}, func(*Restored) {}).Open("a.backup")
	h.Drain()

	uitest.WantText(t, h.Dialog(), "is damaged, but its history is complete and verified.")
	uitest.WantNoText(t, h.Dialog(), "anyway")
}

type summaryRestorer struct {
	computer.Restorer
	summary computer.RestoreSummary
}

func (r summaryRestorer) LastRestore() computer.RestoreSummary { return r.summary }

func TestNoteNamesSharingAndAdministrators(t *testing.T) {
	h := screentest.New(t)
	h.Env.Restorer = summaryRestorer{summary: computer.RestoreSummary{Restored: time.Now(), DemotedKeys: []string{"laptop"}, NotShared: true, NewRelay: true, LacksSecrets: true}}
	note := NewRestoreNote(h.Env)
	note.Load()()

	w := uitest.NewWindow(t)
	w.SetContent(note.Content)
	w.Resize(fyne.NewSize(dialogWidth, 200))
	uitest.WantText(t, w.Content(), "Share on this network", "chosen again; the backup had “laptop”. Choose them under Devices.")
	uitest.WantNoText(t, w.Content(), "kept")
	uitest.WantText(t, w.Content(), "left-off directories are not in backups", "omit the secrets")

	h.Env.Restorer = summaryRestorer{summary: computer.RestoreSummary{Restored: time.Now(), Aside: "before-restore-1"}}
	note.Load()()
	uitest.WantNoText(t, w.Content(), "not in backups")
}

// The outcome decides what the dialog says, because Cancel can come too late.
func TestRestoreOutcomeAfterCancel(t *testing.T) {
	h := screentest.New(t)
	var outcome error
	var finished []bool
	h.Env.Restorer = fakeRestorer{restore: func(ctx context.Context) error {
		h.TapDialog("Cancel")
		<-ctx.Done()
		return outcome
	}}
	NewRestoreDialog(h.Env, h.Frame, func() {}, func(r *Restored) { finished = append(finished, r != nil) }).Open("a.backup")
	h.Drain()
	for want, err := range map[string]error{"Your data is unchanged.": context.Canceled, "Disk full.": errors.New("disk full")} {
		outcome = err
		h.TapDialog("Restore")
		uitest.WantText(t, h.Dialog(), want)
		h.TapDialog("Try again")
	}
	outcome = nil
	h.TapDialog("Restore")
	if h.Dialog() != nil || !slices.Equal(finished, []bool{false, false, true}) {
		t.Errorf("outcomes = %v, want two failures, a success and no dialog", finished)
	}
}

func TestServiceShowsCommand(t *testing.T) {
	h := screentest.New(t)
	h.Env.Restorer = fakeRestorer{service: true}
	key := newRecoveryFile(t, recovery.Places{})
	NewRestoreDialog(h.Env, h.Frame, nil, nil).Open("a.backup.age")
	h.TapDialog("Choose recovery file…")
	h.Submit(key)
	h.TapDialog("Copy command")
	if got := fyne.CurrentApp().Clipboard().Content(); got != key+" a.backup.age" {
		t.Errorf("clipboard = %q, want the command for both files", got)
	}
}

func TestLinkedRelayShowsCommand(t *testing.T) {
	h := screentest.New(t)
	h.Env.Restorer = fakeRestorer{service: true}
	d := NewRestoreDialog(h.Env, h.Frame, nil, nil)
	for path, want := range map[string]string{"": " BACKUP-FILE", "/disk/a.backup.age": "RECOVERY-FILE /disk/a.backup.age"} {
		d.OpenRemote(path)
		h.Drain()
		h.TapDialog("Copy command")
		if got := fyne.CurrentApp().Clipboard().Content(); got != want {
			t.Errorf("clipboard = %q, want %q", got, want)
		}
		h.TapDialog("Close")
	}
}

func TestVerdictSaysWhatWasRead(t *testing.T) {
	for _, unread := range []bool{false, true} {
		got := preview{UnreadBlobs: unread}.verdict()
		if strings.Contains(got, "intact") == unread || strings.Contains(got, "the restore verifies it") != unread {
			t.Errorf("with unread blobs = %t: %q", unread, got)
		}
	}
}
