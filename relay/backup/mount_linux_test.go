package backup_test

import (
	"errors"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"hearth/internal/testutil/mounttest"
	"hearth/relay/backup"
)

// The empty mount point of an unplugged disk is not marked again, but a second disk is.
func TestUnpluggedDisk(t *testing.T) {
	for _, saved := range []bool{true, false} {
		point := t.TempDir()
		unplug := mounttest.Tmpfs(t, point, "4m")
		m := backup.Maker{Source: newStore(t), Relay: relayID, Dir: t.TempDir()}
		plan := backup.Plan{Folder: t.TempDir(), Keep: 2}
		if saved {
			plan.Folder = point
		}

		// Each run of a cron job is a new process.
		cron := func() error {
			mgr := backup.NewManager(m, plan, discard(), nil)
			if err := mgr.Change(plan, true); err != nil {
				return err
			}
			_, err := mgr.BackUp(t.Context(), point, nil)
			return err
		}
		if err := cron(); err != nil {
			t.Fatal(err)
		}

		unplug()
		err := cron()
		wantError[*backup.MissingError](t, err)
		if left := names(t, point); len(left) > 0 || !strings.Contains(err.Error(), "nothing is mounted at "+point) {
			t.Errorf("got %v and the files %q", err, left)
		}

		mounttest.Tmpfs(t, point, "4m")
		if err := cron(); err != nil {
			t.Errorf("second disk: %v", err)
		}
	}
}

// An earlier release has recorded no mount point, so a start must.
func TestUnpluggedAfterUpgrade(t *testing.T) {
	plan := backup.Plan{Folder: t.TempDir(), Keep: 2}
	unplug := mounttest.Tmpfs(t, plan.Folder, "4m")
	s := newStore(t)
	backUp(t, newManager(t, s, plan), plan.Folder)

	mgr := backup.NewManager(backup.Maker{Source: s, Relay: relayID, Dir: t.TempDir()}, plan, discard(), nil)
	mgr.Refresh()
	unplug()
	wantError[*backup.MissingError](t, mgr.Change(plan, true))

	mgr.Refresh()
	if !mgr.State().Absent {
		t.Error("the disk of an empty mount point is not absent")
	}

	mounttest.Tmpfs(t, plan.Folder, "4m")
	mgr.Refresh()
	if mgr.State().Absent {
		t.Error("a disk without the backups is absent")
	}
}

// Keeping fewer backups makes room on a full disk, but never costs the last one.
func TestKeepFewerOnFullDisk(t *testing.T) {
	plan := backup.Plan{Folder: t.TempDir(), Keep: 3}
	mounttest.Tmpfs(t, plan.Folder, "4m") // for three backups
	s := newStore(t)
	mgr := newManager(t, s, plan)
	for range 3 {
		backUp(t, mgr, plan.Folder)
	}
	keep := func(n int) (backup.Kept, error) {
		plan.Keep = n
		if err := mgr.Change(plan, true); err != nil {
			t.Fatal(err)
		}
		return mgr.BackUp(t.Context(), "", nil)
	}

	if _, err := keep(3); !errors.Is(err, syscall.ENOSPC) || !strings.Contains(err.Error(), "keep fewer backups") {
		t.Errorf("got %v, want a full disk with advice", err)
	}
	last, err := keep(2)
	if err != nil || len(mgr.State().Kept) != 2 {
		t.Fatalf("got %v and %+v, want two backups", err, mgr.State().Kept)
	}

	write(t, s, "photos", 5, 400_000)
	if _, err := keep(1); !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("got %v, want a full disk", err)
	}
	wantBackups(t, mgr.State().Kept, last)
	contents(t, filepath.Join(plan.Folder, last.Name), nil)
}
