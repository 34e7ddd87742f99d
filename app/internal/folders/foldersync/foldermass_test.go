package foldersync

import (
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"hearth/internal/testutil/needtest"
	"hearth/relay/admin/computer"
)

func TestUndoMassChange(t *testing.T) {
	inBothFormats(t, func(t *testing.T, w *world) {
		a, b := w.pair(nil)
		a.apply(numbered("kept", 70, "good"))
		a.apply(numbered("x/overwritten", 40, "good"))
		a.apply(numbered("deleted", 20, "good"))
		a.apply(files{ignoreName: "secret"})
		original, originalDates := a.files(), a.backdate()
		syncAll(a, b)
		wantDates(originalDates, a, b)

		// The damage arrives in parts, and one file twice.
		a.apply(files{"x/overwritten/0": "half written", "ransom note": "pay"})
		syncAll(a, b)
		a.apply(numbered("x/overwritten", 40, "garbage"))
		syncAll(a, b)
		a.apply(files{"deleted": gone, ignoreName: "garbage"})
		damaged := a.files()
		for _, c := range []*machine{a, b} {
			got := c.mustSync().MassChanges
			if len(got) != 1 || got[0] != (computer.MassChange{Number: 2, Time: got[0].Time, Computer: "a", Changed: 41, Deleted: 20}) {
				t.Fatalf("%s announces %+v", c.o.Computer(), got)
			}
		}

		w.uploaded.Store(0)
		plan := b.rewind(computer.Rewind{Path: ".", Before: 2})
		if plan.Added != 20 || plan.Changed != 41 || plan.Deleted != 1 {
			t.Errorf("plan: %s", describe(plan.Edits))
		}
		wantFiles(original, b)
		for _, c := range []*machine{a, b} {
			if got := c.mustSync().MassChanges; len(got) > 0 {
				t.Errorf("after the undo, %s announces %+v", c.o.Computer(), got)
			}
		}
		wantFiles(original, a, b)
		wantDates(originalDates, a, b)

		changes, err := Changes(a.o.Data, a.o.Dir)
		check(t, err)
		last := changes[len(changes)-1]
		if !last.Restore || describe(last.Edits) != describe(plan.Edits) {
			t.Errorf("the last change is %+v", last)
		}
		a.rewind(computer.Rewind{Path: ".", Before: last.Number})
		syncAll(b)
		damaged[ignoreName] = "secret"
		wantFiles(damaged, a, b)
	})
}

func TestRenumberingIsNoMassChange(t *testing.T) {
	t.Parallel()
	photos := func(first int) files {
		all := make(files)
		for i := range 60 {
			all[fmt.Sprint(first+i, ".jpg")] = fmt.Sprint("photo ", i)
		}
		return all
	}
	_, a, b := pair(t, photos(1))

	a.apply(files{"1.jpg": gone})
	a.apply(photos(2))
	syncAll(a, b)
	wantFiles(photos(2), a, b)
	if len(a.status.MassChanges)+len(b.status.MassChanges) > 0 {
		t.Errorf("mass changes: %+v and %+v", a.status.MassChanges, b.status.MassChanges)
	}
	if versions, err := History(b.o.Data, b.o.Dir, "30.jpg"); len(versions) != 2 {
		t.Errorf("got %+v, %v; want two versions", versions, err)
	}

	// Only one of these files has moved.
	for name := range photos(2) {
		a.apply(files{name: "photo 0"})
	}
	a.apply(files{"2.jpg": "garbage"})
	syncAll(a, b)
	if got := b.status.MassChanges; len(got) != 1 || got[0].Changed != 59 {
		t.Errorf("mass changes: %+v", got)
	}
}

func TestWhatIsAnnounced(t *testing.T) {
	needtest.Long(t, "is slow")
	t.Parallel()
	w, a, b := pair(t, numbered("d", 60, "0"))
	want := func(n int, computers ...*machine) {
		t.Helper()
		for _, c := range computers {
			if got := c.mustSync().MassChanges; len(got) != n {
				t.Fatalf("%s announces %+v, want %d", c.o.Computer(), got, n)
			}
		}
	}

	check(t, os.Rename(a.path("d"), a.path("e")))
	want(0, a, b)
	a.backdate()
	want(0, a, b)

	a.reopen()
	for i := range 30 { // slowly, as in a move to another disk
		want(0, a, b)
		a.apply(files{fmt.Sprint("e/", i): gone})
	}
	want(1, a, b)
	want(0, w.computer("joins later"))

	b.reopen()
	want(1, b)
	check(t, DismissMassChanges(b.o.Data, b.o.Dir))
	want(0, b)
	want(1, a)
}

func TestUndoneMassChangeStaysUndone(t *testing.T) {
	needtest.Long(t, "is slow")
	t.Parallel()
	_, a, b := pair(t, numbered("d", 60, "good"))
	a.apply(numbered("d", 60, "garbage"))
	syncAll(a, b)
	b.rewind(computer.Rewind{Path: ".", Before: 2})
	syncAll(a, b)
	check(t, os.Rename(b.path("d"), b.path("e")))
	if got := b.mustSync().MassChanges; len(got) > 0 {
		t.Errorf("%+v", got)
	}
}

