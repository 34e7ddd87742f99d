package backups

import (
	"context"
	"errors"
	"os"
	"testing"
	"time"

	"fyne.io/fyne/v2/test"
	"github.com/google/go-cmp/cmp"

	"hearth/relay/admin"
	"hearth/relay/backup"
	"hearth/ui/internal/format"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func openBackups(t *testing.T) (*screentest.Fixture[*Screen], *Screen) {
	t.Helper()
	h := screentest.New(t)
	h.Env.Restore = func(string) {}
	h.Env.RestoreBucket = func(admin.Bucket) {}
	s := screentest.Open(h, New(h.Env, h.Frame))
	s.Values.BackupFolder = admin.Value[string]{Value: "/srv/backups", Origin: admin.OriginFile}
	s.Values.BackupKeep = admin.Value[int]{Value: 7, Origin: admin.OriginDefault}
	s.Values.BackupKeepWeekly.Origin = admin.OriginDefault
	s.Values.BackupKeepMonthly.Origin = admin.OriginDefault
	s.Write("notes", "one", "two")
	s.Reload()
	return s, s.View
}

// openSettings is like openBackups for the second tab.
func openSettings(t *testing.T) (*screentest.Fixture[*Screen], *Screen) {
	t.Helper()
	s, v := openBackups(t)
	uitest.TapText(t, v.content, "Backup settings")
	return s, v
}

func TestBackUpNow(t *testing.T) {
	s, v := openBackups(t)
	uitest.WantText(t, v.content, "Last backup: never. Automatic backups are off.")
	test.Tap(uitest.FindButton(t, v.MainAction(), "Back up now"))
	if !v.task.Button.Disabled() {
		t.Error("button is enabled during a backup")
	}
	uitest.WantText(t, v.content, "Backing up…", "Cancel")
	s.Drain()
	s.Reload()
	uitest.WantText(t, v.content, "Backed up and verified.", "(not encrypted)", "Last backup: just now", "At home", v.state.home.Kept[0].Name)
	var chosen string
	s.Env.Restore = func(path string) { chosen = path }
	uitest.TapText(t, v.content, "Restore…")
	if _, err := os.Stat(chosen); err != nil {
		t.Errorf("Restore… opens %q: %v", chosen, err)
	}
	uitest.WantNoText(t, v.content, "Cancel")
	if v.task.Button.Disabled() {
		t.Error("button is disabled after the backup")
	}
	s.Now = s.Now.Add(time.Hour + time.Minute)
	s.View.RefreshTimes()
	uitest.WantText(t, v.content, "Last backup: 1 h ago")
}

// fakeBackup overrides an owner's BackUp method.
type fakeBackup struct {
	admin.Owner
	backUp func(ctx context.Context, progress func(done, total uint64)) (admin.Backup, error)
}

func (b fakeBackup) BackUp(ctx context.Context, _ string, progress func(done, total uint64)) (admin.Backup, error) {
	return b.backUp(ctx, progress)
}

func TestBackupCancelAndFailure(t *testing.T) {
	s, v := openBackups(t)
	original := v.env.Owner
	v.env.Owner = fakeBackup{original, func(ctx context.Context, progress func(done, total uint64)) (admin.Backup, error) {
		progress(30_000_000, 80_000_000)
		s.Drain()
		uitest.WantText(t, v.content, "Writing… 30 MB of 40 MB")
		test.Tap(uitest.FindButton(t, v.content, "Cancel"))
		<-ctx.Done()
		return admin.Backup{}, ctx.Err()
	}}
	test.Tap(v.task.Button)
	s.Drain()
	uitest.WantText(t, v.content, "Backup cancelled. Earlier backups are unchanged.")

	v.env.Owner = fakeBackup{original, func(context.Context, func(done, total uint64)) (admin.Backup, error) {
		return admin.Backup{}, admin.ErrBackingUp
	}}
	test.Tap(v.task.Button)
	s.Drain()
	uitest.WantText(t, v.content, "Backup failed. Another backup is running")
}

// Only a full disk makes incremental backups a remedy.
func TestFailureNamesRemedy(t *testing.T) {
	s, v := openBackups(t)
	fail := func(err error) {
		v.env.Owner = fakeBackup{v.env.Owner, func(context.Context, func(done, total uint64)) (admin.Backup, error) {
			return admin.Backup{}, err
		}}
		test.Tap(v.task.Button)
		s.Drain()
	}

	fail(&backup.MissingError{Folder: "/nas"})
	uitest.WantText(t, v.content, "Backup failed. Backup folder /nas is not available. Mount")
	uitest.WantNoText(t, v.content, incrementalLabel)

	fail(errors.New("free some space"))
	uitest.WantNoText(t, v.content, incrementalLabel)

	fail(&backup.NoSpaceError{Folder: "/nas", Need: 2, Free: 1})
	uitest.TapText(t, v.content, incrementalLabel)
	s.TapDialog("Copy only new files")
	wantChanges(t, s.Harness, admin.BackupChange{BackupIncremental: new(true)})
}

func TestProblemReplacesEarlierSuccess(t *testing.T) {
	s, v := openBackups(t)
	test.Tap(v.task.Button)
	s.Drain()
	s.Reload()

	state := v.state
	state.home.Failed = "Backup failed: the share is not mounted."
	v.show(state)
	uitest.WantText(t, v.content, "the share is not mounted.")
	uitest.WantNoText(t, v.content, "Backed up and verified")
}

func TestSuccessEndsWithItsBackup(t *testing.T) {
	s, v := openBackups(t)
	test.Tap(v.task.Button)
	s.Drain()
	s.Reload()

	state := v.state
	state.home.Kept = nil
	state.home.Last = time.Time{}
	v.show(state)
	uitest.WantNoText(t, v.content, "Backed up and verified")
}

func wantChanges(t *testing.T, h *screentest.Harness, want ...admin.BackupChange) {
	t.Helper()
	var got []admin.BackupChange
	for _, c := range h.Applied {
		got = append(got, c.BackupChange)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("changes (-want +got):\n%s", diff)
	}
}

func TestTurnOffEncryption(t *testing.T) {
	s, v := openSettings(t)
	s.Values.BackupRecipient.Value = "age1sample"
	s.Reload()
	uitest.WantText(t, v.content, "On, key sample")
	uitest.TapText(t, v.content, "Turn off…")
	s.TapDialog("Turn off")
	wantChanges(t, s.Harness, admin.BackupChange{BackupRecipient: new("")})
}

func TestTurnOffEncryptionWithoutKey(t *testing.T) {
	s, v := openSettings(t)
	uitest.WantNoText(t, v.content, "Turn off…")

	v.form.show(s.Values, admin.Backups{KeyMissing: true})
	uitest.WantText(t, v.content, "Key missing")
	uitest.TapText(t, v.content, "Turn off…")
	s.TapDialog("Turn off")
	wantChanges(t, s.Harness, admin.BackupChange{BackupRecipient: new("")})
}

func TestBackupLabels(t *testing.T) {
	now := time.Date(2026, 3, 4, 12, 0, 0, 0, time.Local)
	for want, b := range map[string]admin.Backups{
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
	if got := backupProgress(50_000_000, 80_000_000); got != "Verifying… 10 MB of 40 MB" {
		t.Errorf("backupProgress = %q", got)
	}
}

func TestRelayPath(t *testing.T) {
	for folder, want := range map[string]string{"/": "/a", "/srv/b": "/srv/b/a", `D:\`: `D:\a`, `\\nas\b`: `\\nas\b\a`} {
		if got := relayPath(folder, "a"); got != want {
			t.Errorf("relayPath(%q) = %q, want %q", folder, got, want)
		}
	}
}
