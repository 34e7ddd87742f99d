package foldersync

import (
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
