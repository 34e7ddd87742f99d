package foldersync

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"hearth/internal/testutil/needtest"
	"hearth/relay/admin/computer"
)

// shareWithUser gives a file mode 0440, and an ACL that lets one more user read, but not the group.
func (c *machine) shareWithUser(name string) {
	c.t.Helper()
	if unix.Setxattr(c.path(name), accessACL, aclFor(42), 0) != nil {
		needtest.Missing(c.t, "needs ACLs")
	}
}

// pushWithPrivacy logs the head of from again at the path to, as another computer would.
func (c *machine) pushWithPrivacy(from, to string, p privacy) {
	c.t.Helper()
	f, err := c.db.file(from)
	check(c.t, err)

	f.head.Path = to
	f.head.Vector = successor(f.head.Vector, nil, 1)
	f.head.Privacy = p
	c.push(entryIn(c.db.format(), f.head))
}

// rewriteAsEarlierRelease makes the rows look as if release 0.12 had found every path not private.
func (c *machine) rewriteAsEarlierRelease() {
	c.t.Helper()
	stamps, err := c.db.stamps(".")
	check(c.t, err)

	for name, s := range stamps {
		info, err := os.Stat(c.path(name))
		check(c.t, err)

		earlier := stampOf(info)
		if s.isDir() {
			earlier = stampFormerDir
		}
		check(c.t, c.db.exec("UPDATE files SET private = 0, stamp = ? WHERE path = ?", earlier, name))
	}
	c.dropRights()
	c.reopen()
}

func TestClosedArrivesClosed(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, nil)
	a.apply(files{"group": "1", "run": "2", "d/f": "3", "acl": "4", "open": "5", "large": randomText(2 * smallFile)})
	a.chmod(modes{"group": 0o660, "run": 0o750, "d": 0o750, "large": 0o640})
	a.shareWithUser("acl")
	syncAll(a, b)
	wantModes(modes{"group": 0o640, "run": 0o750, "d": 0o750, "d/f": 0o644, "acl": 0o600, "open": 0o644, "large": 0o640}, b)

	// The author's ACL survives another computer's rename.
	want := metadata(t, a.path("acl"))
	check(t, os.Rename(b.path("acl"), b.path("moved")))
	syncAll(b, a)
	if got := metadata(t, a.path("moved")); got != want {
		t.Errorf("the renamed file has %s, want %s", got, want)
	}
	wantSettled(a, b)
}

func TestChmodClosesExistingCopies(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"f": "0", "d/f": "1", "raced": "2"})
	want := modes{"f": 0o640, "d": 0o750, "raced": 0o640}
	a.chmod(want)
	b.apply(files{"raced": "b"})
	syncAll(b, a, a, b)

	b.apply(files{"f": "b", "d/g": "b"})
	syncAll(b, a)
	wantModes(want, a, b, w.joined("c"))

	a.chmod(modes{"f": 0o644})
	syncAll(a, b)
	wantModes(modes{"f": 0o644}, b, w.joined("d"))
	wantSettled(a, b)
}

func TestConflictCopyOfClosedFileIsClosed(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"f": "0", "open": "1"})
	a.chmod(modes{"f": 0o640})
	a.apply(files{"f": "a", "open": "a"})
	b.apply(files{"f": "b", "open": "b"})
	syncAll(a, b, a)

	a.pushWithPrivacy("open", conflictName(record{Path: "f", Computer: "earlier"}, 1), public)
	syncAll(a, b)
	wantModes(modes{"f": 0o640, "f (conflict from b*": 0o640, "f (conflict from earlier*": 0o640, "open*": 0o644}, a, b)
	wantSettled(a, b)
}

func TestRenamedDirectoryArrivesClosed(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"old/f": "0"})
	a.chmod(modes{"old": 0o750})
	check(t, os.Rename(a.path("old"), a.path("new")))
	syncAll(a, b)
	wantModes(modes{"new": 0o750}, b)

	b.disk = disk{probed: true, changeTimes: true}
	check(t, os.Rename(b.path("new"), b.path("newer")))
	syncAll(b)
	wantModes(modes{"newer": 0o750}, w.joined("c"))
}

