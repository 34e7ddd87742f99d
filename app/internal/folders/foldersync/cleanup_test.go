package foldersync

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/base/testhook"
	"hearth/internal/testutil/needtest"
	"hearth/relay/admin/computer"
	"hearth/relay/client"
)

const day = 24 * time.Hour

var keepNothing = computer.CleanupPolicy{Keep: new(time.Duration)}

const killSignal = "killed"

// runUntilKilled calls run, and reports whether it panicked with killSignal.
func runUntilKilled(run func()) (killed bool) {
	defer func() {
		if cause := recover(); cause == killSignal {
			killed = true
		} else if cause != nil {
			panic(cause)
		}
	}()
	run()
	return false
}

func (w *world) openCleanup(c *machine) *Cleanup {
	c.t.Helper()
	cleanup, err := OpenCleanup(c.t.Context(), c.o, w)
	check(c.t, err)
	return cleanup
}

// runCleanup runs a clean-up, and returns what it planned and what it freed.
func (w *world) runCleanup(c *machine, p computer.CleanupPolicy) (Plan, int64) {
	c.t.Helper()
	cleanup := w.openCleanup(c)
	defer func() { check(c.t, cleanup.Close()) }()
	plan := cleanup.mustPlan(c.t, p)
	freed, err := cleanup.Run(c.t.Context(), plan, nil)
	check(c.t, err)
	return plan, freed
}

func (c *Cleanup) mustPlan(t *testing.T, p computer.CleanupPolicy) Plan {
	t.Helper()
	plan, err := c.Plan(t.Context(), p)
	check(t, err)
	return plan
}

// photos returns n files of 100 kB, which share one blob.
func photos(n int) files {
	f := make(files)
	for i := range n {
		f[fmt.Sprint("photos/", i)] = seededText(byte(i), 100_000)
	}
	return f
}

func TestCleanupReturnsSpaceAfterAKillAtAnyStep(t *testing.T) {
	needtest.Long(t, "repeats for each crash point")
	t.Parallel()
	for step, killed := 0, true; killed; step++ {
		want := photos(9)
		w, a, b := pair(t, want)
		for _, name := range []string{"photos/0", "photos/3", "photos/6"} {
			a.apply(files{name: gone})
			delete(want, name)
		}
		syncAll(a)

		if plan, freed := w.runCleanup(a, computer.CleanupPolicy{}); plan.Frees != 0 || freed != 0 || plan.History/1000 != 300 {
			t.Fatalf("without a period: %+v, freed %d", plan, freed)
		}

		cleanup := w.openCleanup(a)
		left := step
		cleanup.crashPoint = func() {
			left--
			if left < 0 {
				panic(killSignal)
			}
		}
		killed = runUntilKilled(func() {
			plan, err := cleanup.Plan(t.Context(), keepNothing)
			check(t, err)
			freed, err := cleanup.Run(t.Context(), plan, nil)
			if err != nil || freed != plan.Frees || plan.Expired != 3 {
				t.Errorf("%+v freed %d: %v", plan, freed, err)
			}
		})
		check(t, cleanup.Close())

		w.runCleanup(a, keepNothing)
		c := w.computer("c")
		syncAll(a, b, c) // b was offline, and does not upload the expired files
		wantFiles(want, a, b, c)
		if size := w.blobBytes(); size/1000 != 600 {
			t.Fatalf("step %d: the blobs have %d bytes", step, size)
		}
	}
}

func TestExpiredVersionsCannotBeRestored(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"f": "first"})
	a.apply(files{"f": "second"})
	syncAll(a)
	w.runCleanup(a, keepNothing)
	syncAll(a, b)

	versions, err := History(b.o.Data, b.o.Dir, "f")
	if err != nil || len(versions) != 2 || !versions[0].Expired || versions[1].Expired {
		t.Fatalf("History = %+v, %v", versions, err)
	}
	if _, err := Restore(t.Context(), b.o, "f", 1); err == nil || !strings.Contains(err.Error(), "expired") {
		t.Errorf("got error %v", err)
	}

	b.apply(files{"f": "first"}) // from a backup; the history lists it, but cannot give it back
	_, err = Restore(t.Context(), b.o, "f", 2)
	check(t, err)
	wantFiles(files{"f": "second", "f(b)": "first"}, b)
}

