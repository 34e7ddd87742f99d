package foldersync

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"sync"
	"testing"
	"time"

	"hearth/app/internal/apptest"
	"hearth/app/internal/folders/folderwatch"
	"hearth/internal/testutil/needtest"
	"hearth/relay/admin/computer"
)

func TestServedKeepsWhatTheHistoryLacks(t *testing.T) {
	inBothFormats(t, func(t *testing.T, w *world) {
		a, b := w.pair(files{"put.txt": "old", "d/saved": "1", "d/e/saved": "2"})
		a.close() // as if paused
		a.apply(files{
			"put.txt": "p", "removed": "r", "target": "t", "source": "s", "d/new": "n", "hidden": "h",
			"same": "=", "empty": "", "d/.DS_Store": "c", "Thumbs.db": "c",
		})

		p := a.phone()
		check(t, p.put("put.txt", "P", nil))
		check(t, p.remove("removed"))
		check(t, p.move("source", "target"))
		check(t, p.remove("d"))
		check(t, p.move("hidden", "~$hidden"))
		check(t, p.remove("~$hidden"))
		check(t, p.put("same", "=", nil))
		check(t, p.put("empty", "e", nil))
		check(t, p.put("Thumbs.db", "C", nil))
		check(t, p.remove("Thumbs.db"))

		a.reopen()
		syncAll(a, b)
		wantCopies(files{
			"put.txt": "P", "put(kept).txt": "p", "removed(kept)": "r", "target": "s", "target(kept)": "t",
			"d/new(kept)": "n", "hidden(kept)": "h", "same": "=", "empty": "e",
		}, a, b)
	})
}

func TestServedKeepsWhatTheRelayHasRefused(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"f": "1"})
	a.apply(files{"f": "2"})
	a.readOnly.Store(true)
	a.Sync(t.Context())
	check(t, a.phone().put("f", "3", nil))

	a.readOnly.Store(false)
	a.reopen()
	syncAll(a, b)
	wantCopies(files{"f": "3", "f(kept)": "2"}, a, b)
}

func TestServedWaitsForTheHistory(t *testing.T) {
	t.Parallel()
	needLinux(t)
	_, a, b := pair(t, nil)
	a.run()(Idle)

	p := a.phone()
	p.historyWait = time.Minute
	check(t, p.put("f", "1", nil))
	check(t, p.put("f", "2", nil))
	check(t, p.remove("f"))
	wantFiles(files{}, a)

	apptest.Eventually(t, "the deletion arrives", func() bool {
		b.mustSync()
		return len(b.files()) == 0
	})
	if stored := b.stored(); !stored["1"] || !stored["2"] {
		t.Errorf("the history holds %v", stored)
	}
}

func TestServedWakesSyncWithoutWatcher(t *testing.T) {
	t.Parallel()
	_, a, _ := pair(t, nil)
	w := folderwatch.New(a.path("missing"), pathToScan)
	defer w.Close()
	a.queue.scanned = time.Now().Add(time.Hour) // no scan is due

	p := a.phone()
	p.historyWait = time.Minute
	check(t, p.put("f", "1", nil))
	ctx, saved := context.WithCancel(t.Context())
	var saveErr error
	go func() {
		saveErr = p.put("f", "2", nil)
		saved()
	}()

	dirty, err := a.wait(ctx, w, nil)
	check(t, err)
	check(t, a.sync(t.Context(), dirty, w.Add))
	<-ctx.Done()
	check(t, saveErr)
	wantFiles(files{"f": "2"}, a)
}

func TestServedWaitsUntilALargeFileCanSync(t *testing.T) {
	needtest.Long(t, "is slow")
	t.Parallel()
	_, a, _ := pair(t, nil)
	start := time.Now()
	p := a.phone()
	check(t, p.put("photo", randomText(growingSize+1), nil))
	check(t, p.remove("photo"))

	if waited := time.Since(start); waited < timestampTick/2 { // a file's date can be coarse
		t.Errorf("the photo became a conflict copy after %v", waited)
	}
}

