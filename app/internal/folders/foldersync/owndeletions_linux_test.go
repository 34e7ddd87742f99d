package foldersync

import (
	"os"
	"slices"
	"testing"
	"time"

	"hearth/internal/testutil/needtest"
	"hearth/relay/admin/computer"
)

// moveSlowly moves c's folder to a new directory, and the marker after the first paths. Until then,
// c syncs after each path, and so do the others. It returns the new directory, at which c is not open yet.
func (c *machine) moveSlowly(first int, others ...*machine) string {
	c.t.Helper()
	needBirthTime(c)
	c.reopen() // so that the move begins a new change

	target := c.t.TempDir()
	for i, name := range slices.Insert(moveOrder(c), first, markerName) {
		c.movePath(name, target)
		if i < first {
			c.mustSync()
			for _, other := range others {
				for _, p := range other.mustSync().Problems {
					if p.Path != formerIgnoreName { // which stands in until the ignore file returns
						c.t.Fatalf("%s has the problem %v", other.o.Computer(), p)
					}
				}
			}
		}
	}
	return target
}

// notices collects the notices of c from its next opening on.
func (c *machine) notices() *[]string {
	var notices []string
	c.o.OnCopy = func(notice string) { notices = append(notices, notice) }
	return &notices
}

func TestSlowMoveLosesNothing(t *testing.T) {
	t.Parallel()
	all := files{
		ignoreName: "*.log\n", "d/empty": "", "d/none": emptyDir, "d/twin": "twin", "empty": "", "twin": "twin",
		"video": randomText(2 * smallFile),
	}
	const paths = 8

	for first := range paths + 1 {
		if first != 3 && first != paths && needtest.Short(t) {
			continue
		}

		w, a, b := pair(t, all)
		target := b.moveSlowly(first, a)
		if first%2 == 1 {
			check(t, os.Remove(b.o.Dir))
			check(t, os.Rename(target, b.o.Dir))
			target = b.o.Dir
		}

		w.uploaded.Store(0)
		b.openAt(target)
		syncAll(b, a)
		wantFiles(all, a, b)
		wantTraffic(t, "the return", &w.uploaded, smallFile/10)
		if len(a.status.MassChanges) > 0 {
			t.Errorf("mass changes: %+v", a.status.MassChanges)
		}
	}
}

func TestDuplicateBeforeSlowMoveIsNoRename(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"video": "1"})
	needBirthTime(b)
	b.apply(files{"best": "1"})
	syncAll(b, a)
	time.Sleep(time.Second) // the unit of a sync time

	target := t.TempDir()
	b.movePath("video", target)
	syncAll(b, a)
	b.movePath("best", target)
	b.movePath(markerName, target)
	b.openAt(target)
	syncAll(b, a)
	wantFiles(files{"video": "1", "best": "1"}, a, b)
}

func TestReturnedFilesAreCounted(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"a": "stays", "d/1": "1", "d/empty": ""})
	target := b.moveSlowly(3, a)

	notices := b.notices()
	b.openAt(target)
	syncAll(b, b)
	if !slices.Equal(*notices, []string{returnNotice(2)}) {
		t.Errorf("notices: %q", *notices)
	}
}

func TestReturnedFileKeepsItsMetadata(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"script": "1"})
	a.shell(`chmod 755 "$1/script"; touch -d 2001-01-01 "$1/script"`)
	syncAll(a, b)

	b.o.Dir = b.moveSlowly(1, a)
	b.shell(`chmod 600 "$1/script"; touch "$1/script"`)
	b.reopen()
	syncAll(b, b, a)

	info, err := os.Stat(a.path("script"))
	check(t, err)
	if info.Mode()&0o144 != 0o144 || info.ModTime().Year() != 2001 {
		t.Errorf("got the mode %v and the date %v", info.Mode(), info.ModTime())
	}
}

func TestCopyUndoesOwnDeletionsButNoRename(t *testing.T) {
	t.Parallel()
	_, a, b := copiedPair(t, files{
		"letter": "0", "letter too": "0", "old/1": "1", "old/d/2": "2", "old/empty": "", "old/d/none": emptyDir,
		"kept/photo": "3", "kept/empty": "", "album/cover": "4",
	})
	b.shell(`cd "$1"; rm letter; mv old new; mv kept/photo album; rm -r kept`)
	syncAll(b, a)

	b.shell(putBack)
	syncAll(b, a)
	wantFiles(files{
		"letter": "0", "letter too": "0", "new/1": "1", "new/d/2": "2", "new/empty": "", "new/d/none": emptyDir,
		"album/photo": "3", "kept/empty": "", "album/cover": "4",
	}, a, b)
}

