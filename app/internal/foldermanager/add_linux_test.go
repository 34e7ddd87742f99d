package foldermanager

import (
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

// A bind mount stands for another spelling of a path on macOS.
func TestOtherSpellingOfFolder(t *testing.T) {
	f := newFixture(t)
	for want, dir := range map[string]string{"already synced": f.dir, "data folder": f.data} {
		alias := t.TempDir()
		if testing.Short() || unix.Mount(dir, alias, "", unix.MS_BIND, "") != nil {
			t.Skip("needs root")
		}

		_, err := f.checkLocation(alias)
		check(t, unix.Unmount(alias, unix.MNT_DETACH))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
