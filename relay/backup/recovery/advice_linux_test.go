package recovery

import (
	"testing"

	"hearth/internal/data/diskspace"
	"hearth/internal/testutil/mounttest"
)

func TestOnRelay(t *testing.T) {
	data := t.TempDir()
	t.Setenv("HOME", data)
	disk := mounttest.OtherDisk(t)

	for path, want := range map[string]bool{
		data + "/new/recovery.txt": true,
		"/recovery.txt":            true,
		"/dev/shm/recovery.txt":    true,
		disk + "/new/recovery.txt": diskspace.SameDisk(disk, "/"),
	} {
		if got := OnRelay(path, data); got != want {
			t.Errorf("%s: got %t, want %t", path, got, want)
		}
	}
}
