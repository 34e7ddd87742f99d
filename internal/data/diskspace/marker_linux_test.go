package diskspace_test

import (
	"os"
	"testing"

	"hearth/internal/base/testhook"
	"hearth/internal/data/diskspace"
	"hearth/internal/testutil/mounttest"
)

func TestReleaseIgnoresTheDiskMarker(t *testing.T) {
	dir, err := os.MkdirTemp("/dev/shm", "disk") //nolint:usetesting // t.TempDir cannot choose the file system
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(dir)

	mounttest.MarkDisk(t, dir)
	if diskspace.InMemory(dir) {
		t.Error("in a test, the marked folder is in memory")
	}

	defer func(name string) { testhook.DiskMarker = name }(testhook.DiskMarker)
	testhook.DiskMarker = ""
	if !diskspace.InMemory(dir) {
		t.Error("in a release, the marked folder counts as a disk")
	}
}
