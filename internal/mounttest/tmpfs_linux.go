package mounttest

import (
	"errors"
	"syscall"
	"testing"
)

// Tmpfs mounts a tmpfs on dir until unmount is called or the test ends. size is as in "4m".
// It skips the test with -short, and without the right to mount.
func Tmpfs(t *testing.T, dir, size string) (unmount func()) {
	t.Helper()
	if testing.Short() {
		t.Skip("skipping a mount in short mode")
	}

	err := syscall.Mount("tmpfs", dir, "tmpfs", 0, "size="+size)
	if errors.Is(err, syscall.EPERM) || errors.Is(err, syscall.EACCES) {
		t.Skip("mounting needs root")
	}
	if err != nil {
		t.Fatal(err)
	}

	unmount = func() {
		if err := syscall.Unmount(dir, 0); err != nil && !errors.Is(err, syscall.EINVAL) { // already unmounted
			t.Error(err)
		}
	}
	t.Cleanup(unmount)
	return unmount
}
