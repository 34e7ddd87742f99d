package backup_test

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"filippo.io/age"

	"hearth/relay/backup"
)

// start runs the manager in the background until stop is called.
func start(t *testing.T, mgr *backup.Manager) (stop func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		mgr.Run(ctx)
	}()
	return func() { cancel(); <-ended }
}

// advance advances the synctest clock, waits for due backups and returns the number of
// backups.
func advance(mgr *backup.Manager, d time.Duration) int {
	synctest.Sleep(d)
	return len(mgr.State().Kept)
}

// Backups follow the interval after the startup delay. Missed backups are caught up once.
func TestSchedule(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, plan := newStore(t), backup.Plan{Folder: filepath.Join(t.TempDir(), "own"), Own: true, Every: 24 * time.Hour, Keep: 100}
		mgr := newManager(t, s, plan)
		stop := start(t, mgr)
		if n := advance(mgr, 90*time.Second); n != 0 {
			t.Errorf("during startup delay: got %d backups, want 0", n)
		}
		if next := time.Until(mgr.State().Next); next <= 0 || next > time.Minute {
			t.Errorf("first backup in %v, want within a minute", next)
		}
		if n := advance(mgr, time.Minute); n != 1 {
			t.Errorf("after startup delay: got %d backups, want 1", n)
		}
		if n := advance(mgr, 23*time.Hour); n != 1 {
			t.Errorf("before the next is due: got %d backups, want 1", n)
		}
		if n := advance(mgr, 9*24*time.Hour+2*time.Hour); n != 11 {
			t.Errorf("after ten days: got %d backups, want 11", n)
		}
		stop()
		time.Sleep(5*24*time.Hour + time.Hour)

		mgr = newManager(t, s, plan)
		stop = start(t, mgr)
		defer stop()
		if n := advance(mgr, time.Hour); n != 12 {
			t.Errorf("after five days of downtime: got %d backups, want 12", n)
		}
		if n := advance(mgr, 22*time.Hour); n != 12 {
			t.Errorf("before the next is due: got %d backups, want 12", n)
		}
		if n := advance(mgr, 2*time.Hour); n != 13 {
			t.Errorf("a day after restart: got %d backups, want 13", n)
		}

		// A new interval applies immediately, and 0 disables the schedule.
		plan.Every = time.Hour
		if err := mgr.Change(plan, false); err != nil {
			t.Fatal(err)
		}
		if n := advance(mgr, 3*time.Hour+time.Minute); n != 16 {
			t.Errorf("after three hours: got %d backups, want 16", n)
		}
		plan.Every = 0
		if err := mgr.Change(plan, false); err != nil {
			t.Fatal(err)
		}
		if n := advance(mgr, 1000*time.Hour); n != 16 || !mgr.State().Next.IsZero() {
			t.Errorf("schedule disabled: got %d backups, want 16 and none scheduled", n)
		}
	})
}

// Failures are reported and retried. A share that returns with a recent backup does not
// trigger a new one.
func TestRetry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, share := newStore(t), filepath.Join(t.TempDir(), "share")
		if err := os.Mkdir(share, 0o700); err != nil {
			t.Fatal(err)
		}
		plan := backup.Plan{Folder: share, Every: 24 * time.Hour, Keep: 100}
		mgr := newManager(t, s, backup.Plan{Keep: 1})
		if err := mgr.Change(plan, false); err != nil {
			t.Fatal(err)
		}
		unmount := func() {
			if err := os.Rename(share, share+".away"); err != nil {
				t.Fatal(err)
			}
		}
		remount := func() {
			if err := os.Rename(share+".away", share); err != nil {
				t.Fatal(err)
			}
		}
		unmount()
		stop := start(t, mgr)
		if n := advance(mgr, time.Hour); n != 0 {
			t.Errorf("while unmounted: got %d backups, want 0", n)
		}
		wantError[*backup.MissingError](t, mgr.State().Failed)
		remount()
		if n := advance(mgr, 11*time.Minute); n != 1 || mgr.State().Failed != nil {
			t.Errorf("after remount: got %d backups, error %v; want 1, nil", n, mgr.State().Failed)
		}
		stop()

		unmount()
		mgr = newManager(t, s, plan)
		stop = start(t, mgr)
		defer stop()
		advance(mgr, time.Minute)
		if mgr.State().Failed != nil {
			t.Errorf("during startup delay: Failed = %v, want nil", mgr.State().Failed)
		}
		advance(mgr, 2*time.Minute) // long before a backup is due
		wantError[*backup.MissingError](t, mgr.State().Failed)
		remount()
		if n := advance(mgr, time.Hour); n != 1 || mgr.State().Failed != nil {
			t.Errorf("after second remount: got %d backups, error %v; want 1, nil", n, mgr.State().Failed)
		}
	})
}

// A backup dated far in the future does not postpone the next one.
func TestClockSetBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, plan := newStore(t), backup.Plan{Folder: filepath.Join(t.TempDir(), "own"), Own: true, Every: 24 * time.Hour, Keep: 100}
		mgr := newManager(t, s, plan)
		backUp(t, mgr, "")
		marker := filepath.Join(plan.Folder, "hearth-backups.json")
		data, err := os.ReadFile(marker)
		if err == nil {
			err = os.WriteFile(marker, backup.Postdate(data), 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
		mgr = newManager(t, s, plan)
		stop := start(t, mgr)
		defer stop()
		if n := advance(mgr, time.Hour); n != 2 {
			t.Errorf("after an hour: got %d backups, want 2", n)
		}
		if n := advance(mgr, 24*time.Hour); n != 3 {
			t.Errorf("after a day: got %d backups, want 3", n)
		}
	})
}

func TestNewKeyMakesBackupDue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		plan := backup.Plan{Folder: filepath.Join(t.TempDir(), "own"), Own: true, Every: 24 * time.Hour, Keep: 100}
		mgr := newManager(t, newStore(t), plan)
		defer start(t, mgr)()
		advance(mgr, time.Hour+time.Second)

		for want := 2; want <= 3; want++ {
			key, err := age.GenerateX25519Identity()
			if err != nil {
				t.Fatal(err)
			}

			plan.Recipient = key.Recipient().String()
			if err := mgr.Change(plan, false); err != nil {
				t.Fatal(err)
			}
			if soon, later := advance(mgr, time.Minute), advance(mgr, time.Hour); soon != want || later != want {
				t.Fatalf("got %d and then %d backups, want %d", soon, later, want)
			}
		}
	})
}

func TestReportedDamageMakesOneBackupDue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		mgr := newManager(t, newStore(t), backup.Plan{Folder: filepath.Join(t.TempDir(), "own"), Own: true, Every: 24 * time.Hour, Keep: 100})
		defer start(t, mgr)()
		advance(mgr, time.Hour+time.Second)

		mgr.ReportDamage("", mgr.State().Kept[0].Name, nil)
		if soon, later := advance(mgr, time.Second), advance(mgr, time.Hour); soon != 2 || later != 2 {
			t.Fatalf("got %d and then %d backups, want 2", soon, later)
		}
	})
}
