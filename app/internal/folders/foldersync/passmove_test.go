package foldersync

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/relay/admin/computer"
)

// follow checks that a sync stops at a move, and follows that move.
func (c *machine) follow(w *world, stream string) {
	c.t.Helper()
	_, err := c.Sync(c.t.Context())
	if moved, ok := errors.AsType[*MovedError](err); !ok || moved.Stream != stream {
		c.t.Fatalf("got %v, want a move to %q", err, stream)
	}
	c.move(w, stream)
}

// moveAfterBackup returns a backup from before a has moved a folder whose video no computer has.
func (w *world) moveAfterBackup() (a, b *machine, backup string) {
	a, b = w.pair(files{"note": "first", "Videos/v": "video"})
	a.apply(files{"note": "0"})
	a.leaveOff(nil, "Videos")
	b.leaveOff(nil, "Videos")
	backup = w.backUp()
	a.move(w, "moved")
	syncAll(a)
	return a, b, backup
}

func TestRestoreFromBeforeMove(t *testing.T) {
	needtest.Long(t, "derives a key for each move")
	inBothFormats(t, func(_ *testing.T, w *world) {
		a, b, backup := w.moveAfterBackup()
		w.restore(backup)
		a.apply(files{"a": "1"})
		b.apply(files{"b": "2"})
		syncAll(b, a)
		a.wantDropped("")

		b.follow(w, "moved")
		syncAll(b)
		b.wantContent(files{"note": "0", "a": "1", "b": "2"})
		c := w.wantFolder(files{"note": "0", "a": "1", "b": "2", "Videos/v": "video"})
		c.wantCopy(computer.Rewind{Path: "note", Version: 1}, files{"note": "first"})
	})
}

func TestRepeatedMoveSurvivesKills(t *testing.T) {
	needtest.Long(t, "kills the sync at each step")
	t.Parallel()
	w := newWorld(t)
	a, b, backup := w.moveAfterBackup()
	for step, killed := 1, true; killed; step++ {
		w.restore(backup)
		backup = w.backUp()
		killed = a.killAt(step)
		syncAll(a)
		w.wantFolder(files{"note": "0", "Videos/v": "video"})

		_, err := b.Sync(t.Context())
		wantMessage(t, err, "has moved")
	}
}

func TestRestoreRightAfterMove(t *testing.T) {
	needtest.Long(t, "derives a key for each move")
	t.Parallel()
	w, a, b := pair(t, files{"Videos/v": "video"})
	a.leaveOff(nil, "Videos")
	backup := w.backUp()
	a.move(w, "moved")
	w.restore(backup)

	a.reopen()
	syncAll(a)
	w.wantFolder(files{"Videos/v": "video"})
	b.follow(w, "moved")
}

func TestLaterComputerRepeatsTwoMoves(t *testing.T) {
	needtest.Long(t, "derives a key for each move")
	t.Parallel()
	w := newWorld(t)
	a, b, backup := w.moveAfterBackup()
	between := w.computer("c")
	syncAll(between)
	a.move(w, "again")
	later := w.computer("d")
	later.leaveOff(nil, "Videos")
	syncAll(later)

	w.restore(backup)
	syncAll(later)
	w.wantFolder(files{"note": "0", "Videos/v": "video"})
	b.follow(w, "again")
	between.follow(w, "again")
}

func TestWipeAfterMoveCannotSplitTheFolder(t *testing.T) {
	needtest.Long(t, "derives a key for each move")
	t.Parallel()
	w := newWorld(t)
	a, b, _ := w.moveAfterBackup()
	w.restore(t.TempDir())
	syncAll(a)
	a.wantDropped("Videos/v")
	b.follow(w, "moved")
}

func TestOtherMoveAfterRestoreCannotSplitTheFolder(t *testing.T) {
	needtest.Long(t, "derives a key for each move")
	t.Parallel()
	w := newWorld(t)
	a, b, backup := w.moveAfterBackup()
	c := w.computer("c")
	a.apply(files{"a": "1"})
	syncAll(a, c)
	w.restore(backup)
	b.move(w, "other")

	a.follow(w, "other")
	c.follow(w, "other")
	syncAll(a, c)
	wantFiles(files{"note": "0", "a": "1", "Videos/v": "video"}, c)
}

func TestRepeatedMoveSaysWhatItNeeds(t *testing.T) {
	needtest.Long(t, "derives a key for each move")
	t.Parallel()
	w := newWorld(t)
	a, b, backup := w.moveAfterBackup()
	check(t, os.Remove(filepath.Join(a.stateDir, keysFile("moved")))) // as after a join with an earlier release
	w.restore(backup)
	for range 2 {
		a.reopen()
		_, err := a.Sync(t.Context())
		wantMessage(t, err, "--old-passphrase-file")
	}

	check(t, UnlockEarlier(t.Context(), a.o, "secret"))
	a.readOnly.Store(true)
	_, err := a.Sync(t.Context())
	wantMessage(t, err, "another computer")

	a.readOnly.Store(false)
	syncAll(a)
	w.wantFolder(files{"note": "0", "Videos/v": "video"})
	b.follow(w, "moved")
}

func TestRepeatedMoveWaitsForRoomAndForHome(t *testing.T) {
	needtest.Long(t, "derives a key for each move")
	t.Parallel()
	video := files{"Videos/v": randomText(20_000) + strings.Repeat("0", waitSize)}
	w, a, _ := pair(t, nil)
	a.apply(video)
	a.leaveOff(nil, "Videos")
	backup := w.backUp()
	a.move(w, "moved")
	syncAll(a)

	w.options.Quotas = map[string]uint64{"default": 35_000}
	w.restore(backup)
	var reports int
	a.options.OnMoveRepeated = func(context.Context, *Folder) { reports++ }

	a.options.Metered = func() bool { return true }
	_, err := a.Sync(t.Context())
	wantMessage(t, err, "home network")

	a.options.Metered = nil
	_, err = a.Sync(t.Context())
	wantMessage(t, err, "cannot repeat the move")
	wantMessage(t, err, "quota")

	w.options.Quotas = nil
	w.restore(w.backUp())
	syncAll(a, a)
	w.wantFolder(video)
	if reports != 1 {
		t.Errorf("the move was reported %d times, want once", reports)
	}
}

func TestAnotherComputerRepeatsMoveAsAdvised(t *testing.T) {
	needtest.Long(t, "derives a key for each move")
	t.Parallel()
	w, a, b := pair(t, nil)
	a.apply(files{"Videos/v": randomText(20_000) + strings.Repeat("0", waitSize)})
	a.leaveOff(nil, "Videos")
	backup := w.backUp()
	a.move(w, "moved")
	b.follow(w, "moved")
	syncAll(a, b)
	w.restore(backup)

	a.options.Metered = func() bool { return true }
	_, err := a.Sync(t.Context())
	wantMessage(t, err, "on another computer")
	syncAll(b, a)
}

func TestRepeatedMoveNamesLostContent(t *testing.T) {
	needtest.Long(t, "derives a key for each move")
	t.Parallel()
	w := newWorld(t)
	a, b, backup := w.moveAfterBackup()
	w.restore(backup)
	blobs, _ := w.blobFiles()
	for _, name := range blobs {
		check(t, os.Rename(name, name+".away"))
	}

	syncAll(a)
	a.wantDropped("Videos/v")
	b.follow(w, "moved")

	for _, name := range blobs {
		check(t, os.Rename(name+".away", name))
	}
	w.verify()
	a.reopen()
	syncAll(a)
	a.wantDropped("")
	w.wantFolder(files{"note": "0", "Videos/v": "video"})
}
