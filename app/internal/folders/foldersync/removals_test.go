package foldersync

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"hearth/app/internal/apptest"
)

// distinctFiles returns count files with different contents in a directory.
func distinctFiles(dir string, count int) files {
	all := make(files)
	for i := range count {
		all[fmt.Sprint(dir, "/", i)] = fmt.Sprint(dir, i)
	}
	return all
}

// delayingPair is like pair, but the passes of a delay deletions for as long as the test needs.
func delayingPair(t *testing.T, initial files) (a, b *machine) {
	_, a, b = pair(t, initial)
	a.removals.pause = time.Hour
	return a, b
}

func TestDeletingTheWholeFolderKeepsTheOtherCopies(t *testing.T) {
	t.Parallel()
	want := distinctFiles("d", 2*massRemovals)
	want["empty"] = emptyDir
	a, b := delayingPair(t, want)

	for i := range 2 * massRemovals {
		name := fmt.Sprint("d/", i)
		a.apply(files{name: gone})
		a.pass(name)
		if i+1 < massRemovals {
			delete(want, name)
		}
	}

	a.apply(files{"d": gone, "empty": gone, "edit": "1"})
	want["edit"] = "1"
	if s := a.pass("."); s.Phase != Syncing || len(s.Problems) > 0 {
		t.Errorf("while deletions wait, the status is %+v", s)
	}

	check(t, os.RemoveAll(a.o.Dir))
	wantError(t, a.sync(t.Context(), everything(), func(string) {}), ErrMissing)
	syncAll(b)
	wantFiles(want, b)
}

func TestRemovalDuringARoundWaitsToo(t *testing.T) {
	t.Parallel()
	want := distinctFiles("d", massRemovals)
	a, b := delayingPair(t, want)
	for name := range want {
		a.apply(files{name: "edited"})
	}

	// The first report of work follows the scan.
	a.options.OnStatus = func(s Status) {
		if s.Total > 0 {
			a.apply(files{"d": gone})
		}
	}
	a.pass(".")

	syncAll(b)
	wantFiles(want, b)
}

func TestDelayedDeletionsAreOneChange(t *testing.T) {
	t.Parallel()
	a, b := delayingPair(t, distinctFiles("d", massRemovals))
	a.apply(files{"d": gone})
	a.pass("d")
	began := a.removals.waitStart.Unix()
	apptest.Eventually(t, "the next second begins", func() bool { return time.Now().Unix() > began })

	a.removals.pause = time.Nanosecond
	a.pass() // only a full scan shows that the removals have ended
	syncAll(b)
	wantFiles(distinctFiles("d", massRemovals), b)

	if s := a.pass("."); s.Phase != Idle {
		t.Errorf("the status is %+v", s)
	}
	syncAll(b)
	wantFiles(files{}, b)

	f, err := b.db.file("d/0")
	check(t, err)
	if f.head.Synced != began {
		t.Errorf("the deletion has the time %d, want %d", f.head.Synced, began)
	}
}

func TestDeletionsThatDoNotWait(t *testing.T) {
	t.Parallel()
	initial := distinctFiles("d", massRemovals)
	renamed := files{"new/empty": "", "new/dir": emptyDir}
	for name, content := range initial {
		renamed["new"+name[1:]] = content
	}
	maps.Copy(initial, files{"d/empty": "", "d/dir": emptyDir})

	for name, after := range map[string]files{"rename": renamed, "file": {"d": "text"}, "case": {"D/other": "text"}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			before := distinctFiles("waits", massRemovals)
			maps.Copy(before, initial)
			a, b := delayingPair(t, before)
			a.apply(files{"waits": gone})
			a.pass(".")

			a.apply(files{"d": gone})
			a.apply(after)
			a.pass(".")

			want := distinctFiles("waits", massRemovals)
			maps.Copy(want, after)
			syncAll(b)
			wantFiles(want, b)
		})
	}
}

func TestRunSendsDelayedDeletions(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, distinctFiles("d", massRemovals))
	a.options.quietTime = 50 * time.Millisecond
	a.apply(files{"d": gone})

	var waited atomic.Bool
	a.crashPoint = func() { waited.CompareAndSwap(false, a.removals.isWaiting()) }
	a.run()(Idle)
	syncAll(b)
	wantFiles(files{}, b)
	if !waited.Load() {
		t.Error("the deletions have not waited")
	}
}

func TestRemovalsWaitForAPause(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := removals{pause: quietTime}
		var bases []record
		removed := 0
		remove := func(count int, after time.Duration) (waits bool) {
			time.Sleep(after)
			if !r.isWaiting() {
				bases = nil
			}
			for range count {
				removed++
				bases = append(bases, record{Path: fmt.Sprint(removed), Kind: kindFile})
			}
			r.review(bases, time.Now())
			return r.isWaiting()
		}

		const stall = quietTime - time.Second
		if remove(massRemovals-1, 0) || remove(massRemovals-1, quietTime+time.Second) {
			t.Fatal("a few removals wait")
		}
		waits := []bool{remove(1, stall), remove(1, stall), remove(0, stall), remove(0, time.Second)}
		if !slices.Equal(waits, []bool{true, true, true, false}) {
			t.Fatal("the wait does not end with the first pause")
		}

		remove(massRemovals, time.Hour)
		start := time.Now()
		for waits := true; waits && time.Since(start) < time.Hour; {
			waits = remove(1, time.Second)
		}
		if waited := time.Since(start); waited != maxRemovalWait {
			t.Errorf("endless removals wait %v", waited)
		}
		if !remove(1, time.Second) {
			t.Error("the next removal of the series does not wait")
		}
	})
}
