package backups

import (
	"context"
	"path/filepath"
	"testing"
	"time"

	"fyne.io/fyne/v2/test"
	"github.com/google/go-cmp/cmp"

	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func openBackups(t *testing.T) (*screentest.Fixture[*Screen], *Screen) {
	t.Helper()
	h := screentest.New(t)
	s := screentest.Open(h, New(h.Env))
	s.Values.BackupFolder = console.Value[string]{Value: "/srv/backups", Origin: console.OriginFile}
	s.Values.BackupKeep = console.Value[int]{Value: 7, Origin: console.OriginDefault}
	s.Write("notes", "one", "two")
	s.Reload()
	return s, s.View
}

func TestBackUpNow(t *testing.T) {
	s, v := openBackups(t)
	uitest.WantText(t, v.content, "Last backup: never. Automatic backups are off.")
	test.Tap(uitest.FindButton(t, v.content, "Back up now"))
	if !v.task.Button.Disabled() {
		t.Error("button is enabled during a backup")
	}
	uitest.WantText(t, v.content, "Backing up…", "Cancel")
	s.Drain()
	s.Reload()
	uitest.WantText(t, v.content, "Backed up and verified 2 entries in 1 stream.", "(not encrypted)", "Last backup: just now", "B · 1 stream")
	uitest.WantNoText(t, v.content, "Cancel")
	if v.task.Button.Disabled() {
		t.Error("button is disabled after the backup")
	}
	s.Now = s.Now.Add(time.Hour + time.Minute)
	s.View.RefreshTimes()
	uitest.WantText(t, v.content, "Last backup: 1 h ago")
}

// fakeBackup overrides a console's BackUp method.
type fakeBackup struct {
	console.Console
	backUp func(ctx context.Context, progress func(done, total uint64)) (console.Backup, error)
}

func (b fakeBackup) BackUp(ctx context.Context, _ string, progress func(done, total uint64)) (console.Backup, error) {
	return b.backUp(ctx, progress)
}

func TestBackUpNowSavesFormFirst(t *testing.T) {
	s, v := openBackups(t)
	v.env.Console = fakeBackup{v.env.Console, func(context.Context, func(done, total uint64)) (console.Backup, error) {
		want := console.BackupChange{BackupFolder: new("~/usb"), BackupRecipient: new("age1example")}
		if diff := cmp.Diff([]console.Change{{BackupChange: want}}, s.Applied); diff != "" {
			t.Errorf("changes before the backup (-want +got):\n%s", diff)
		}
		return console.Backup{Name: "new.age", Encrypted: true}, nil
	}}
	v.form.folder.Entry.SetText("~/usb")
	v.form.recipient.Entry.SetText("age1example")
	v.form.keep.Entry.SetText("none")
	test.Tap(v.task.Button)
	s.Drain()
	uitest.WantText(t, v.content, "Backup failed: invalid number of backups")

	v.form.keep.Entry.SetText("7")
	s.Values.BackupFolder.Value, s.Values.BackupRecipient.Value = "/srv/usb", "age1example"
	test.Tap(v.task.Button)
	s.Drain()
	uitest.WantText(t, v.content, "Saved to "+filepath.FromSlash("/srv/usb/new.age")+" (encrypted).")
	uitest.WantNoText(t, v.content, "Not saved yet.")
}

func TestBackupCancelAndFailure(t *testing.T) {
	s, v := openBackups(t)
	original := v.env.Console
	v.env.Console = fakeBackup{original, func(ctx context.Context, progress func(done, total uint64)) (console.Backup, error) {
		progress(30_000_000, 80_000_000)
		s.Drain()
		uitest.WantText(t, v.content, "Writing… 30 MB of 40 MB")
		test.Tap(uitest.FindButton(t, v.content, "Cancel"))
		<-ctx.Done()
		return console.Backup{}, ctx.Err()
	}}
	test.Tap(v.task.Button)
	s.Drain()
	uitest.WantText(t, v.content, "Backup cancelled. Earlier backups are unchanged.")

	v.env.Console = fakeBackup{original, func(context.Context, func(done, total uint64)) (console.Backup, error) {
		return console.Backup{}, console.ErrBackingUp
	}}
	test.Tap(v.task.Button)
	s.Drain()
	uitest.WantText(t, v.content, "Backup failed: "+console.ErrBackingUp.Error())
}

func TestBackupSettings(t *testing.T) {
	s, v := openBackups(t)
	f := v.form
	if !f.save.Disabled() {
		t.Error("Save is enabled without changes")
	}
	uitest.WantText(t, v.content, "Saved in settings.json.")
	f.every.SetSelected("Every day")
	f.keep.Entry.SetText("none")
	test.Tap(f.save)
	uitest.WantText(t, v.content, `Invalid number of backups "none": enter 1 or more.`)
	if len(s.Applied) > 0 {
		t.Fatalf("changes = %+v, want none", s.Applied)
	}
	f.keep.Entry.SetText("14")
	f.recipient.Entry.SetText("age1example")
	uitest.WantText(t, v.content, "Not saved yet.")
	s.Reply = "A backup is made every 24h."
	s.Values.BackupEvery = console.Value[time.Duration]{Value: format.Day, Origin: console.OriginFile}
	s.Values.BackupKeep = console.Value[int]{Value: 14, Origin: console.OriginFile}
	s.Values.BackupRecipient = console.Value[string]{Value: "age1example", Origin: console.OriginFile}
	test.Tap(f.save)
	s.Drain()
	want := console.Change{BackupChange: console.BackupChange{BackupEvery: new(format.Day), BackupKeep: new(14), BackupRecipient: new("age1example")}}
	if diff := cmp.Diff([]console.Change{want}, s.Applied); diff != "" {
		t.Errorf("changes (-want +got):\n%s", diff)
	}
	uitest.WantText(t, v.content, "A backup is made every 24h.")
	if !f.save.Disabled() {
		t.Error("Save is enabled after saving")
	}

	// A custom interval is preserved.
	s.Values.BackupEvery.Value = 36 * time.Hour
	s.Reload()
	if f.every.Selected != "Every 36h" || !f.save.Disabled() {
		t.Errorf("interval = %q, want 36h and nothing to save", f.every.Selected)
	}
}

// A value from the environment is read-only.
func TestBackupSettingsFixed(t *testing.T) {
	s, v := openBackups(t)
	s.Values.BackupEvery = console.Value[time.Duration]{Value: time.Hour, Origin: console.OriginEnvironment}
	s.Reload()
	if v.form.everyFrame.Visible() {
		t.Error("a fixed interval is editable")
	}
	uitest.WantText(t, v.content, "Every hour", "Set by an environment variable")
}

func TestBackupLabels(t *testing.T) {
	now := time.Date(2026, 3, 4, 12, 0, 0, 0, time.Local)
	for want, b := range map[string]console.Backups{
		"Last backup: never. Automatic backups are off.":      {},
		"Last backup: 2 h ago. Next: 13:30.":                  {Last: now.Add(-2 * time.Hour), Next: now.Add(90 * time.Minute)},
		"Last backup: yesterday. Next: 2026-03-05 08:00.":     {Last: now.Add(-format.Day), Next: now.Add(20 * time.Hour)},
		"Last backup: just now. Next: now.":                   {Last: now, Next: now},
		"Last backup: 10 days ago. A backup is running.":      {Last: now.Add(-10 * format.Day), Running: true},
		"Last backup: 2026-02-01. Automatic backups are off.": {Last: time.Date(2026, 2, 1, 9, 0, 0, 0, time.Local)},
		"Last backup: never. Next: 2027-03-04 12:00.":         {Next: now.AddDate(1, 0, 0)},
	} {
		if got := backupTimes(b, now); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	b := console.Backup{Made: now, Bytes: 3_200_000, Streams: 4, Encrypted: true, Lacking: make([]console.StreamRef, 2)}
	if got := backupLine(b); got != "2026-03-04 12:00 · 3.2 MB · 4 streams · encrypted · omits 2 corrupt streams" {
		t.Errorf("backupLine = %q", got)
	}
	if got := backupProgress(50_000_000, 80_000_000); got != "Verifying… 10 MB of 40 MB" {
		t.Errorf("backupProgress = %q", got)
	}
}

func TestManyBackups(t *testing.T) {
	s, v := openBackups(t)
	state := console.Backups{Failed: "Backup failed: the share is not mounted."}
	for i := range maxListedBackups + 2 {
		state.Kept = append(state.Kept, console.Backup{Made: s.Now.Add(-time.Duration(i) * format.Day), Streams: 1})
	}
	v.show(state, s.Values.BackupValues)
	uitest.WantText(t, v.content, "and 2 older backups", "the share is not mounted.")
}
