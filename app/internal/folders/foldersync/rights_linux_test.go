package foldersync

import (
	"io/fs"
	"os"
	"strings"
	"testing"
	"time"

	"hearth/internal/testutil/needtest"
	"hearth/relay/admin/computer"
)

// saveWithMode replaces a file by a new one, as many editors do.
func (c *machine) saveWithMode(name, content string, mode fs.FileMode) {
	c.t.Helper()
	c.apply(files{"saving": content})
	c.chmod(modes{"saving": mode})
	c.rename("saving", name)
}

// age dates files back, so that a sync trusts their stamps.
func (c *machine) age(names ...string) {
	c.t.Helper()
	for _, name := range names {
		check(c.t, os.Chtimes(c.path(name), time.Time{}, time.Unix(1e9, 0)))
	}
}

func TestCopiedDirectoryOpensWhenFilled(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, nil)
	group := w.withUmask("group", 0o027)
	a.apply(files{"d/f": "1", "d/large": randomText(2 * smallFile)})
	a.chmod(modes{"d": 0o700, "d/f": 0o600, "d/large": 0o600})
	syncAll(a, b, group)
	wantModes(modes{"d": 0o700, "d/*": 0o600}, b, group)

	a.chmod(modes{"d": 0o755, "d/f": 0o644, "d/large": 0o644})
	syncAll(a, group)
	wantModes(modes{"d": 0o750, "d/*": 0o640}, group)

	a.rename("d", "e")
	syncAll(a, b)
	wantModes(modes{"e": 0o755, "e/*": 0o644}, a, b, w.joined("c"))
	wantSettled(a, b)
}

func TestRenameUnderUmaskKeepsOriginals(t *testing.T) {
	t.Parallel()
	w, a, _ := pair(t, files{"d/f": "1", "d/empty": "", "d/sub": emptyDir, "edited": "2"})
	b := w.withUmask("b", 0o027)
	syncAll(b)

	b.rename("d", "e")
	b.rename("edited", "new")
	b.apply(files{"new": "3"})
	syncAll(b, a)
	wantModes(modes{"e": 0o755, "e/f": 0o644, "e/empty": 0o644, "e/sub": 0o755, "new": 0o644}, a, w.joined("c"))
	wantSettled(a, b)
}

func TestSaveThroughPrivateFile(t *testing.T) {
	t.Parallel()
	long := randomText(3 << 20)
	_, a, b := pair(t, files{"existing": "0"})
	b.chmod(modes{"existing": 0o664})
	a.apply(files{"t1": "1", "t2": "2", "t3": long})
	a.chmod(modes{"t1": 0o600, "t2": 0o600, "t3": 0o600})
	syncAll(a, b)

	a.apply(files{"t3": long + "the rest"})
	a.chmod(modes{"t1": 0o644, "t2": 0o644, "t3": 0o644})
	a.rename("t1", "existing")
	a.rename("t2", "new")
	a.rename("t3", "grown")
	syncAll(a, b)
	wantModes(modes{"existing": 0o664, "new": 0o644, "grown": 0o644}, b)
	wantSettled(a, b)
}

func TestReplacedFileClosesNoCopy(t *testing.T) {
	t.Parallel()
	needtest.Disk(t) // a new file can get the inode of a deleted one
	w, a, b := pair(t, files{"f": "0", "reused": "0", "conflict": "0", "private": "0"})
	a.saveWithMode("f", "1", 0o640)
	a.saveWithMode("conflict", "a", 0o640)
	a.saveWithMode("private", "1", 0o600)
	b.apply(files{"conflict": "b"})

	time.Sleep(20 * time.Millisecond) // a tick of the birth times
	a.apply(files{"reused": gone})
	check(t, os.WriteFile(a.path("reused"), []byte("1"), 0o640))
	syncAll(a, b, a)
	wantModes(modes{"f": 0o644, "reused": 0o644, "conflict": 0o644, "private": 0o600}, b)

	a.saveWithMode("private", "2", 0o644)
	syncAll(a, b)
	wantModes(modes{"private": 0o600}, b)
	wantModes(modes{"f": 0o640, "reused": 0o640, "private": 0o600}, w.joined("c"))

	// The path is still private in the log, and becomes private here again.
	b.chmod(modes{"private": 0o644})
	syncAll(b, a)
	a.saveWithMode("private", "3", 0o600)
	syncAll(a, b)
	wantModes(modes{"private": 0o600}, b)
}

func TestDirectoryThatWinsOverFileArrivesClosed(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"f": "0"})
	a.apply(files{"f": gone, "f/secret": "1"})
	a.chmod(modes{"f": 0o700})
	b.apply(files{"f": "b"})
	syncAll(a, b)
	wantModes(modes{"f": 0o700}, b)
}

