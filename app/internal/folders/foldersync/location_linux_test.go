package foldersync

import (
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"

	"hearth/internal/testutil/needtest"
)

// A bind mount stands for another spelling of a path on macOS.
func TestOtherSpellingOfFolder(t *testing.T) {
	needtest.Root(t)
	_, a, b := pair(t, files{"a.md": "1", "deleted": "2"})
	alias := t.TempDir()
	if err := unix.Mount(a.o.Dir, alias, "", unix.MS_BIND, ""); err != nil {
		needtest.Missing(t, "needs a bind mount: %v", err)
	}
	defer unix.Unmount(alias, unix.MNT_DETACH)

	o := a.o
	o.Dir = alias
	_, err := Open(t.Context(), o)
	wantError(t, err, ErrInUse)

	o.Stream = "pics"
	_, err = Open(t.Context(), o)
	wantError(t, err, ErrOtherStream)

	if name, inside := Rel(alias, a.path("new/file")); name != "new/file" || !inside {
		t.Errorf("got %q, %t", name, inside)
	}

	dir, name, err := Locate(a.o.Data, filepath.Join(alias, "a.md"))
	check(t, err)
	if versions, err := History(a.o.Data, dir, name); len(versions) != 1 {
		t.Errorf("got %v, %v", versions, err)
	}

	first := a.o.Dir
	for i, dir := range []string{alias, first} {
		a.apply(files{"deleted": gone, "a.md": dir})
		a.openAt(dir)
		syncAll(a, b)
		wantFiles(files{"a.md": dir}, a, b)
		if list, err := List(a.o.Data); len(list) != 1 {
			t.Errorf("after %d changes of the path: %v, %v", i+1, list, err)
		}
	}
}