func TestHistoryAndBackupKeepClosed(t *testing.T) {
	t.Parallel()
	_, a, _ := pair(t, files{"d/later": "1"})
	want := modes{"d": 0o750, "d/later": 0o640, "d/earlier": 0o640}
	a.apply(files{"d/earlier": "2"})
	a.chmod(want)
	syncAll(a)

	r, err := OpenReader(t.Context(), a.o, filepath.Join(t.TempDir(), "index"))
	check(t, err)
	defer r.Close()

	extracted := &machine{t: t, o: Options{Dir: t.TempDir(), Computer: a.o.Computer}}
	_, err = r.Extract(t.Context(), nil, extracted.o.Dir, func(int64) {})
	check(t, err)
	wantModes(want, extracted)

	a.chmod(modes{"d/earlier": 0o644})
	syncAll(a)
	a.apply(files{"d": gone})
	syncAll(a)

	copied := &machine{t: t, o: Options{Dir: t.TempDir(), Computer: a.o.Computer}}
	_, err = CopyEarlier(t.Context(), a.o, computer.Rewind{Path: "d/later", Version: 1}, copied.o.Dir, func(_, _ int64) {})
	check(t, err)
	wantModes(modes{"later": 0o640}, copied)

	for _, name := range []string{"d/later", "d/earlier"} {
		_, err := Restore(t.Context(), a.o, name, 1)
		check(t, err)
	}
	wantModes(want, a)
}

func TestUpgradeSendsClosedOnlyWithChange(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"idle": "0", "edited": "1", "received": "2", "acl": "3", "later": "4", "d/f": "5", "e/f": "6"})
	a.chmod(modes{"idle": 0o640, "edited": 0o640, "received": 0o640, "d": 0o750})
	a.shareWithUser("acl")
	a.rewriteAsEarlierRelease()
	b.rewriteAsEarlierRelease()
	if status := a.mustSync(); status.Sent != 0 {
		t.Errorf("the upgrade has sent %d versions", status.Sent)
	}

	b.apply(files{"received": "b"})
	syncAll(b, a)

	a.apply(files{"edited": "a", "received": "a", "d/g": "a"})
	a.chmod(modes{"later": 0o640, "e": 0o750})
	check(t, os.Chtimes(a.path("acl"), time.Time{}, time.Unix(1e9, 0)))
	syncAll(a, b)

	wantModes(modes{"edited": 0o644, "acl": 0o644, "later": 0o640, "d": 0o755, "e": 0o750}, b)
	wantModes(modes{"idle": 0o644, "edited": 0o640, "received": 0o640, "acl": 0o640, "later": 0o640, "d": 0o750, "e": 0o750}, w.joined("c"))
	wantSettled(a, b)
}

// The umask of a receiver, or its disk, can close a file without the user.
func TestClosedOnArrivalIsNoChange(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, nil)
	if unix.Setxattr(b.o.Dir, defaultACL, aclFor(42), 0) != nil {
		needtest.Missing(t, "needs ACLs")
	}
	a.apply(files{"f": "0"})
	syncAll(a, b)

	check(t, os.Chtimes(b.path("f"), time.Time{}, time.Unix(1e9, 0)))
	syncAll(b, a)
	wantModes(modes{"f": 0o440}, b)
	wantModes(modes{"f": 0o644}, a, w.joined("c"))
}

func TestJoinSendsClosedOnlyWithChange(t *testing.T) {
	t.Parallel()
	w, a, _ := pair(t, files{"f": "0"})
	c := w.computer("c")
	c.apply(files{"f": "0"})
	c.chmod(modes{"f": 0o640})
	if status := c.mustSync(); status.Sent != 0 {
		t.Errorf("the join has sent %d versions", status.Sent)
	}

	c.apply(files{"f": "c"})
	syncAll(c, a)
	wantModes(modes{"f": 0o644}, a)
	wantModes(modes{"f": 0o640}, c, w.joined("d"))
}

func TestRenameIntoLeftOffDirectoryArrivesClosed(t *testing.T) {
	t.Parallel()
	w, a, _ := pair(t, files{"Videos/old": "0", "closed": "1", "open": "2"})
	a.leaveOff(nil, "Videos")
	a.chmod(modes{"closed": 0o640})

	a.rename("closed", "Videos/closed")
	a.rename("open", "Videos/open")
	a.mustSync()
	wantModes(modes{"Videos/closed": 0o640, "Videos/open": 0o644}, w.joined("c"))
}

func TestRenameOfOpenCopyStaysClosed(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"d/closed": "1", "d/open": "2"})
	a.saveWithMode("d/closed", "1", 0o640)
	syncAll(a, b)

	b.rename("d", "e")
	syncAll(b, a)
	wantModes(modes{"e/closed": 0o644}, b)
	wantModes(modes{"e/closed": 0o640, "e/open": 0o644}, a, w.joined("c"))
	wantSettled(a, b)
}

func TestEditAfterReceivedRenameSendsClosed(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"old": "1"})
	a.chmod(modes{"old": 0o640})
	a.rewriteAsEarlierRelease()

	b.rename("old", "new")
	syncAll(b, a)
	wantSettled(a, b)

	a.apply(files{"new": "edited"})
	syncAll(a)
	wantModes(modes{"new": 0o640}, a, w.joined("c"))
}
