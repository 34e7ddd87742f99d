package folderwatch

import (
	"path/filepath"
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
