package mounttest

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"hearth/internal/testutil/needtest"
)

// PowerDisk is an ext4 image of 16 MiB whose power a test can cut.
type PowerDisk struct {
	Dir string // the mount point

	t       *testing.T
	image   string
	written []byte // the image at the cut
}

// NewPowerDisk mounts a new image, or skips the test.
func NewPowerDisk(t *testing.T) *PowerDisk {
	t.Helper()
	needtest.Root(t)

	d := &PowerDisk{Dir: t.TempDir(), t: t, image: filepath.Join(t.TempDir(), "image")}
	if err := exec.Command("mkfs.ext4", "-q", d.image, "16M").Run(); err != nil {
		needtest.Missing(t, "needs e2fsprogs: %v", err)
	}
	if err := d.mount(); err != nil {
		needtest.Missing(t, "needs a loop device: %v", err)
	}

	t.Cleanup(d.unmount)
	return d
}

// Cut copies the image, which lacks what only the file system's cache holds. The disk keeps
// working until [PowerDisk.Restart].
func (d *PowerDisk) Cut() {
	d.t.Helper()
	for { // the kernel may write during a copy
		data, err := os.ReadFile(d.image)
		d.check(err)
		if bytes.Equal(data, d.written) {
			return
		}
		d.written = data
	}
}

// Restart mounts the copy in place of the image. No file on the disk may be open.
func (d *PowerDisk) Restart() {
	d.t.Helper()
	d.unmount()

	d.check(os.Remove(d.image)) // the loop device may still have it open
	d.check(os.WriteFile(d.image, d.written, 0o600))
	d.written = nil
	d.check(d.mount())
}

// mount turns off the journal's timer, so that little reaches the image without a flush.
func (d *PowerDisk) mount() error {
	return exec.Command("mount", "-o", "loop,commit=600", d.image, d.Dir).Run()
}

// unmount is lazy, because a process that another test is starting can hold a file for a moment.
func (d *PowerDisk) unmount() {
	d.t.Helper()
	d.check(exec.Command("umount", "--lazy", d.Dir).Run())
}

func (d *PowerDisk) check(err error) {
	d.t.Helper()
	if err != nil {
		d.t.Fatal(err)
	}
}
