package foldersync

import (
	"os"
	"slices"
	"testing"

	"github.com/fxamacker/cbor/v2"

	"hearth/internal/testutil/needtest"
	"hearth/relay/admin/computer"
)

// corruptPiece flips a bit in the stored piece of a small file's content, and lets the relay
// notice. It returns a function that repairs the blob.
func (w *world) corruptPiece(c *machine, content string) (repair func()) {
	at, _, err := c.newReplica().locate(chunkOf([]byte(content)).Hash)
	check(w.t, err)

	names, _ := w.blobFiles()
	name := names[slices.IndexFunc(names, func(name string) bool { return name[len(name)-20:] == at.blob.String()[44:] })]
	flip := func() {
		data, err := os.ReadFile(name)
		check(w.t, err)
		data[at.offset+at.length/2] ^= 1
		check(w.t, os.WriteFile(name, data, 0o600))
		w.verify()
	}

	flip()
	return flip
}

func (w *world) wantLostBlobs(want int) {
	w.t.Helper()
	w.verify()
	if lost, err := w.LostBlobs(w.t.Context(), "notes"); len(lost) != want || err != nil {
		w.t.Fatalf("the relay reports %d lost blobs, want %d: %v", len(lost), want, err)
	}
}

// lossOf returns a relay whose only blob has a lost current file, an intact one and an intact
// earlier version. The computer has joined since, and off had all files before.
func lossOf(t *testing.T) (w *world, c, off *machine, repair func()) {
	w = newWorld(t)
	off = w.computer("off")
	for _, change := range []files{{"lost": "lost", "intact": "intact", "earlier": "earlier"}, {"earlier": gone}} {
		off.apply(change)
		syncAll(off)
	}

	repair = w.corruptPiece(off, "lost")
	c = w.computer("c")
	c.wantProblems(map[string]string{"lost": "lost"})
	return w, c, off, repair
}

func TestGiveUpAfterAKillAtAnyStep(t *testing.T) {
	needtest.Long(t, "repeats for each crash point")
	t.Parallel()
	for step, killed := 0, true; killed; step++ {
		w, c, off, _ := lossOf(t)
		cleanup := w.openCleanup(c)
		plan := cleanup.mustPlan(t, computer.CleanupPolicy{GiveUp: true})
		if !slices.Equal(plan.GivenUp, []computer.LostFile{{Path: "lost", Current: true}}) {
			t.Fatalf("plan = %+v", plan)
		}

		left := step
		cleanup.crashPoint = func() {
			left--
			if left < 0 {
				panic(killSignal)
			}
		}
		killed = runUntilKilled(func() {
			_, err := cleanup.Run(t.Context(), plan, nil)
			check(t, err)
		})
		check(t, cleanup.Close())
		if killed {
			w.runCleanup(c, computer.CleanupPolicy{GiveUp: true})
		}

		syncAll(c)
		w.wantLostBlobs(0)
		wantFiles(files{"intact": "intact"}, c)
		c.wantStored("intact", "earlier")

		off.mustSync()
		wantFiles(files{"lost": "lost", "intact": "intact"}, off)
	}
}

func TestGiveUpMissingVersionsAndMove(t *testing.T) {
	needtest.Long(t, "derives a key for each move")
	t.Parallel()
	w, a, _ := pair(t, files{"f": "first", "g": "same", "h": "same"})
	a.apply(files{"f": "second"})
	syncAll(a)

	names, _ := w.blobFiles()
	for _, name := range names {
		check(t, os.Remove(name))
	}
	w.wantLostBlobs(2)

	c := w.computer("c")
	c.mustSync()
	plan, _ := w.runCleanup(c, computer.CleanupPolicy{GiveUp: true})
	if want := []computer.LostFile{{Path: "f", Current: true, Earlier: 1}, {Path: "g", Current: true}, {Path: "h", Current: true}}; !slices.Equal(plan.GivenUp, want) {
		t.Errorf("plan = %+v", plan)
	}

	c.apply(files{"f": "new"})
	syncAll(c)
	w.wantLostBlobs(0)
	c.move(w, "moved")
	wantFiles(files{"f": "new"}, c)
}

