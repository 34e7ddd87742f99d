package backup_test

import (
	"errors"
	"os"
	"syscall"
	"testing"

	"hearth/relay/backup"
)

// A read-only folder yields an AccessError.
func TestReadOnlyFolder(t *testing.T) {
	if testing.Short() || os.Geteuid() != 0 {
		t.Skip("mounts a tmpfs: needs root and no -short")
	}
	disk := t.TempDir()
	if err := syscall.Mount("tmpfs", disk, "tmpfs", 0, "size=4m"); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := syscall.Unmount(disk, 0); err != nil {
			t.Error(err)
		}
	})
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
