package foldersync

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"testing"

	"hearth/internal/testutil/needtest"
)

// TestRenameNeverLeavesAComputerWithoutTheFile looks at the receiver after each step of both sides.
func TestRenameNeverLeavesAComputerWithoutTheFile(t *testing.T) {
	needtest.Long(t, "is slow")
	inBothFormats(t, func(t *testing.T, w *world) {
		content := randomText(1 << 20)
		a, b := w.pair(files{"0/f": content})
		before, err := os.Stat(b.path("0/f"))
		check(t, err)
		os.SameFile(before, before) // Windows reads the file's ID on first use

		b.downloaded.Store(0)
		b.crashPoint = func() {
			if !slices.Contains(slices.Collect(maps.Values(userFiles(b))), content) {
				t.Error("the file is gone")
			}
		}
		for i, crashPoint := range []func(){func() {}, func() { syncAll(b) }} {
			a.crashPoint = crashPoint
			check(t, os.Rename(a.path(fmt.Sprint(i)), a.path(fmt.Sprint(i+1))))
			syncAll(a, b)
			name := fmt.Sprint(i+1, "/f")
			wantFiles(files{name: content}, a, b)

			if after, err := os.Stat(b.path(name)); i == 0 && (err != nil || !os.SameFile(before, after)) {
				t.Errorf("the file was not moved: %v", err)
			}
		}
		wantTraffic(t, "the receiver", &b.downloaded, len(content)/50)
	})
}

func TestOldNameStaysWhileTheNewOneFails(t *testing.T) {
	inBothFormats(t, func(t *testing.T, w *world) {
		needLinux(t)
		a, b := w.pair(files{"d/f": "12345"})
		check(t, os.Symlink("elsewhere", b.path("x"))) // takes the new name
		check(t, os.Rename(a.path("d"), a.path("x")))
		syncAll(a)
		for range 2 {
			b.wantProblems(map[string]string{"x": "links", "d/f": `new name "x/f"`})
			syncAll(a)
			wantFiles(files{"d/f": "12345"}, b)
			wantFiles(files{"x/f": "12345"}, a)
		}
		check(t, os.Remove(b.path("x")))
		syncAll(b)
		wantFiles(files{"x/f": "12345"}, b)

		a.o.MaxFileSize = 4 // the sender cannot send the new name
		a.reopen()
		check(t, os.Rename(a.path("x"), a.path("y")))
		a.wantProblems(map[string]string{"y/f": "limit", "x/f": `new name "y/f"`})
		syncAll(b)
		wantFiles(files{"x/f": "12345", "y": emptyDir}, b)

		a.apply(files{"y": gone})
		syncAll(a, b)
		wantFiles(files{}, b)
	})
}

func TestRenameBelowAndAboveTheOldName(t *testing.T) {
	inBothFormats(t, func(t *testing.T, w *world) {
		content := randomText(100_000)
		a, b := w.pair(files{"trip": content})
		b.downloaded.Store(0)
		for _, name := range []string{"trip/d/video", "trip"} {
			a.apply(files{"trip": gone})
			a.apply(files{name: content})
			syncAll(a, b, a)
			wantFiles(files{name: content}, a, b)
		}
		wantTraffic(t, "the receiver", &b.downloaded, len(content)/10)
	})
}

