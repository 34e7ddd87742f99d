package foldermanager

import (
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"hearth/internal/testutil/needtest"
)

// A bind mount stands for another spelling of a path on macOS.
func TestOtherSpellingOfFolder(t *testing.T) {
	needtest.Root(t)
	f := newFixture(t)
	for want, dir := range map[string]string{"already synced": f.dir, "data folder": f.data} {
		alias := t.TempDir()
		if err := unix.Mount(dir, alias, "", unix.MS_BIND, ""); err != nil {
			needtest.Missing(t, "needs a bind mount: %v", err)
		}

		_, err := f.checkLocation(alias)
		check(t, unix.Unmount(alias, unix.MNT_DETACH))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