func TestVersionWithoutMarkChangesNoCopy(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"open": "0", "closed": "1"})
	a.chmod(modes{"closed": 0o640})
	syncAll(a, b)

	a.pushWithPrivacy("open", "open", closed)
	a.pushWithPrivacy("closed", "closed", public)
	syncAll(a, b)
	wantModes(modes{"open": 0o644, "closed": 0o640}, a, b)
	wantSettled(a, b)
}

func TestRestoreClosesNoCopy(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"f": "0"})
	a.chmod(modes{"f": 0o640})
	syncAll(a, b)
	a.chmod(modes{"f": 0o644})
	a.apply(files{"f": "1"})
	syncAll(a, b)

	a.rewind(computer.Rewind{Path: "f", Version: 2})
	syncAll(a, b)
	wantFiles(files{"f": "0"}, a, b)
	wantModes(modes{"f": 0o644}, a, b)
}

func TestRestoringComputerMayOpen(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, nil)
	a.saveWithMode("f", "0", 0o600)
	syncAll(a, b)
	a.apply(files{"f": gone})
	syncAll(a, b)

	a.rewind(computer.Rewind{Path: "f", Version: 1})
	syncAll(a, b)
	wantModes(modes{"f": 0o600}, a, b)

	a.chmod(modes{"f": 0o644})
	syncAll(a, b)
	wantModes(modes{"f": 0o644}, b)
}

func TestOwnRestrictionNeverOpens(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"f": "0", "raced": "1"})
	c := w.joined("c")
	a.chmod(modes{"f": 0o640})
	syncAll(a, b, c)
	b.chmod(modes{"f": 0o600})
	syncAll(b, a, c)

	// Each computer undoes only its own restriction.
	b.chmod(modes{"f": 0o644})
	syncAll(b, a, c)
	wantModes(modes{"f": 0o640}, a, c)

	a.chmod(modes{"raced": 0o640})
	syncAll(a, b, c)
	a.chmod(modes{"raced": 0o644})
	b.chmod(modes{"raced": 0o600})
	syncAll(a, b, a, c)
	wantModes(modes{"raced": 0o600}, a, b, c)
	wantSettled(a, b, c)
}

func TestRenameFollowsChmodOfOldName(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"d/f": "0", "f": "1"})
	a.chmod(modes{"d": 0o700, "f": 0o640})
	syncAll(a)

	b.rename("d", "e")
	b.rename("f", "g")
	syncAll(b)
	want := modes{"e": 0o700, "g": 0o640}
	wantModes(want, b, w.joined("c"))

	syncAll(a, b)
	wantModes(want, a)
	a.chmod(modes{"e": 0o755, "g": 0o644})
	syncAll(a, b)
	wantModes(modes{"e": 0o755, "g": 0o644}, b)
}

// Release 0.13 sends such a rename, and so does a computer whose sync races with the chmod.
func TestChmodIsRepeatedAfterOpenRename(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"f": "1"})
	a.chmod(modes{"f": 0o640})
	syncAll(a)

	f, err := a.db.file("f")
	check(t, err)
	a.pushWithPrivacy("f", "g", public)
	a.push(entryIn(a.db.format(), record{Path: "f", Vector: successor(f.head.Vector, nil, 1)}))
	syncAll(b, a, b)
	wantModes(modes{"g": 0o640}, a, b)
	wantSettled(a, b)
}

func TestLeftOffDirectoryOpensAfterReturn(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"d/f": "0"})
	a.chmod(modes{"d/f": 0o640})
	syncAll(a, b)
	a.leaveOff(nil, "d")
	syncAll(a)
	check(t, a.BringBack([]string{"d"}))
	syncAll(a)
	wantModes(modes{"d/f": 0o640}, a, b)

	a.chmod(modes{"d/f": 0o644})
	syncAll(a, b)
	wantModes(modes{"d/f": 0o644}, b)
}

func TestChmodSurvivesKillsAndRaces(t *testing.T) {
	t.Parallel()
	for n := 1; n <= 4; n++ {
		_, a, b := pair(t, files{"killed": "0", "raced": "1"})
		a.chmod(modes{"killed": 0o640})
		a.killAt(n)
		syncAll(a)
		b.killAt(n)

		a.chmod(modes{"raced": 0o640})
		b.apply(files{"raced": "b"})
		a.syncWith(n, func() { b.mustSync() })
		syncAll(a, b, a, b)
		wantModes(modes{"killed": 0o640, "raced*": 0o640}, a, b)
		wantSettled(a, b)
	}
}

// The copy is closed one round before its large content arrives.
func TestCopyClosedBeforeTransferOpensAgain(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"f": "0"})
	a.chmod(modes{"f": 0o640})
	a.apply(files{"f": randomText(2 * smallFile)})
	syncAll(a)
	if s := b.mustSync(); s.Sent != 0 {
		t.Errorf("the receiver has sent %d versions", s.Sent)
	}
	wantModes(modes{"f": 0o640}, b)

	a.chmod(modes{"f": 0o644})
	syncAll(a, b)
	wantModes(modes{"f": 0o644}, b)
}

