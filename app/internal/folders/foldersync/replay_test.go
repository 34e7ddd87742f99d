package foldersync

import (
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"hearth/internal/testutil/needtest"
)

// wantFolder checks the files that a new computer gets.
func (w *world) wantFolder(want files) *machine {
	w.t.Helper()
	c := w.computer("new")
	syncAll(c)
	wantFiles(want, c)
	return c
}

// wantDropped checks a part of the warning about dropped files, or that there is no warning.
func (c *machine) wantDropped(part string) {
	c.t.Helper()
	if got := c.status.Dropped; !strings.Contains(got, part) || part == "" && got != "" {
		c.t.Errorf("got the warning %q, want %q", got, part)
	}
}

func TestRestoreKeepsFilesThatWereRenamedAndLeftOff(t *testing.T) {
	needtest.Long(t, "restarts the relay from a backup")
	moved := files{"Camera": gone, "Archive/2025/photo": "1"}
	for name, test := range map[string]struct {
		changes []files // each is synced
		dropped string
	}{
		"renamed":              {changes: []files{moved}},
		"renamed, then edited": {changes: []files{moved, {"Archive/2025/photo": "edit"}}, dropped: "Archive/2025/photo"},
		"edited between renames": {
			changes: []files{{"Camera": gone, "draft": "1"}, {"draft": "edit"}, {"draft": gone, "Archive/2025/photo": "edit"}},
			dropped: "Archive/2025/photo",
		},
	} {
		t.Run(name, func(t *testing.T) {
			inBothFormats(t, func(_ *testing.T, w *world) {
				a, b := w.pair(files{"Camera/photo": "1", "Camera/deleted": "2", "Archive/deleted": "3"})
				backup := w.backUp()
				a.apply(files{"Archive/deleted": gone})
				for _, change := range test.changes {
					a.apply(change)
					syncAll(a, b)
				}
				a.leaveOff(nil, "Archive")
				latest := b.files()

				w.restore(backup)
				syncAll(a)
				a.wantDropped(test.dropped)
				c := w.wantFolder(files{"Archive/2025/photo": "1"})

				syncAll(b, c, a)
				wantFiles(latest, b, c)
				a.wantDropped("")
			})
		})
	}
}

// A name alone does not prove a move, so the backup's file stays at its old path.
func TestRestoreKeepsNamesakesOfDroppedFiles(t *testing.T) {
	needtest.Long(t, "restarts the relay from a backup")
	before := files{"Tax/2024/return": "24", "Tax/2025/return": "25", "Tax/deleted": "x"}
	edited := files{"Archive/Tax/2024/return": "24 filed", "Archive/Tax/2025/return": "25 filed"}
	for name, changes := range map[string][]files{ // each is synced
		"one change":     {{"Tax": gone, "Archive/Tax/2024/return": "24 filed", "Archive/Tax/2025/return": "25 filed"}},
		"two changes":    {{"Tax": gone}, edited},
		"renamed before": {{"Tax": gone, "Old/2024/return": "24", "Old/2025/return": "25"}, {"Old": gone}, edited},
	} {
		t.Run(name, func(t *testing.T) {
			inBothFormats(t, func(_ *testing.T, w *world) {
				a, b := w.pair(before)
				backup := w.backUp()
				for _, change := range changes {
					a.apply(change)
					syncAll(a, b)
				}
				a.leaveOff(nil, "Archive")

				w.restore(backup)
				syncAll(a)
				a.wantDropped("Archive/Tax/2024/return")
				c := w.wantFolder(files{"Tax/2024/return": "24", "Tax/2025/return": "25", "Archive/Tax/2024": emptyDir, "Archive/Tax/2025": emptyDir})

				// A second deletion holds.
				c.apply(files{"Tax": gone})
				syncAll(c, a, b, c, a)
				wantFiles(edited, b, c)
				a.wantDropped("")
			})
		})
	}
}

// archivePhoto returns a backup from before a has renamed a photo into a directory, and left that off.
func archivePhoto(t *testing.T) (w *world, a, b *machine, backup string) {
	w, a, b = pair(t, files{"photo": "1"})
	backup = w.backUp()
	a.apply(files{"photo": gone, "Archive/photo": "1"})
	a.leaveOff(nil, "Archive")
	return w, a, b, backup
}

func TestReplaySurvivesKills(t *testing.T) {
	needtest.Long(t, "kills the sync at each step")
	t.Parallel()
	for step, killed := 1, true; killed; step++ {
		w, a, _, backup := archivePhoto(t)
		w.restore(backup)
		killed = a.killAt(step)
		syncAll(a)
		w.wantFolder(files{"Archive/photo": "1"})
	}
}

func TestReplayWaitsForContent(t *testing.T) {
	t.Parallel()
	for _, source := range []string{"backup", "computer"} {
		w, a, b, backup := archivePhoto(t)
		w.restore(t.TempDir())
		syncAll(a)
		a.wantDropped("Archive/photo")

		if source == "backup" {
			w.restore(backup)
		} else {
			syncAll(b)
		}
		syncAll(a)
		a.wantDropped("")
		w.wantFolder(files{"Archive/photo": "1"})
	}
}

func TestReplayKeepsBothFilesOfOneName(t *testing.T) {
	t.Parallel()
	w, a, b, backup := archivePhoto(t)
	w.restore(backup)
	b.apply(files{"Archive/photo": "other"})
	syncAll(b, a, b)
	wantFiles(files{"Archive/photo": "other", "Archive/photo(a)": "1"}, b)
	a.wantDropped("")
}

