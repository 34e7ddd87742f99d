package foldersync

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/relay/admin/computer"
	"hearth/relay/client"
)

// plan plans a clean-up, and closes it, as the window does.
func (w *world) plan(c *machine, p computer.CleanupPolicy) Plan {
	c.t.Helper()
	cleanup := w.openCleanup(c)
	defer func() { check(c.t, cleanup.Close()) }()
	return cleanup.mustPlan(c.t, p)
}

func (w *world) runPlan(c *machine, plan Plan) error {
	cleanup := w.openCleanup(c)
	_, err := cleanup.Run(c.t.Context(), plan, nil)
	return errors.Join(err, cleanup.Close())
}

// wantStored checks which contents a computer's log lists and the relay delivers.
func (c *machine) wantStored(want ...string) {
	c.t.Helper()
	c.mustSync()
	var got []string
	for content := range c.stored() {
		if content != "" {
			got = append(got, content)
		}
	}

	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		c.t.Fatalf("the history has %.20q, want %.20q", got, want)
	}
}

// forgePurge logs a purge of a path's versions, as any writer with the key can. With retire, it
// also retires their blobs.
func (c *machine) forgePurge(name string, purges, retire bool) {
	c.t.Helper()
	var e entry
	var blobs []client.BlobID
	log := c.newReplica()
	check(c.t, log.pull(c.t.Context()))
	check(c.t, c.db.versions(name, func(v record, _ uint64) error {
		for _, part := range v.Chunks {
			at, _, err := log.locate(part.Hash)
			check(c.t, err)
			blobs = append(blobs, at.blob)
			if purges {
				e.Purges = append(e.Purges, v.purge())
			}
		}
		return nil
	}))

	appended, err := log.appendAtHead(c.t.Context(), func(after client.Cursor) entry {
		e.format = format2
		if retire {
			e.Retire = &retirement{After: after.String(), Blobs: blobs}
		}
		return e
	})
	if !appended {
		c.t.Fatal("the entry was not appended:", err)
	}
}

func TestRunKeepsToThePlan(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"f": "first", "photo": "photo", "d/old": "old", "d/back": "back"})
	a.apply(files{"f": "second", "d": gone})
	syncAll(a, b)

	plan := w.plan(a, computer.CleanupPolicy{Keep: keepNothing.Keep, Purge: []string{"d"}})
	if plan.Expired != 1 || plan.Purged != 2 || !slices.Equal(plan.Emptied, []string{"d/back", "d/old"}) {
		t.Fatalf("plan = %+v", plan)
	}

	for _, change := range []files{{"photo": gone, "f": "third", "d/new": "new", "returned": "back"}, {"d": gone, "returned": gone}} {
		b.apply(change)
		syncAll(b)
	}
	check(t, w.runPlan(a, plan))
	a.wantStored("second", "third", "photo", "new", "back")

	a.apply(files{"again": "back"}) // its purge was not logged either
	syncAll(a)
}

func TestPlanEndsWithItsLog(t *testing.T) {
	t.Parallel()
	w, a, _ := pair(t, files{"f": "first"})
	backup := w.backUp()
	a.apply(files{"f": "second"})
	syncAll(a)
	plan := w.plan(a, keepNothing)

	w.restore(backup)
	syncAll(a)
	wantError(t, w.runPlan(a, plan), errStalePlan)
	a.wantStored("first", "second")
}

func TestPurgeSparesTheHistoryOfExistingFiles(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"thesis", "renamed"} {
		w, a, _ := pair(t, files{"thesis": "draft"})
		for _, change := range []files{{"copy": "draft"}, {"thesis": "final"}, {"copy": "notes"}, {"copy": gone}, {"thesis": gone, name: "final"}} {
			a.apply(change)
			syncAll(a)
		}

		plan, _ := w.runCleanup(a, computer.CleanupPolicy{Purge: []string{"copy"}})
		if !slices.Equal(plan.Paths, []string{"copy"}) || !slices.Equal(plan.Shared, []string{name}) {
			t.Errorf("plan = %+v", plan)
		}
		a.wantStored("draft", "final")
	}
}

