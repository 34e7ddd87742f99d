package foldersync

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"testing"
	"time"

	"hearth/app/internal/folders/folderwatch"
	"hearth/internal/testutil/needtest"
)

func TestWatcherEndsTheWaitWithoutAFullScan(t *testing.T) {
	t.Parallel()
	initial := distinctFiles("d", massRemovals)
	initial["late"] = "1"
	a, b := delayingPair(t, initial)
	a.apply(files{"d": gone})
	a.pass("d")
	scanned := a.queue.scanned

	w := folderwatch.New(a.o.Dir, pathToScan)
	defer w.Close()
	if !w.Trusted() {
		needtest.Missing(t, "needs a watcher on a local disk")
	}

	// passAfterPause runs the pass that Run starts at the end of a pause.
	passAfterPause := func() {
		a.removals.last = time.Now().Add(-a.removals.pause)
		dirty, err := a.wait(t.Context(), w, nil)
		check(t, err)
		check(t, a.sync(t.Context(), dirty, w.Add))
		syncAll(b)
	}

	// The watcher has not delivered this removal yet.
	a.apply(files{"late": gone})
	passAfterPause()
	wantFiles(initial, b)

	passAfterPause()
	wantFiles(files{}, b)
	if !a.queue.scanned.Equal(scanned) {
		t.Error("the whole folder was scanned")
	}
}

// mostMerged returns the largest number of paths that a round of a pass merges.
func (c *machine) mostMerged(dirty ...string) (most int) {
	c.crashPoint = func() { most = max(most, c.queue.merged) }
	c.queue.resetMerged()
	c.pass(dirty...)
	return max(most, c.queue.merged)
}

func TestOtherChangesExamineNoWaitingDeletion(t *testing.T) {
	t.Parallel()
	want := distinctFiles("d", 2*massRemovals)
	want["note"] = "1"
	a, b := delayingPair(t, want)
	a.apply(files{"d": gone})
	a.pass("d")

	// The files have the size of the deleted files.
	changes := files{"note": "xx", "new": "yy", "received": "zz"}
	a.apply(files{"note": "xx", "new": "yy"})
	for _, name := range []string{"note", "new"} {
		check(t, os.Chtimes(a.path(name), time.Time{}, time.Unix(1e9, 0)))
	}
	b.apply(files{"received": "zz"})
	b.mustSync()
	if got := a.mostMerged("note", "new"); got > len(changes) {
		t.Errorf("a round has merged %d paths, want at most %d", got, len(changes))
	}

	if got := a.status.WaitingDeletions; got != 2*massRemovals {
		t.Errorf("got %d waiting deletions, want %d", got, 2*massRemovals)
	}

	maps.Copy(want, changes)
	syncAll(b)
	wantFiles(want, b)

	a.endWait()
	syncAll(b)
	wantFiles(changes, a, b)
	if s := a.status; s.WaitingDeletions != 0 || s.Phase != Idle {
		t.Errorf("after the wait, the status is %+v", s)
	}
}

// endWait sends the deletions that wait, without a scan.
func (c *machine) endWait() {
	c.removals.pause = time.Nanosecond
	c.queue.noteFlush(c.removals.deadline())
	c.pass()
}

func TestRelatedChangesExamineWaitingDeletions(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change func(a, b *machine, outside string)
		dirty  []string
		want   files // apart from the files in "waits"
	}{
		"the directory returns": {
			change: func(a, _ *machine, outside string) { check(a.t, os.Rename(outside, a.path("d"))) },
			dirty:  []string{"d"},
			want:   files{"d/f": "1"},
		},
		"the file returns under a new name": {
			change: func(a, _ *machine, outside string) { check(a.t, os.Rename(filepath.Join(outside, "f"), a.path("new"))) },
			dirty:  []string{"new"},
			want:   files{"d": emptyDir, "new": "1"},
		},
		"a name in another case appears": {
			change: func(a, _ *machine, _ string) { a.apply(files{"D/other": "2"}) },
			dirty:  []string{"D"},
			want:   files{"D/other": "2"},
		},
		"an edit arrives": {
			change: func(_, b *machine, _ string) {
				b.apply(files{"d/f": "edited"})
				b.mustSync()
			},
			want: files{"d/f": "edited"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			initial := distinctFiles("waits", massRemovals)
			initial["d/f"] = "1"
			a, b := delayingPair(t, initial)
			outside := filepath.Join(t.TempDir(), "d")
			check(t, os.Rename(a.path("d"), outside))
			a.apply(files{"waits": gone})
			a.pass("d", "waits")

			c.change(a, b, outside)
			a.pass(c.dirty...)
			want := distinctFiles("waits", massRemovals)
			maps.Copy(want, c.want)
			syncAll(b)
			wantFiles(want, b)

			a.endWait()
			syncAll(b)
			delete(c.want, "d")
			wantFiles(c.want, a, b)
		})
	}
}

func TestFurtherRemovalsExamineNoWaitingDeletion(t *testing.T) {
	t.Parallel()
	want := distinctFiles("d", 2*massRemovals)
	a, b := delayingPair(t, want)

	// A scan reads a new file again, and one with the size and time of a removed file may be its new name.
	for i := range 2 * massRemovals {
		check(t, os.Chtimes(a.path(fmt.Sprint("d/", i)), time.Time{}, time.Unix(int64(1e9+i), 0)))
	}
	syncAll(a, b)

	for i := range 2 * massRemovals {
		a.apply(files{fmt.Sprint("d/", i): gone})
		if i+1 < massRemovals {
			continue
		}

		if got := a.mostMerged("."); i >= massRemovals && got > 1 {
			t.Errorf("after one more removal, a round has merged %d paths, want at most 1", got)
		}
		if got := a.status.WaitingDeletions; got != i+1 {
			t.Errorf("got %d waiting deletions, want %d", got, i+1)
		}
	}

	syncAll(b)
	wantFiles(want, b)

	a.endWait()
	syncAll(b)
	wantFiles(files{"d": emptyDir}, a, b)
}

func TestDirectoryWaitsForItsWaitingFiles(t *testing.T) {
	t.Parallel()
	for name, replacement := range map[string]files{"deleted": {}, "replaced": {"d": "file"}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			initial := distinctFiles("d", massRemovals)
			initial["old"] = "1"
			a, b := delayingPair(t, initial)
			for name := range distinctFiles("d", massRemovals) {
				a.apply(files{name: gone})
			}
			a.pass("d")

			// Beside a rename, a missing directory does not count as removed.
			a.apply(files{"d": gone})
			a.apply(replacement)
			a.rename("old", "new")
			a.pass("d", "old", "new")
			syncAll(b)

			a.endWait()
			syncAll(b, a)
			replacement["new"] = "1"
			wantFiles(replacement, a, b)
		})
	}
}

func TestIgnoreRuleCancelsWaitingDeletions(t *testing.T) {
	t.Parallel()
	want := distinctFiles("d", massRemovals)
	a, b := delayingPair(t, want)
	a.apply(files{"d": gone})
	a.pass("d")

	a.apply(files{localIgnoreName: "/d"})
	a.pass(localIgnoreName)
	a.endWait()
	syncAll(b)
	wantFiles(want, b)
}
