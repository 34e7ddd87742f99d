package mounttest

import (
	"os"
	"path/filepath"
	"testing"

	"hearth/internal/base/testhook"
	"hearth/internal/data/diskspace"
	"hearth/internal/testutil/needtest"
)

// The Makefile gives the linker the same name for a program under test.
func init() { testhook.DiskMarker = ".hearth-test-disk" }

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

	MarkDisk(t, disk)
	return disk
}

// MarkDisk makes dir and the folders below it count as a disk, even if they are in memory.
func MarkDisk(t testing.TB, dir string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, testhook.DiskMarker), nil, 0o600); err != nil {
		t.Fatal(err)
	}
}