func TestOthersRemovalsNeedConfirmation(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		purges, retire bool
		confirm        computer.CleanupPolicy
	}{
		"purge, confirmed by answer":      {purges: true, confirm: computer.CleanupPolicy{Marked: true}},
		"retirement, confirmed by answer": {retire: true, confirm: computer.CleanupPolicy{Marked: true}},
		"both, confirmed by path":         {purges: true, retire: true, confirm: computer.CleanupPolicy{Purge: []string{"photo"}}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, a, b := pair(t, files{"photo": "photo"})
			b.apply(files{"photo": gone})
			syncAll(b, a)
			b.forgePurge("photo", test.purges, test.retire)
			syncAll(a)

			cleanup := w.openCleanup(a)
			freed, notice, err := cleanup.RunUnattended(t.Context(), 365*day)
			check(t, errors.Join(err, cleanup.Close()))
			if freed != 0 || notice == nil || !strings.Contains(notice.Error(), "photo") || w.blobBytes() == 0 {
				t.Fatalf("freed %d bytes, with the notice %v", freed, notice)
			}

			if plan, freed := w.runCleanup(a, test.confirm); !plan.Removes() || freed != plan.Frees || w.blobBytes() != 0 {
				t.Errorf("%+v freed %d bytes", plan, freed)
			}
			if plan := w.plan(a, computer.CleanupPolicy{}); len(plan.Marked) > 0 || plan.Removes() {
				t.Errorf("the next plan is %+v", plan)
			}
		})
	}
}

func TestOnlyItsComputerRepeatsAPurge(t *testing.T) {
	needtest.Long(t, "restarts the relay from a backup")
	t.Parallel()
	w, a, b := pair(t, files{"secret": "secret"})
	a.apply(files{"secret": gone})
	syncAll(a, b)
	backup := w.backUp()
	w.runCleanup(a, computer.CleanupPolicy{Purge: []string{"secret"}})
	syncAll(a, b)

	w.restore(backup)
	syncAll(a, b)
	if plan, _ := w.runCleanup(b, computer.CleanupPolicy{}); len(plan.Marked) != 1 {
		t.Errorf("b plans %+v", plan)
	}
	b.wantStored("secret")

	if plan, _ := w.runCleanup(a, computer.CleanupPolicy{}); !slices.Equal(plan.Paths, []string{"secret"}) || len(plan.Marked) > 0 {
		t.Errorf("a plans %+v", plan)
	}
	a.wantStored()

	// The confirmation ends when the content returns, so a replay of the purge has none.
	a.o.UploadPurged = []string{"secret"}
	a.reopen()
	for _, content := range []string{"secret", gone} {
		a.apply(files{"secret": content})
		syncAll(a)
	}
	b.forgePurge("secret", true, false)
	w.runCleanup(a, computer.CleanupPolicy{})
	a.wantStored("secret")
}

func TestPurgeReachesARetiredBlob(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"secret": randomText(1000), "other": "other"})
	a.apply(files{"secret": gone, "other": gone})
	syncAll(a)
	b.forgePurge("other", false, true)

	w.runCleanup(a, computer.CleanupPolicy{Purge: []string{"secret"}})
	a.wantStored("other")
	if size := w.blobBytes(); size >= 1000 {
		t.Errorf("the blobs have %d bytes", size)
	}
}

func TestCleanupEndsTheMassChangeThatItHasShown(t *testing.T) {
	t.Parallel()
	w, a, _ := pair(t, photos(12))
	a.apply(files{"photos": gone})
	syncAll(a)

	plan, _ := w.runCleanup(a, computer.CleanupPolicy{Purge: []string{"photos/0", "photos/1"}})
	if len(plan.MassChanges) != 1 || plan.MassChanges[0].Removed != 2 || len(a.mustSync().MassChanges) != 1 {
		t.Fatalf("%+v left %v", plan, a.status.MassChanges)
	}

	plan, _ = w.runCleanup(a, keepNothing)
	if len(plan.Emptied) != 10 || plan.MassChanges[0].Removed != 10 || len(a.mustSync().MassChanges) != 0 {
		t.Errorf("%+v left %v", plan, a.status.MassChanges)
	}
}