// wantAmongFiles checks that each content is in a file of any name.
func (c *machine) wantAmongFiles(contents ...string) {
	c.t.Helper()
	found := slices.Collect(maps.Values(c.files()))
	for _, content := range contents {
		if !slices.Contains(found, content) {
			c.t.Errorf("%s lacks %q in %q", c.o.Computer(), content, c.files())
		}
	}
}

// The copies of two edits in one minute get the same name. b makes both edits, and never returns.
func TestReplayedCopyReplacesNoEarlierCopy(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"photo": "1"})
	c := w.computer("c")
	backup := w.backUp()
	a.apply(files{"photo": gone, "Archive/photo": "1"})
	syncAll(a, b)

	date := time.Unix(1e9, 0)
	name := conflictName(record{Path: "Archive/photo", Computer: "b", Modified: date.UnixNano()}, 1)
	b.apply(files{name: "earlier"})
	syncAll(b)
	check(t, os.Chtimes(b.path("Archive/photo"), date, date))
	syncAll(b, a, c)
	a.leaveOff(nil, "Archive")

	w.restore(backup)
	d := w.computer("d")
	d.apply(files{"Archive/photo": "other"})
	syncAll(d, a, c, d)
	d.wantAmongFiles("1", "earlier", "other")
}

func TestReplayedCopyLosesRaceForItsName(t *testing.T) {
	needtest.Long(t, "races with the sync at each step")
	t.Parallel()
	for step, raced := 1, true; raced; step++ {
		w, a, b, backup := archivePhoto(t)
		photo, err := a.db.file("Archive/photo")
		check(t, err)

		w.restore(backup)
		b.apply(files{"Archive/photo": "other"})
		syncAll(b)
		b.apply(files{conflictName(photo.head, 1): "faster"})
		raced = a.syncWith(step, func() { syncAll(b) })
		syncAll(b, a, b)
		b.wantAmongFiles("1", "faster", "other")
	}
}

func TestReplayLeavesPurgedContentOut(t *testing.T) {
	t.Parallel()
	w, a, b, backup := archivePhoto(t)
	w.restore(backup)
	photo, err := b.db.file("photo")
	check(t, err)
	b.apply(files{"photo": gone})
	syncAll(b)
	b.push(encodeEntry(entry{format: format2, Purges: []purge{photo.head.purge()}}))

	syncAll(a)
	w.wantFolder(files{"Archive": emptyDir})
}

func TestReplayTakesContentFromBeforeAMove(t *testing.T) {
	needtest.Long(t, "derives a key for each move")
	t.Parallel()
	w, a, b := pair(t, files{"photo": "1", "Archive/old": "2"})
	a.leaveOff(nil, "Archive")
	backup := w.backUp()
	a.apply(files{"photo": gone, "Archive/photo": "1"})
	a.mustSync()
	syncAll(b) // learns only of the deletion
	a.leaveOff(nil, "Archive")

	w.restore(backup)
	b.move(w, "moved")
	a.move(w, "moved")
	syncAll(a, b)
	wantFiles(files{"Archive/photo": "1", "Archive/old": "2"}, b)
}

func TestRestoreKeepsRenamedFilesThatAreNotSyncedHere(t *testing.T) {
	needtest.Long(t, "restarts the relay from a backup")
	t.Parallel()
	for _, reason := range []string{"ignored", "too large"} {
		w, a, _ := pair(t, files{"photo": "12"})
		backup := w.backUp()
		a.apply(files{"photo": gone, "renamed": "12"})
		syncAll(a)
		if reason == "ignored" {
			a.apply(files{localIgnoreName: "renamed"})
		} else {
			check(t, a.db.setMaxFileSize(1))
		}

		w.restore(backup)
		a.mustSync()
		w.wantFolder(files{"renamed": "12"})
	}
}

func TestRestoredVersionOfLeftOffFileReachesTheFolder(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"Videos/edited": "1", "Videos/sub/deleted": "2"})
	a.apply(files{"Videos/edited": "3", "Videos/sub": gone})
	syncAll(a)
	a.leaveOff(nil, "Videos")

	for _, name := range []string{"Videos/edited", "Videos/sub/deleted"} {
		_, err := Restore(t.Context(), a.o, name, 1)
		check(t, err)
	}
	syncAll(b)
	wantFiles(files{"Videos/edited": "1", "Videos/sub/deleted": "2"}, b)

	syncAll(a)
	a.leaveOff(nil, "Videos")
	a.wantContent(files{})
}

func TestWarningEndsForFilesThatChangedElsewhere(t *testing.T) {
	needtest.Long(t, "restarts the relay from a backup")
	for name, change := range map[string]files{
		"renamed": {"Photos/new": gone, "Photos/Rome/photo": "1"},
		"deleted": {"Photos/new": gone},
		"edited":  {"Photos/new/photo": "2"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, a, b := pair(t, files{"Photos/old": "0"})
			b.leaveOff(nil, "Photos")
			backup := w.backUp()
			a.apply(files{"Photos/new/photo": "1"})
			syncAll(a, b)
			a.apply(change)
			syncAll(a)

			w.restore(backup)
			syncAll(b)
			b.wantDropped("Photos/new/photo")
			if name == "renamed" { // as release 0.5 saves it
				saved := unrecovered{Since: b.dropped.Since, Contents: b.dropped.Contents}
				saved.save(b.stateDir)
			}

			b.reopen()
			syncAll(b, a, b)
			b.wantDropped("")
		})
	}
}
