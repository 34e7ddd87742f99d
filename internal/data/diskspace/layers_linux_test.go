package diskspace_test

import (
	"errors"
	"fmt"
	"os"
	"testing"

	"golang.org/x/sys/unix"

	"hearth/internal/data/diskspace"
	"hearth/internal/testutil/mounttest"
	"hearth/internal/testutil/needtest"
)

// An image, and an overlay that writes into that image, are on the disk of the image's file.
func TestImageAndOverlayAreNoOtherDisk(t *testing.T) {
	image, _ := mounttest.Ext4(t)
	host, overlay := t.TempDir(), t.TempDir()
	if err := errors.Join(os.Mkdir(image+"/new files", 0o700), os.Mkdir(image+"/work", 0o700)); err != nil {
		t.Fatal(err)
	}

	options := fmt.Sprintf("lowerdir=%s,upperdir=%s/new files,workdir=%[2]s/work", t.TempDir(), image)
	if err := unix.Mount("overlay", overlay, "overlay", 0, options); err != nil {
		needtest.Missing(t, "needs overlayfs: %v", err)
	}
	t.Cleanup(func() {
		if err := unix.Unmount(overlay, 0); err != nil {
			t.Error(err)
		}
	})

	other := mounttest.OtherDisk(t)
	for name, dir := range map[string]string{"image": image, "overlay": overlay} {
		if !diskspace.SameDisk(dir, host) || !diskspace.SameDisk(host, dir) {
			t.Errorf("the %s counts as another disk than its host", name)
		}
		if diskspace.SameDisk(dir, other) {
			t.Errorf("the %s counts as an unrelated disk", name)
		}
		if got, want := diskspace.InMemory(dir), diskspace.InMemory(host); got != want {
			t.Errorf("the %s is in memory: %t, want %t like its host", name, got, want)
		}
	}
}
