package foldersync

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

// copyFolder copies c's folder with its marker, and returns the new path.
func (c *machine) copyFolder() string {
	dir := c.t.TempDir()
	check(c.t, os.CopyFS(dir, os.DirFS(c.o.Dir)))
	return dir
}

func (c *machine) openAt(dir string) {
	c.t.Helper()
	c.o.Dir = dir
	c.reopen()
}

func TestRenamedFolderKeepsItsState(t *testing.T) {
	needLinux(t)
	inBothFormats(t, func(t *testing.T, w *world) {
		a, b := w.pair(files{"deleted": "0", "old/f": "1", "edited": "2", "removed": "3"})
		a.apply(files{"deleted": gone, "old": gone, "new/f": "1"})
		syncAll(a)

		first, state := Resolve(b.o.Dir), b.stateDir
		b.apply(files{"edited": "by b", "removed": gone})
		for _, dir := range []string{first + "-\xff", first + "-2"} {
			b.close()
			check(t, os.Rename(b.o.Dir, dir))
			if versions, err := History(b.o.Data, dir, "edited"); len(versions) == 0 {
				t.Errorf("no history before the first sync at the new path: %v", err)
			}
			b.openAt(dir)
			if got := Follow(b.o.Data, first); b.stateDir != state || got != dir {
				t.Errorf("state %s at %q, want %s at %q", b.stateDir, got, state, dir)
			}
		}
		syncAll(b, a)
		wantFiles(files{"new/f": "1", "edited": "by b"}, a, b)

		check(t, os.Mkdir(first, 0o755))
		if _, known, err := Check(Options{Dir: first, Data: b.o.Data}); known || err != nil || StateDir(b.o.Data, first) == state {
			t.Errorf("a new folder at the first path is known: %v, %v", known, err)
		}
	})
}

// The old path is gone, as after a move to another disk or while its disk is not mounted.
func TestIncompleteCopyDeletesNothing(t *testing.T) {
	inBothFormats(t, func(t *testing.T, w *world) {
		a, b := w.pair(files{"deleted": "0", "d/missing": "1", "older": "old", "edited": "2"})
		original, device, backup := b.o.Dir, b.marker.Device, b.copyFolder()
		a.apply(files{"older": "new", "added": "3"})
		syncAll(a, b)
		a.apply(files{"deleted": gone})
		syncAll(a)

		check(t, os.Rename(original, original+"-unmounted"))
		b.o.Dir = backup
		b.apply(files{"d": gone, "edited": "by b"})
		check(t, os.Chtimes(b.path("older"), time.Time{}, time.Now().Add(-time.Hour)))
		b.reopen()
		syncAll(b, a)
		wantFiles(files{"d/missing": "1", "older": "new", "older(b)": "old", "edited": "2", "edited(b)": "by b", "added": "3"}, a, b)
		if b.marker.Device != device {
			t.Error("the folder has joined again")
		}

		check(t, os.Rename(original+"-unmounted", original))
		b.openAt(original)
		if b.marker.Device == device {
			t.Error("two folders share a device ID")
		}
	})
}

func TestCopyJoinsAsAnotherDevice(t *testing.T) {
	t.Parallel()
	_, a, _ := pair(t, files{"f": "0"})
	original, device := a.o.Dir, a.marker.Device
	a.openAt(a.copyFolder())
	if a.marker.Device == device {
		t.Error("the copy has the original's device ID")
	}
	a.openAt(original)
	if a.marker.Device != device {
		t.Error("the original has lost its state")
	}
}

func TestNesting(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"inner/f": "0"})
	for _, data := range []string{a.o.Data, b.o.Data} {
		wantError(t, CheckNesting(data, a.path("missing/inner")), ErrNested)
		wantError(t, CheckNesting(data, filepath.Dir(a.o.Dir)), ErrNested)

		o := b.o
		o.Dir, o.Data = a.path("inner"), data
		_, err := Open(t.Context(), o)
		wantError(t, err, ErrNested)
	}

	b.close()
	check(t, os.Rename(b.o.Dir, a.path("moved")))
	wantError(t, CheckNesting(b.o.Data, a.path("moved")), ErrNested)
	check(t, os.Rename(a.path("moved"), b.o.Dir))

	// An earlier release has accepted a folder around b, and recorded no path.
	check(t, marker{Stream: "outer", Device: 1}.write(filepath.Dir(b.o.Dir), ""))
	check(t, os.Remove(filepath.Join(StateDir(b.o.Data, b.o.Dir), pathsFile)))
	b.reopen()
	b.reopen()
	syncAll(b)
}
