package foldersync

import (
	"os"
	"testing"
	"time"

	"hearth/internal/testutil/mounttest"
)

func TestRenamesOnExFAT(t *testing.T) {
	dir, _ := mounttest.ExFAT(t)
	_, a, b := pair(t, files{"photos/1.jpg": "1", "photos/d/2.jpg": "2", "ok": "3", "note": "4"})
	b.o.Dir = dir
	b.reopen()
	syncAll(b)
	b.apply(files{"photos/Thumbs.db": "t"})

	for from, to := range map[string]string{"photos": "Photos", "ok": "ok?", "note": "Note"} {
		check(t, os.Rename(a.path(from), a.path(to)))
	}
	check(t, os.Rename(a.path("Photos/1.jpg"), a.path("Photos/beach.jpg")))
	check(t, os.Rename(a.path("Photos/d/2.jpg"), a.path("Photos/d/2.JPG")))
	syncAll(a)
	b.wantProblems(map[string]string{"ok?": "does not allow the name", "ok": "new name"})
	syncAll(a)
	wantFiles(files{"Photos/beach.jpg": "1", "Photos/d/2.JPG": "2", "ok?": "3", "Note": "4"}, a)
	wantFiles(files{"Photos/beach.jpg": "1", "Photos/d/2.JPG": "2", "ok": "3", "Note": "4", "Photos/Thumbs.db": "t"}, b)
}

func TestMetadataOnExFAT(t *testing.T) {
	dir, remount := mounttest.ExFAT(t)
	w, a, b := pair(t, files{"key": "1", "d/f": "2", "run": "3", "plain": "4", "old key": "5", "old run": "6", "container": "7"})
	a.chmod(modes{"key": 0o600, "d": 0o700, "run": 0o755, "old key": 0o600, "old run": 0o755})
	modified := time.Date(2020, 1, 2, 3, 4, 5, 678_901_234, time.UTC) // finer than the disk
	check(t, os.Chtimes(a.path("container"), modified, modified))
	b.o.Dir = dir
	b.reopen()
	syncAll(a, b)

	b.apply(files{"key": "b", "d/g": "c", "run": "d", "new": "e", "e/f": "f"})
	for from, to := range map[string]string{"plain": "renamed", "old key": "new key", "old run": "new run"} {
		check(t, os.Rename(b.path(from), b.path(to)))
	}
	syncAll(b, a)
	wantModes(modes{"key": 0o600, "d": 0o700, "run": 0o755, "new": 0o644, "e": 0o755, "renamed": 0o644}, a, w.joined("c"))
	wantModes(modes{"new key": 0o600, "new run": 0o755}, a)
	wantModes(modes{"new key": 0o600}, w.joined("d"))

	remount()
	wantSettled(b, a)
	if info, err := os.Stat(a.path("container")); err != nil || !info.ModTime().Equal(modified) {
		t.Errorf("the rounded time came back: %v, %v", info.ModTime(), err)
	}
	if info, err := os.Stat(b.path("container")); err != nil || info.ModTime().Sub(modified).Abs() > timestampTick {
		t.Errorf("the time did not arrive: %v, %v", info.ModTime(), err)
	}

	b.editUnnoticed("container", "8")
	b.reopen() // as for each --once
	syncAll(b, a)
	wantFiles(b.files(), a)
}