// TestNameOfRenamedPathIsReused renames a path, and gives its old name to a path of the other kind.
func TestNameOfRenamedPathIsReused(t *testing.T) {
	t.Parallel()
	photo := seededText(1, 3<<20)
	other := seededText(2, 300_000)
	longer := photo + "more"
	retouched := photo[:len(photo)/2] + "retouched" + photo[len(photo)/2+len("retouched"):]

	for _, test := range []struct {
		name          string
		before, after files
	}{
		{"file", files{"d/1": photo, "d/2": other}, files{"old/1": longer, "old/2": other, "d": "text"}},
		{"empty file", files{"d/e/1": photo}, files{"old/e/1": longer, "d": ""}},
		{"large file", files{"d/1": photo}, files{"a/1": longer, "d": other}},
		{"same size", files{"d/1": photo}, files{"old/1": retouched, "d": "text"}},
		{"file from within", files{"d/1": photo, "d/2": other}, files{"old": retouched, "d": other}},
		{"file from another directory", files{"d/1": photo, "e/2": other}, files{"old": retouched, "d": other, "e": "text"}},
		{"directory, earlier name", files{"d": other}, files{"a": other, "d/1": "text"}},
		{"directory, later name", files{"d": other}, files{"old": other, "d/1": "text"}},
		{"directory, edited file", files{"d": photo}, files{"old": retouched, "d/1": "text"}},
		{"directory, edited file within", files{"d": photo}, files{"d/1": retouched}},
		{"file from within, and a copy", files{"d/1": other}, files{"a": other, "d": other}},
	} {
		for _, eager := range []bool{false, true} {
			t.Run(fmt.Sprint(test.name, ",eager=", eager), func(t *testing.T) {
				t.Parallel()
				if eager {
					needtest.Long(t, "repeats the test with a receiver that syncs after each step of the sender")
				}

				_, a, b := pair(t, test.before)
				if eager {
					a.crashPoint = func() { b.mustSync() }
				}

				a.apply(files{"d": gone, "e": gone})
				a.apply(test.after)
				syncAll(a, b, a)
				wantFiles(test.after, a, b)
			})
		}
	}
}

func TestFileWaitsForTheDirectoryThatItReplaces(t *testing.T) {
	inBothFormats(t, func(t *testing.T, w *world) {
		needLinux(t)
		a, b := w.pair(files{"d/f": "12345"})
		check(t, os.Rename(a.path("d"), a.path("x")))
		a.apply(files{"d": "1"})
		waits := `it replaces a directory, and the deletion waits until the new name "x/f"`

		a.o.MaxFileSize = 4 // the sender cannot send the new name
		a.reopen()
		a.wantProblems(map[string]string{"x/f": "limit", "d/f": "new name", "d": waits})
		a.pass()
		if err := a.queue.problems["d"]; !errors.Is(err, errReplacing) {
			t.Errorf("a pass without a scan reports %v", err)
		}

		check(t, os.Symlink("elsewhere", b.path("x"))) // the receiver cannot use the new name
		b.wantProblems(map[string]string{"x": "links"})
		wantFiles(files{"d/f": "12345"}, b)

		a.o.MaxFileSize = 5
		a.reopen()
		syncAll(a)
		b.wantProblems(map[string]string{"x": "links", "d/f": "new name", "d": waits})
		wantFiles(files{"d/f": "12345"}, b)

		check(t, os.Remove(b.path("x")))
		syncAll(b, a)
		wantFiles(files{"x/f": "12345", "d": "1"}, a, b)
	})
}

func TestRenameWithoutWatcherIsOneChange(t *testing.T) {
	t.Parallel()
	for name, remote := range map[string]files{"edit": {"old/7": "edited"}, "new file": {"old/new": "new"}, "retry": nil} {
		t.Run(name, func(t *testing.T) {
			initial, want := make(files), make(files)
			for i := range 60 {
				initial[fmt.Sprint("old/", i)] = fmt.Sprint(i)
				want[fmt.Sprint("new/", i)] = fmt.Sprint(i)
			}
			maps.Copy(want, remote)
			_, a, b := pair(t, initial)

			check(t, os.Rename(a.path("old"), a.path("new")))
			b.apply(remote)
			syncAll(b)

			a.queue.setUnwatched(true)
			if remote == nil {
				a.queue.rescan("old")
			}
			a.pass()
			syncAll(b)
			wantFiles(want, a, b)
			if warnings := slices.Concat(a.status.MassChanges, b.status.MassChanges); len(warnings) > 0 {
				t.Errorf("mass changes: %+v", warnings)
			}

			scanned := a.queue.scanned
			b.apply(files{"new/1": "edited", "new/2": gone, "added": "1"})
			syncAll(b)
			a.pass()
			if !a.queue.scanned.Equal(scanned) {
				t.Error("an everyday change has caused a full scan")
			}
		})
	}
}
