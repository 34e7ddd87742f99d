package mounttest

import (
	"os"
	"testing"

	"hearth/internal/data/diskspace"
	"hearth/internal/testutil/needtest"
)

// OtherDisk returns a temporary folder on another disk than the test's other files. It needs no
// root, and skips the test except on Linux.
func OtherDisk(t testing.TB) string {
	t.Helper()
	needtest.Platform(t, "linux")

	parent := "/dev/shm"
	if diskspace.SameDisk(parent, os.TempDir()) {
		parent = "/var/tmp"
	}

	disk, err := os.MkdirTemp(parent, "disk") //nolint:usetesting // t.TempDir cannot choose the file system
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(disk) })
	return disk
}