func TestDamagedBlobStaysUnlessGivenUp(t *testing.T) {
	t.Parallel()
	w, c, _, _ := lossOf(t)
	for range 2 {
		w.runCleanup(c, computer.CleanupPolicy{})
		w.wantLostBlobs(1)
		if names, _ := w.blobFiles(); len(names) != 2 { // with one copy of the intact pieces
			t.Fatalf("the relay has %d blobs", len(names))
		}
	}
	c.wantStored("intact", "earlier")
}

func TestPurgeInACorruptBlobSaysThatItStays(t *testing.T) {
	t.Parallel()
	w, c, _, _ := lossOf(t)
	wantError(t, w.runPlan(c, w.plan(c, computer.CleanupPolicy{Purge: []string{"earlier"}})), errPurgeIncomplete)

	w.runCleanup(c, computer.CleanupPolicy{GiveUp: true})
	w.wantLostBlobs(0)
	c.wantStored("intact")
}

func TestGiveUpSparesWhatHasReturned(t *testing.T) {
	t.Parallel()
	for _, uploaded := range []bool{false, true} {
		w, c, off, repair := lossOf(t)
		plan := w.plan(c, computer.CleanupPolicy{GiveUp: true})
		if uploaded {
			off.reopen()
			syncAll(off)
		} else {
			repair()
		}

		check(t, w.runPlan(c, plan))
		syncAll(c)
		w.wantLostBlobs(0)
		wantFiles(files{"lost": "lost", "intact": "intact"}, c)
	}
}

func TestGiveUpSparesANewVersionOfLostContent(t *testing.T) {
	t.Parallel()
	w, c, _, _ := lossOf(t)
	plan := w.plan(c, computer.CleanupPolicy{GiveUp: true})

	f, err := c.db.file("lost")
	check(t, err)
	f.head.Path = "copy"
	c.push(encodeEntry(entry{format: format2, Records: []cbor.RawMessage{encode(f.head)}}))

	wantError(t, w.runPlan(c, plan), errGiveUpIncomplete)
	c.wantProblems(map[string]string{"lost": "lost", "copy": "lost"})
}

func TestGivenUpContentReturnsWithARestore(t *testing.T) {
	t.Parallel()
	w, a, _ := pair(t, files{"f": "first"})
	a.apply(files{"f": "second"})
	syncAll(a)
	backup := w.backUp()

	w.corruptPiece(a, "first")
	w.runCleanup(a, computer.CleanupPolicy{GiveUp: true})
	a.wantStored("second")

	w.restore(backup)
	syncAll(a)
	w.runCleanup(a, computer.CleanupPolicy{})
	a.wantStored("first", "second")
}

// An interrupted purge leaves a retired blob, which has the only copy once the new blob is damaged.
func TestRetiredBlobRepairsItsCopy(t *testing.T) {
	t.Parallel()
	w, a, _ := pair(t, files{"secret": randomText(1000), "f": "kept"})
	a.apply(files{"secret": gone})
	syncAll(a)

	cleanup := w.openCleanup(a)
	plan := cleanup.mustPlan(t, computer.CleanupPolicy{Purge: []string{"secret"}})
	left := 2 // the repack and the retirement
	cleanup.crashPoint = func() {
		left--
		if left < 0 {
			panic(killSignal)
		}
	}
	runUntilKilled(func() { cleanup.Run(t.Context(), plan, nil) })
	check(t, cleanup.Close())

	syncAll(a)
	w.corruptPiece(a, "kept")
	w.runCleanup(a, computer.CleanupPolicy{})
	w.wantLostBlobs(0)
	a.wantStored("kept")
	if size := w.blobBytes(); size >= 1000 {
		t.Errorf("the blobs have %d bytes", size)
	}
}

func TestGivenUpFileThatReturnsNeedsANewBackup(t *testing.T) {
	t.Parallel()
	w, c, off, _ := lossOf(t)
	cleanup := w.openCleanup(c)
	_, err := cleanup.Run(t.Context(), cleanup.mustPlan(t, computer.CleanupPolicy{GiveUp: true}), func(_, _ int64) {})
	check(t, err)
	check(t, cleanup.Close())
	backedUp := c.mustSync().Position

	syncAll(off)
	e, err := FindExtent(t.Context(), off.o.Data, off.o.Dir, []string{"."})
	if err != nil || e.Position <= backedUp {
		t.Errorf("extent = %+v, %v; want a position after %d", e, err, backedUp)
	}
}