func TestMassChangeCountsExcludedFiles(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, nil)
	b.apply(files{localIgnoreName: "photos\n"})
	a.apply(numbered("photos", 200, "0"))
	a.apply(files{"note": "0"})
	syncAll(a, b)
	a.apply(numbered("photos", 5, "1"))
	for _, c := range []*machine{a, b} {
		if got := c.mustSync().MassChanges; len(got) > 0 {
			t.Errorf("%s: %+v", c.o.Computer(), got)
		}
	}
}

func TestMassChangeAfterRelayRestore(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, numbered("d", 60, "0"))
	backup := w.backUp()
	a.apply(files{"x": "0"})
	syncAll(a, b)
	w.restore(backup)
	syncAll(a)
	a.apply(files{"d": gone})
	a.mustSync()
	if got := b.mustSync().MassChanges; len(got) != 1 {
		t.Errorf("b has %d files left and announces %+v", len(b.files()), got)
	}
}

func TestMassChangeStartsWithItsRenames(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, numbered("d", 60, "good"))
	for i := range 60 {
		name := a.path(fmt.Sprint("d/", i))
		check(t, os.Rename(name, name+".locked"))
	}
	syncAll(a)
	for i := range 60 {
		a.apply(files{fmt.Sprint("d/", i, ".locked"): fmt.Sprint("garbage", i)})
	}
	syncAll(a)
	if got := b.mustSync().MassChanges; len(got) != 1 || got[0].Number != 2 {
		t.Errorf("%+v", got)
	}
}

func TestMassChangeLeavesOutEarlierWork(t *testing.T) {
	t.Parallel()
	_, a, _ := pair(t, numbered("d", 12, "0"))
	for i, seconds := range []int64{0, 30, 30, 30, 30, 30, 30, 30} {
		f, err := a.db.file(fmt.Sprint("d/", i))
		check(t, err)
		a.push(entryOf(record{Path: f.head.Path, Vector: successor(f.head.Vector, nil, 1), Synced: longAgo.Unix() + seconds, Computer: "b"}))
	}
	if got := a.mustSync().MassChanges; len(got) != 1 || got[0].Number != 3 || got[0].Deleted != 7 {
		t.Errorf("%+v", got)
	}
}

func TestMassChangeInSmallFolder(t *testing.T) {
	t.Parallel()
	_, a, _ := pair(t, numbered("d", 12, "good"))
	step := func(changes files, want ...computer.MassChange) {
		t.Helper()
		a.reopen()
		a.apply(changes)
		if diff := cmp.Diff(want, a.mustSync().MassChanges, cmpopts.IgnoreFields(computer.MassChange{}, "Time", "Computer")); diff != "" {
			t.Fatal(diff)
		}
	}

	step(numbered("d", 4, "garbage"))
	step(numbered("d", 7, "garbage"), computer.MassChange{Number: 2, Changed: 7})
	step(numbered("d", 7, "good")) // put back by hand

	ransom := numbered("locked", 20, "garbage")
	ransom["d"] = gone
	step(ransom, computer.MassChange{Number: 5, Deleted: 12})
}

func TestMassChangeIsNotLostToAnError(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, numbered("d", 8, "good"))
	a.apply(numbered("d", 6, gone))
	syncAll(a)
	check(t, b.newReplica().pull(t.Context()))

	check(t, b.db.exec("ALTER TABLE files RENAME TO unreadable"))
	wantError(t, b.findMassChanges(), ErrState)
	check(t, b.db.exec("ALTER TABLE unreadable RENAME TO files"))

	if got := b.mustSync().MassChanges; len(got) != 1 || got[0].Deleted != 6 {
		t.Errorf("b announces %+v", got)
	}
}

func TestMoveKeepsOpenNotices(t *testing.T) {
	needtest.Long(t, "derives a key for each move")
	t.Parallel()
	w, a, b := pair(t, numbered("d", 8, "0"))
	a.apply(numbered("d", 8, "dismissed"))
	syncAll(a, b)
	dismiss(a, b)

	a.reopen()
	a.apply(files{"d": gone})
	syncAll(a, b)
	for _, c := range []*machine{a, b} {
		c.move(w, "moved")
		c.reopen()
		if got := c.mustSync().MassChanges; len(got) != 1 || got[0].Number != 3 || got[0].Deleted != 8 {
			t.Errorf("%s announces %+v", c.o.Computer(), got)
		}
	}

	a.rewind(computer.Rewind{Path: ".", Undo: 3})
	if got := b.mustSync().MassChanges; len(got) > 0 {
		t.Errorf("after the undo, b announces %+v", got)
	}
	wantFiles(numbered("d", 8, "dismissed"), a, b)
}

func TestMassChangeIsAnnouncedAfterBacklog(t *testing.T) {
	t.Parallel()
	_, a, _ := pair(t, numbered("photos", 60, "good"))
	a.apply(files{"photos": gone})
	for i := range 30 {
		a.write(files{fmt.Sprint("scan ", i): seededText(byte(i), 200_000)})
	}
	a.narrow()

	due := time.Now().Add(time.Hour) // as after a very slow search
	a.mass.due = due
	a.pass(".")
	if !a.hasBacklog() || !a.mass.due.Equal(due) {
		t.Fatalf("backlog: %v; next search at %v", a.hasBacklog(), a.mass.due)
	}

	if got := a.mustSync().MassChanges; len(got) != 1 || got[0].Deleted != 60 {
		t.Errorf("announced %+v", got)
	}
}