func TestRestoredRelayRepeatsNoChmod(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"f": "0"})
	late := w.joined("late")
	backup := w.backUp()
	a.chmod(modes{"f": 0o640})
	syncAll(a, b)
	b.chmod(modes{"f": 0o644})
	syncAll(b)

	w.restore(backup)
	syncAll(a, b, late)
	wantModes(modes{"f": 0o644}, b)
	wantModes(modes{"f": 0o640}, a, late)
}

func TestResumedDownloadGetsModeOfItsVersion(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, nil)
	content := randomText(2 * smallFile)
	a.apply(files{"f": content})
	syncAll(a)

	f, err := a.db.file("f")
	check(t, err)
	check(t, os.WriteFile(b.path(partName(f.head)), []byte(content[:100]), 0o600))
	syncAll(b)
	wantFiles(files{"f": content}, b)
	wantModes(modes{"f": 0o644}, b)
}

func TestUpgradeChangesNoModeAndSeesNextChmod(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, nil)
	a.apply(files{"d/f": "1", "private": "2", "other": "3", "closed": "4"})
	a.chmod(modes{"private": 0o600, "other": 0o600})
	a.age("d/f", "private", "other", "closed")
	syncAll(a, b)
	a.saveWithMode("closed", "5", 0o640)
	a.age("closed")
	syncAll(a, b)

	for _, c := range []*machine{a, b} {
		c.dropRights()
		c.reopen()
	}
	wantSettled(a, b)
	wantModes(modes{"d": 0o755, "d/f": 0o644, "private": 0o600, "closed": 0o644}, b)
	c := w.joined("c")

	a.chmod(modes{"d": 0o750, "d/f": 0o640, "private": 0o644})
	b.chmod(modes{"other": 0o644})
	syncAll(a, b, c)
	wantModes(modes{"d": 0o750, "d/f": 0o640, "private": 0o600}, b) // its user may have chosen 0600
	wantModes(modes{"private": 0o644, "other": 0o600}, a, c)
}

// Release 0.13 takes an unknown privacy for public, so it must never find a mark as a head.
func TestMarkPrecedesLevelInOneEntry(t *testing.T) {
	t.Parallel()
	_, a, _ := pair(t, files{"f": "0"})
	a.chmod(modes{"f": 0o640})
	syncAll(a)

	var versions []record
	var positions []uint64
	check(t, a.db.versions("f", func(v record, seq uint64) error {
		versions = append(versions, v)
		positions = append(positions, seq)
		return nil
	}))
	if len(versions) != 3 || positions[1] != positions[2] {
		t.Fatalf("got %+v at %v", versions, positions)
	}

	first, mark, head := versions[0], versions[1], versions[2]
	if mark.Privacy != chmodClosed || head.Privacy != closed || !mark.Vector.after(first.Vector) || !head.Vector.after(mark.Vector) {
		t.Errorf("got %+v", versions)
	}

	history, err := History(a.o.Data, a.o.Dir, "f")
	if err != nil || len(history) != 2 {
		t.Errorf("the history is %+v, %v; want two versions", history, err)
	}
}

func TestFolderNamesComputerThatHasClosed(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"d/f": "0", "f": "1"})
	a.chmod(modes{"d": 0o750, "f": 0o640})
	if got := a.mustSync().Closed; got != "" {
		t.Errorf("the author says %q", got)
	}

	want := `Other accounts have lost their access to "d" and more because of a change on a; to undo that, run chmod there or here`
	if got := b.mustSync().Closed; got != want {
		t.Errorf("got %q, want %q", got, want)
	}

	a.chmod(modes{"d": 0o755, "f": 0o644})
	syncAll(a)
	if got := b.mustSync().Closed; got != "" {
		t.Errorf("after the paths have opened, the folder says %q", got)
	}
}

func TestCopyOfAnotherAccountIsReportedAsOpen(t *testing.T) {
	needtest.Root(t)
	_, a, b := pair(t, files{"edited": "0", "same": "1"})
	check(t, os.Chown(b.path("edited"), 1234, 0))
	check(t, os.Chown(b.path("same"), 1234, 0))
	a.chmod(modes{"edited": 0o640, "same": 0o640})
	a.apply(files{"edited": "secret"})
	syncAll(a)

	dropCapabilities(t)
	if got := b.mustSync().Closed; !strings.HasPrefix(got, `Other accounts can still use "same" here, despite a chmod on a`) {
		t.Errorf("the folder says %q", got)
	}
	wantModes(modes{"edited": 0o640, "same": 0o644}, b)

	a.apply(files{"same": "another secret"})
	syncAll(a, b)
	wantModes(modes{"same": 0o640}, b)
}
