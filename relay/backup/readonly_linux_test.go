package backup_test

import (
	"errors"
	"syscall"
	"testing"

	"hearth/internal/testutil/mounttest"
	"hearth/relay/backup"
)

// A read-only folder yields an AccessError.
func TestReadOnlyFolder(t *testing.T) {
	disk := t.TempDir()
	mounttest.Tmpfs(t, disk, "4m")
	remount := func(flags uintptr) {
		if err := syscall.Mount("tmpfs", disk, "tmpfs", syscall.MS_REMOUNT|flags, ""); err != nil {
			t.Fatal(err)
		}
	}
	s := newStore(t)
	mgr := newManager(t, s, backup.Plan{Folder: disk, Keep: 5})
	remount(syscall.MS_RDONLY)
	wantError[*backup.AccessError](t, mgr.Change(backup.Plan{Folder: disk, Keep: 5}, true))
	remount(0)
	backUp(t, mgr, disk)
	remount(syscall.MS_RDONLY)
	_, err := mgr.BackUp(t.Context(), "", nil)
	wantError[*backup.AccessError](t, err)
	if !errors.Is(err, syscall.EROFS) {
		t.Error(err)
	}
	remount(0)
	backUp(t, mgr, "")
}
