package foldersync

import (
	"maps"
	"os"
	"slices"
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/relay/admin/computer"
)

func wantNames(t *testing.T, what string, got []string, want ...string) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("%s: %q, want %q", what, got, want)
	}
}

func TestUndoLeavesLaterEdits(t *testing.T) {
	needtest.Long(t, "is slow")
	t.Parallel()
	for _, editor := range []string{"another computer", "one of the same name", "the same computer"} {
		original := numbered("overwritten", 8, "good")
		maps.Copy(original, numbered("deleted", 4, "good"))
		original["todo.md"] = "old"
		_, a, b := pair(t, original)

		// The damage spans two changes.
		a.apply(files{"overwritten/0": "half written", "new/ransom note": "pay"})
		syncAll(a)
		a.apply(numbered("overwritten", 8, "garbage"))
		a.apply(files{"deleted": gone})
		syncAll(a, b)

		c := b
		switch editor {
		case "one of the same name":
			b.o.Computer = a.o.Computer
		case "the same computer":
			c = a
		}
		c.reopen()
		later := files{"todo.md": "new", "new/thesis.txt": "work", "overwritten/1": "repaired by hand"}
		c.apply(later)
		syncAll(c, a, b)

		plan, err := PlanRewind(t.Context(), b.o, computer.Rewind{Path: ".", Before: 2})
		check(t, err)
		wantNames(t, editor+": dropped by a rewind", plan.Later, "new/thesis.txt", "overwritten/1", "todo.md")

		later["overwritten/2"] = "not synced yet"
		b.apply(files{"overwritten/2": later["overwritten/2"]})
		b.wantCopy(computer.Rewind{Path: "overwritten/1", Undo: 2}, files{"1": original["overwritten/1"]})
		plan = b.rewind(computer.Rewind{Path: ".", Undo: 2})
		wantNames(t, editor+": kept", plan.Kept, "overwritten/1", "overwritten/2")
		wantNames(t, editor+": later", plan.Later, "new/thesis.txt", "todo.md")

		syncAll(a, b)
		maps.Copy(original, later)
		wantFiles(original, a, b)
		if got := a.mustSync().MassChanges; len(got) > 0 {
			t.Errorf("%s: still announces %+v", editor, got)
		}
	}
}

func TestUndoOfOneChange(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"d/f": "0", "e/g": "0", "old": "renamed", "x/y": "0"})
	for _, change := range []files{{"d/f": "1", "old": gone, "new": "renamed", "x": gone}, {"e/g": "1", "x": "a file now"}} {
		a.reopen()
		a.apply(change)
		syncAll(a, b)
	}

	for _, w := range []computer.Rewind{{Path: ".", Undo: 4}, {Path: ".", Undo: -1}, {Path: "e", Undo: 2}} {
		if _, err := PlanRewind(t.Context(), b.o, w); err == nil {
			t.Errorf("accepted %+v", w)
		}
	}

	plan := b.rewind(computer.Rewind{Path: ".", Undo: 2})
	wantNames(t, "kept", plan.Kept, "x", "x/y")
	syncAll(a)
	wantFiles(files{"d/f": "0", "e/g": "1", "old": "renamed", "x": "a file now"}, a, b)

	a.rewind(computer.Rewind{Path: ".", Undo: 4}) // the undo itself
	wantFiles(files{"d/f": "1", "e/g": "1", "new": "renamed", "x": "a file now"}, a)
}

func TestRestoreOfDirectoryKeepsFilesMovedIntoIt(t *testing.T) {
	needtest.Long(t, "is slow")
	t.Parallel()
	_, a, b := pair(t, files{
		"Inbox/wedding.jpg": "wedding", "Inbox/slow.jpg": "slow", "Inbox/edited.jpg": "raw", "Inbox/over.jpg": "over", "Inbox/copied.jpg": "copied",
		"Trips/cover.jpg": "cover", "Trips/plan": "1", "Trips/old name": "within",
	})
	for _, change := range []files{
		{"Inbox/wedding.jpg": gone, "Trips/2026/wedding.jpg": "wedding", "Trips/copied first.jpg": "slow", "Inbox/recent.jpg": "recent"},
		{"Inbox/slow.jpg": gone, "Inbox/edited.jpg": gone, "Trips/edited.jpg": "cropped", "Inbox/over.jpg": gone, "Trips/cover.jpg": "over"},
		{"Inbox/recent.jpg": gone, "Trips/r.jpg": "recent", "Trips/copied.jpg": "copied", "Trips/plan": "2", "Trips/added": "added"},
	} {
		a.reopen()
		a.apply(change)
		syncAll(a)
	}
	check(t, os.Rename(a.path("Trips/r.jpg"), a.path("Trips/renamed.jpg")))
	check(t, os.Rename(a.path("Trips/old name"), a.path("Trips/new name")))
	syncAll(a, b)

	plan := b.rewind(computer.Rewind{Path: "Trips", Before: 2})
	wantNames(t, "kept", plan.Kept, "Trips/2026/wedding.jpg", "Trips/copied first.jpg", "Trips/cover.jpg", "Trips/edited.jpg", "Trips/renamed.jpg")
	syncAll(a, b)
	wantFiles(files{
		"Inbox/copied.jpg": "copied", "Trips/plan": "1", "Trips/old name": "within", "Trips/2026/wedding.jpg": "wedding",
		"Trips/copied first.jpg": "slow", "Trips/cover.jpg": "over", "Trips/edited.jpg": "cropped", "Trips/renamed.jpg": "recent",
	}, a, b)
}

func TestRewindPassesDirectoryThatCannotBeDeleted(t *testing.T) {
	needtest.Long(t, "is slow")
	t.Parallel()
	secret := randomText(100_000)
	w, a, b := pair(t, files{"f": "0"})
	a.apply(files{"f": "1", "d/secret": secret})
	syncAll(a, b)
	a.apply(files{"d/secret": gone})
	syncAll(a)
	w.runCleanup(a, computer.CleanupPolicy{Purge: []string{"d/secret"}})
	b.mustSync() // it keeps its copy

	b.rewind(computer.Rewind{Path: ".", Before: 2})
	wantFiles(files{"f": "0", "d/secret": secret}, b)
}