func TestKeepPeriodNeedsBothClocks(t *testing.T) {
	needtest.Long(t, "restarts the relay from a backup")
	defer testhook.ClockOffset.Store(0)
	testhook.ClockOffset.Store(int64(-100 * day))
	w, a, _ := pair(t, files{"old": "1", "author ahead": "2", "author behind": "3", "recent": "4"})
	remove := func(name string, at time.Time) {
		f, err := a.db.file(name)
		check(t, err)
		a.push(entryOf(record{Path: name, Vector: successor(f.head.Vector, nil, 1), Synced: at.Unix()}))
	}
	remove("old", time.Now().Add(-100*day))
	remove("author ahead", time.Now())

	testhook.ClockOffset.Store(0)
	w.restore(w.dir)
	remove("author behind", time.Unix(0, 0))
	remove("recent", time.Now())

	testhook.ClockOffset.Store(int64(365 * day)) // a jump
	plan, _ := w.runCleanup(a, computer.CleanupPolicy{Keep: new(90 * day)})
	syncAll(a)
	if stored := a.stored(); plan.Expired != 1 || stored["1"] || !stored["2"] || !stored["3"] || !stored["4"] {
		t.Errorf("%+v left %v", plan, stored)
	}
}

func TestUnfinishedUploadIsSparedForAWeek(t *testing.T) {
	defer testhook.ClockOffset.Store(0)
	w, a, _ := pair(t, nil)
	p := newPacker(a.newReplica(), blobSize)
	check(t, p.add(t.Context(), chunkOf([]byte("announced")).Hash, []byte("announced")))
	check(t, p.finish(t.Context()))
	_, err := a.client.PutBlob(t.Context(), []byte("not announced"))
	check(t, err)

	size := w.blobBytes()
	for _, step := range []struct {
		age  time.Duration
		want int64
	}{{6 * day, size}, {8 * day, 0}} {
		testhook.ClockOffset.Store(int64(step.age))
		w.restore(w.dir)
		if plan, _ := w.runCleanup(a, keepNothing); plan.Spared != step.want || w.blobBytes() != step.want {
			t.Errorf("after %v: %+v left %d bytes", step.age, plan, w.blobBytes())
		}
	}

	_, err = a.client.PutBlob(t.Context(), []byte("new"))
	check(t, err)
	w.runCleanup(a, computer.CleanupPolicy{Unfinished: true})
	if w.blobBytes() != 0 {
		t.Error("an unfinished upload cannot be removed at once")
	}
}

func TestPurge(t *testing.T) {
	t.Parallel()
	secret := randomText(1 << 20)
	w, a, b := pair(t, files{"old/name": secret, "note": "first"})
	backup := w.backUp()
	for _, change := range []files{{"old": gone, "d/secret": secret, "note": "second"}, {"d/secret": "draft"}, {"d": gone}} {
		a.apply(change)
		syncAll(a)
	}

	cleanup := w.openCleanup(a)
	for name, want := range map[string]string{"note": "delete it", "never": "no such path"} {
		if _, err := cleanup.Plan(t.Context(), computer.CleanupPolicy{Purge: []string{name}}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("purging %s: %v", name, err)
		}
	}
	if deleted, err := cleanup.Deleted(); err != nil || len(deleted) != 2 || deleted[0].Size != 1<<20+5 {
		t.Errorf("Deleted = %+v, %v", deleted, err)
	}
	_, err := OpenCleanup(t.Context(), a.o, w)
	wantError(t, err, ErrInUse)
	check(t, cleanup.Close())

	plan, _ := w.runCleanup(a, computer.CleanupPolicy{Purge: []string{"d"}})
	if plan.Purged != 3 || !slices.Equal(plan.Paths, []string{"d/secret", "old/name"}) {
		t.Errorf("plan = %+v", plan)
	}

	c := w.computer("c")
	c.apply(files{"copy": secret})
	stayAway := func() {
		t.Helper()
		syncAll(a)
		b.wantProblems(map[string]string{"old/name": "for good"}) // it was offline
		c.wantProblems(map[string]string{"copy": "for good"})
		syncAll(a)
		wantFiles(files{"note": "second"}, a)
		wantFiles(files{"note": "second", "old/name": secret}, b)
		if size := w.blobBytes(); size > 1000 {
			t.Errorf("the blobs have %d bytes", size)
		}
	}
	stayAway()
	if !a.stored()["first"] {
		t.Error("another file has lost its history")
	}

	// A restore brings the content back, and the next clean-up repeats the purge.
	w.restore(backup)
	syncAll(a)
	w.runCleanup(a, computer.CleanupPolicy{})
	stayAway()

	c.o.UploadPurged = []string{"copy"}
	c.reopen()
	syncAll(c, a)
	wantFiles(files{"note": "second", "copy": secret}, a)

	w.restore(t.TempDir()) // it is a file like any other again
	d := w.computer("d")
	syncAll(a, d)
	wantFiles(files{"note": "second", "copy": secret}, d)
}

