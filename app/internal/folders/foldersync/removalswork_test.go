package foldersync

import (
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
