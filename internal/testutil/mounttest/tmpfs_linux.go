package mounttest

import (
	"errors"
	"syscall"
	"testing"

	"hearth/internal/testutil/needtest"
)

// Tmpfs mounts a tmpfs on dir until unmount is called or the test ends. size is as in "4m".
// Like [needtest.Root], it skips the test outside the full suite.
func Tmpfs(t *testing.T, dir, size string) (unmount func()) {
	t.Helper()
	needtest.Root(t)

	err := syscall.Mount("tmpfs", dir, "tmpfs", 0, "size="+size)
	if errors.Is(err, syscall.EPERM) || errors.Is(err, syscall.EACCES) {
		needtest.Missing(t, "mounting needs root")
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