func TestCopyOfNamesakeComputerRevivesNothing(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	a, b := w.computer("laptop"), w.computer("laptop")
	needBirthTime(b)
	b.apply(files{"letter": "0"})
	syncAll(b, a)
	b.shell(takeCopy)
	a.apply(files{"letter": gone})
	syncAll(a, b)

	b.shell(putBack)
	b.wantProblems(map[string]string{"letter": "was deleted"})
}

func TestPlainJoinUndoesNoDeletion(t *testing.T) {
	t.Parallel()
	_, a, b := copiedPair(t, files{"letter": "0"})
	b.apply(files{"letter": gone})
	syncAll(b, a)

	b.close()
	b.shell(putBack)
	check(t, Forget(b.o.Data, b.o.Dir))
	b.reopen()
	b.wantProblems(map[string]string{"letter": "was deleted"})
}

func TestCopyUndoesNoPurge(t *testing.T) {
	t.Parallel()
	w, a, b := copiedPair(t, files{"secret": "0", "letter": "1"})
	b.apply(files{"secret": gone, "letter": gone})
	syncAll(b, a)

	cleanup := w.openCleanup(a)
	_, err := cleanup.Run(t.Context(), cleanup.mustPlan(t, computer.CleanupPolicy{Purge: []string{"secret"}}), nil)
	check(t, err)
	check(t, cleanup.Close())

	b.shell(putBack)
	b.wantProblems(map[string]string{"secret": "for good"})
	syncAll(a)
	wantFiles(files{"letter": "1"}, a)
}

// logAt sends c's next version of a path, as if that had happened some days ago.
func (c *machine) logAt(days int, name, content string) {
	f, err := c.db.file(name)
	check(c.t, err)

	v := record{Path: name, Vector: successor(f.head.Vector, nil, c.marker.Device), Previous: f.head.Vector[c.marker.Device], Run: 1}
	v.Synced = time.Now().AddDate(0, 0, -days).Unix()
	if content != gone {
		v.Kind = kindFile
		v.Chunks = recordOf(content).Chunks
	}

	w := newEntryWriter(c.db.format())
	w.addRecord(v)
	c.push(w.take()...)
	check(c.t, c.newReplica().pull(c.t.Context()))
}

func TestOnlyRecentDeletionsReturn(t *testing.T) {
	t.Parallel()
	_, a, b := copiedPair(t, files{"long ago": "0", "lately": "1", "note": "2"})
	b.logAt(38, "long ago", gone)
	b.logAt(36, "lately", gone)
	b.logAt(30, "note", "2")
	syncAll(a, b)

	b.shell(putBack)
	b.wantProblems(map[string]string{"long ago": "was deleted"})
	syncAll(a)
	wantFiles(files{"lately": "1", "note": "2"}, a)
}

// Release 0.10 ends the join, and skips the files.
func TestSkippedFilesReturnAfterUpgrade(t *testing.T) {
	t.Parallel()
	_, a, b := copiedPair(t, files{"video": "0", "note": "1"})
	b.logAt(30, "video", gone)
	syncAll(a, b)

	check(t, b.db.dropBases([]string{"video"}))
	check(t, b.db.rejoin())
	b.apply(files{"note": "a later version"})
	syncAll(b)

	b.apply(files{"video": "0"})
	b.reopen()
	syncAll(b, a)
	wantFiles(files{"video": "0", "note": "a later version"}, a, b)
}

func TestSlowMoveBesideRefusingRelay(t *testing.T) {
	t.Parallel()
	all := files{"1": "1", "2": "2"}
	_, a, b := pair(t, all)
	needBirthTime(b)
	wantRefusal := func() {
		t.Helper()
		if _, err := b.Sync(t.Context()); err == nil {
			t.Fatal("the relay has refused nothing")
		}
	}

	target := t.TempDir()
	b.readOnly.Store(true)
	b.movePath("1", target)
	wantRefusal()
	b.movePath("2", target)
	b.movePath(markerName, target)
	b.openAt(target)
	wantRefusal()

	b.readOnly.Store(false)
	syncAll(b, a)
	wantFiles(all, a, b)
}

func TestSlowMoveIsKilled(t *testing.T) {
	needtest.Disk(t)
	needtest.Long(t, "starts a relay for each step")
	t.Parallel()
	all := files{"d/1": "1", "d/empty": "", "twin": "1"}
	for n, killed := 1, true; killed; n++ {
		_, a, b := pair(t, all)
		b.openAt(b.moveSlowly(4, a))
		killed = b.killAt(n)
		syncAll(b, a)
		wantFiles(all, a, b)
	}
}

func TestDateFromTheFutureHidesNoDeletion(t *testing.T) {
	t.Parallel()
	all := files{"note": "0", "video": "1"}
	_, a, b := pair(t, all)
	b.logAt(-3000, "note", "0")
	syncAll(b, a)

	b.openAt(b.moveSlowly(1, a))
	syncAll(b, a)
	wantFiles(all, a, b)
}