func TestPurgeSparesCurrentCopies(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"f": "same", "g": "same"})
	a.apply(files{"f": gone})
	syncAll(a)
	w.runCleanup(a, computer.CleanupPolicy{Purge: []string{"f"}})
	a.apply(files{"g": gone, "h": "same"})
	syncAll(a, b)
	wantFiles(files{"h": "same"}, a, b)

	a.apply(files{"h": gone}) // this deletion was not purged
	syncAll(a, b)
	w.runCleanup(a, computer.CleanupPolicy{})
	wantFiles(files{}, b)
	_, err := Restore(t.Context(), a.o, "h", 1)
	check(t, err)
	syncAll(a, b)
	wantFiles(files{"h": "same"}, b)
}

func TestPurgeLeavesNothingOrSaysSo(t *testing.T) {
	t.Parallel()
	w, a, _ := pair(t, nil)
	_, err := a.client.PutBlob(t.Context(), []byte("from an upload that was killed"))
	check(t, err)
	orphans, _ := w.blobFiles()

	a.apply(photos(3))
	syncAll(a)
	a.apply(files{"photos/0": gone})
	syncAll(a)

	names, _ := w.blobFiles()
	name := slices.DeleteFunc(names, func(name string) bool { return name == orphans[0] })[0]
	data, err := os.ReadFile(name)
	check(t, err)
	data[len(data)-1]++ // in another photo
	check(t, os.WriteFile(name, data, 0o600))

	policy := computer.CleanupPolicy{Purge: []string{"photos/0"}}
	cleanup := w.openCleanup(a)
	if _, err := cleanup.Run(t.Context(), cleanup.mustPlan(t, policy), nil); err == nil || !strings.Contains(cause.Hint(err), "hearth verify") {
		t.Errorf("got error %v", err)
	}
	check(t, cleanup.Close())

	w.verify()
	a.reopen()
	syncAll(a)
	w.runCleanup(a, policy)
	if _, err := os.Stat(orphans[0]); err == nil || w.blobBytes()/1000 != 200 {
		t.Errorf("the blobs have %d bytes", w.blobBytes())
	}
}

func TestCleanupRacesWithAnUpload(t *testing.T) {
	t.Parallel()
	for _, cleanupFirst := range []bool{false, true} {
		w, a, b := pair(t, files{"f": "content"})
		a.apply(files{"f": gone})
		syncAll(a, b)
		b.apply(files{"g": "content"}) // refers to the chunk that the clean-up is about to remove

		if cleanupFirst {
			b.syncWith(2, func() { w.runCleanup(a, keepNothing) })
		} else {
			cleanup := w.openCleanup(a)
			cleanup.crashPoint = func() { syncAll(b) }
			_, err := cleanup.Run(t.Context(), cleanup.mustPlan(t, keepNothing), nil)
			check(t, errors.Join(err, cleanup.Close()))
		}
		syncAll(a)
		wantFiles(files{"g": "content"}, a, b)
	}
}

