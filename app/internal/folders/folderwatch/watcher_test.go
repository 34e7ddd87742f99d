package folderwatch

import (
	"maps"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/fsnotify/fsnotify"
)

func TestEndlessRemovalsDelayNoEdit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		keep := func(name string) (string, bool) { return name, true }
		w := &Watcher{dir: "folder", filter: keep, changes: make(chan map[string]bool, 1)}
		events := make(chan fsnotify.Event)
		defer close(events)
		go w.collect(events, nil)

		events <- fsnotify.Event{Name: filepath.Join(w.dir, "edited"), Op: fsnotify.Write}
		for start := time.Now(); time.Since(start) <= maxDelay; time.Sleep(removePause * 3 / 4) {
			events <- fsnotify.Event{Name: filepath.Join(w.dir, "removed"), Op: fsnotify.Remove}
		}

		if len(w.changes) == 0 || !(<-w.changes)["edited"] {
			t.Error("the edit is not reported")
		}
	})
}

func TestFlush(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		keep := func(name string) (string, bool) { return name, true }
		w := &Watcher{dir: dir, filter: keep, changes: make(chan map[string]bool), flushes: make(chan struct{})}
		w.root, _ = statDir(dir)
		w.trusted.Store(true)
		events := make(chan fsnotify.Event)
		go w.collect(events, nil)

		want := func(when string, names ...string) {
			t.Helper()
			if got := slices.Sorted(maps.Keys(w.Flush())); !slices.Equal(got, names) {
				t.Errorf("%s: got %q, want %q", when, got, names)
			}
		}
		want("without a change")

		events <- fsnotify.Event{Name: filepath.Join(dir, "first"), Op: fsnotify.Remove}
		time.AfterFunc(writePause/2, func() { events <- fsnotify.Event{Name: filepath.Join(dir, "late"), Op: fsnotify.Remove} })
		want("during removals", "first", "late")

		w.partial.Store(true)
		want("with an unwatched directory", ".")

		w.partial.Store(false)
		close(events)
		synctest.Wait()
		want("after the watch has ended", ".")
	})
}