func TestServedMakesNoCopyOfACopy(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, nil)
	p := a.phone()
	check(t, p.Mkdir("d"))
	check(t, p.put("d/f", "1", nil))
	check(t, p.remove("d"))
	check(t, p.remove("d"))

	kept, err := p.List("d")
	check(t, err)
	wantError(t, p.remove("d/"+kept[0].Name), ErrUnsavedCopy)
	wantError(t, p.put("d/"+kept[0].Name, "2", nil), ErrUnsavedCopy)

	syncAll(a, b)
	wantCopies(files{"d/f(kept)": "1"}, a, b)
	check(t, p.remove("d"))
}

func TestServedMassDeletionCanBeUndone(t *testing.T) {
	needtest.Long(t, "is slow")
	t.Parallel()
	photos := numbered("photos", 60, "photo")
	_, a, b := pair(t, photos)
	for name := range photos {
		check(t, a.phone().remove(name))
	}
	syncAll(a)

	changes := b.mustSync().MassChanges
	if len(changes) != 1 || changes[0].Deleted != 60 {
		t.Fatalf("b announces %+v", changes)
	}
	b.rewind(computer.Rewind{Path: ".", Before: changes[0].Number})
	syncAll(b, a)
	wantFiles(photos, a, b)
}

// wantSurvivors checks that the computers end equal, and that each content is in a file or in the history.
func wantSurvivors(a, b *machine, contents ...string) {
	a.t.Helper()
	syncAll(a, b, a, b)
	if !maps.Equal(a.files(), b.files()) {
		a.t.Fatalf("a has %q, and b %q", a.files(), b.files())
	}

	stored := b.stored()
	for _, content := range contents {
		if !stored[content] {
			a.t.Errorf("%q is lost", content)
		}
	}
}

func TestServedAtEachStepOfAMerge(t *testing.T) {
	t.Parallel()
	needtest.Long(t, "sets up a relay for each step")

	for n := 1; ; n++ {
		_, a, b := pair(t, files{"edited": "0", "deleted": "0", "both": "0", "d/x": "0"})
		b.apply(files{"edited": "b1", "deleted": gone, "both": "b2", "new": "b3", "d/x": "b4"})
		syncAll(b)
		a.apply(files{"both": "a1"})

		p := a.phone()
		reached := a.syncWith(n, func() {
			for _, name := range []string{"edited", "deleted", "both", "new"} {
				check(t, p.put(name, "phone "+name, nil))
			}
			if err := p.remove("d"); !isAny(err, ErrForbidden, ErrUnavailable) { // a download is in it
				check(t, err)
			}
		})
		if !reached {
			return
		}
		wantSurvivors(a, b, "a1", "b1", "b2", "b3", "b4", "phone edited", "phone deleted", "phone both", "phone new")
	}
}

func TestServedRacesWithMergeAndPhones(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"f": "0"})
	var mu sync.Mutex
	var written []string
	for round := range 10 {
		written = append(written, fmt.Sprint("b", round))
		b.apply(files{"f": fmt.Sprint("b", round)})
		b.mustSync()

		var phones sync.WaitGroup
		for id := range 2 {
			phones.Go(func() {
				for i := range 3 {
					content := fmt.Sprint(round, id, i)
					err := a.phone().put("f", content, nil)
					mu.Lock()
					if err == nil {
						written = append(written, content)
					} else if !errors.Is(err, ErrUnavailable) {
						t.Error(err)
					}
					mu.Unlock()
				}
			})
		}
		a.mustSync()
		phones.Wait()
	}

	if len(written) < 40 {
		t.Errorf("only %d writes have succeeded", len(written))
	}
	wantSurvivors(a, b, written...)
}

// The merge must check its target only after a phone's change has ended.
func TestMergeWaitsForAPhone(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"f": "0"})
	b.apply(files{"f": "b"})
	syncAll(b)

	unlock, err := lockChanges(a.stateDir, os.O_CREATE)
	check(t, err)
	var merge sync.WaitGroup
	merge.Go(func() { a.Sync(t.Context()) })
	apptest.Eventually(t, "the download is complete", func() bool { return slices.Contains(slices.Collect(maps.Values(a.files())), "b") })
	time.Sleep(100 * time.Millisecond) // only makes a merge without the lock fail
	if got := a.files()["f"]; got != "0" {
		t.Errorf("the merge has written %q under the lock", got)
	}

	a.apply(files{"f": "phone"})
	unlock()
	merge.Wait()
	wantSurvivors(a, b, "b", "phone")
}