func TestDownloadFollowsARepack(t *testing.T) {
	t.Parallel()
	w, a, _ := pair(t, photos(2))
	a.apply(files{"photos/1": gone})
	syncAll(a)
	c := w.computer("c")
	c.syncWith(1, func() { w.runCleanup(a, keepNothing) })
	wantFiles(photos(1), c)
}

func TestSmallBlobsAreMerged(t *testing.T) {
	t.Parallel()
	w, a, _ := pair(t, nil)
	for i := range minSmallBlobs {
		a.apply(files{"f": fmt.Sprint(i)})
		syncAll(a)
	}
	w.runCleanup(a, computer.CleanupPolicy{})
	syncAll(a)
	if names, _ := w.blobFiles(); len(names) != 1 || len(a.stored()) != minSmallBlobs {
		t.Errorf("%d blobs hold %v", len(names), a.stored())
	}
}

// A computer with the key but without the owner's rights cannot make a clean-up destroy anything.
func TestOtherEntriesCannotMisleadACleanup(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"f": "first"})
	a.apply(files{"f": "second"})
	syncAll(a, b)
	blobs, err := b.db.liveBlobs()
	check(t, err)

	log := b.newReplica()
	retire := func(id client.BlobID) {
		check(t, log.pull(t.Context()))
		_, err := log.appendAtHead(t.Context(), func(after client.Cursor) entry {
			return entry{format: format2, Retire: &retirement{After: after.String(), Blobs: []client.BlobID{id}}}
		})
		check(t, errors.Join(err, log.pull(t.Context())))
	}
	wantLive := func(want int) {
		t.Helper()
		check(t, log.pull(t.Context()))
		if live, err := b.db.liveBlobs(); len(live) != want || err != nil {
			t.Fatalf("%d blobs are live, want %d: %v", len(live), want, err)
		}
	}

	retire(blobs[1]) // void, because the head needs it
	b.push(encodeEntry(entry{format: format2, Retire: &retirement{After: "elsewhere", Blobs: blobs[:1]}}))
	wantLive(2)
	retire(blobs[0])
	wantLive(1)

	p := newPacker(log, blobSize)
	check(t, p.add(t.Context(), chunkOf([]byte("second")).Hash, []byte("forged")))
	check(t, p.finish(t.Context()))

	w.runCleanup(a, computer.CleanupPolicy{})
	if names, _ := w.blobFiles(); len(names) != 3 {
		t.Errorf("%d blobs are left", len(names))
	}
	c := w.computer("c")
	syncAll(c)
	wantFiles(files{"f": "second"}, c)
}

func TestLostBlobsAreUploadedAgain(t *testing.T) {
	needtest.Long(t, "is slow")
	t.Parallel()
	for _, damage := range []func(string) error{os.Remove, func(name string) error { return os.WriteFile(name, make([]byte, 200_082), 0o600) }} {
		w, a, _ := pair(t, photos(2))
		_, err := a.client.PutBlob(t.Context(), []byte("not announced"))
		check(t, err)
		names, _ := w.blobFiles()
		check(t, errors.Join(damage(names[0]), damage(names[1])))

		c := w.computer("c")
		c.wantProblems(map[string]string{"photos/0": "lost", "photos/1": "lost"})
		w.verify()
		a.reopen()
		syncAll(a, c)
		wantFiles(photos(2), c)
		if a.status.Sent != 0 {
			t.Error("the repair made a version")
		}

		w.runCleanup(a, computer.CleanupPolicy{})
		if names, _ := w.blobFiles(); len(names) != 1 {
			t.Errorf("%d blobs are left", len(names))
		}
		if lost, err := w.LostBlobs(t.Context(), "notes"); len(lost) > 0 || err != nil {
			t.Errorf("the relay still reports %d lost blobs: %v", len(lost), err)
		}
	}
}

func TestCleanupNeedsFormat2(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.format = 1
	a, _ := w.pair(files{"f": "0"})
	_, err := OpenCleanup(t.Context(), a.o, w)
	wantError(t, err, ErrOldFormat)
}
