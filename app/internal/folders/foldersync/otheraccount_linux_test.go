package foldersync

import (
	"os"
	"testing"

	"hearth/internal/testutil/mounttest"
	"hearth/internal/testutil/needtest"
)

const otherAccount = 4243

// giveAway gives files to another account, and takes root's rights from the test's goroutine.
// The test can still write the files.
func (c *machine) giveAway(names ...string) {
	c.t.Helper()
	for _, name := range names {
		check(c.t, os.Chmod(c.path(name), 0o666))
		check(c.t, os.Chown(c.path(name), otherAccount, otherAccount))
	}
	dropCapabilities(c.t)
}

func TestOtherAccountKeepsLaterWrites(t *testing.T) {
	needtest.Root(t)
	_, a, b := pair(t, files{"edited": "1", "deleted": "2", "idle": "3", "linked": "4", "own": "5"})
	check(t, os.Link(b.path("linked"), t.TempDir()+"/link"))
	b.giveAway("edited", "deleted", "idle", "linked")
	finishEdited := b.openToAppend("edited")
	finishDeleted := b.openToAppend("deleted")
	finishAgain := b.openToAppend("edited")

	a.apply(files{"edited": "a", "deleted": gone, "idle": "a", "linked": "a", "own": "a"})
	syncAll(a, b)
	b.wantDisplaced("deleted", "edited", "idle")

	finishEdited("+")
	finishDeleted("+")
	b.reopen()
	syncAll(b, a)
	b.wantDisplaced("idle")

	finishAgain("+")
	b.ageDisplaced(2 * displacedTime)
	syncAll(b, a)
	wantFiles(files{"edited": "a", "edited(b)": "1++", "deleted(b)": "2+", "idle": "a", "linked": "a", "own": "a"}, a, b)
}

func TestOtherAccountKeepsWritesAfterPhone(t *testing.T) {
	needtest.Root(t)
	_, a, b := pair(t, files{"edited": "1", "deleted": "2", "idle": "3"})
	b.giveAway("edited", "deleted", "idle")
	finishEdited := b.openToAppend("edited")
	finishDeleted := b.openToAppend("deleted")

	p := b.phone()
	check(t, p.put("edited", "phone", nil))
	check(t, p.remove("deleted"))
	check(t, p.remove("idle"))
	finishEdited("+")
	finishDeleted("+")

	b.ageDisplaced(2 * displacedTime)
	syncAll(b, a)
	wantFiles(files{"edited": "phone", "edited(b)": "1+", "deleted(b)": "2+"}, a, b)
}

func TestOtherAccountOnCarelessDriver(t *testing.T) {
	for _, links := range []linkSupport{realLinks, noLinks} {
		d := &carelessDriver{links: links}
		t.Run(string(links), func(t *testing.T) {
			a, b := d.pair(t, files{"f": "1"})
			t.Run("without rights", func(t *testing.T) { // the unmount needs them
				b.t = t
				b.giveAway("f")
				finish := b.openToAppend("f")
				a.apply(files{"f": "a"})
				syncAll(a, b)

				finish("+")
				syncAll(b, a)
				wantFiles(files{"f": "a", "f(b)": "1+"}, a, b)
			})
			b.t = t
		})
	}
}

func TestOtherAccountsFileIsEvicted(t *testing.T) {
	needtest.Root(t)
	_, _, b := pair(t, files{"d/f": "1"})
	b.giveAway("d/f")

	b.leaveOff(nil, "d")
	b.wantDisplaced()
}

func TestOtherAccountsDirectoryGetsNoFile(t *testing.T) {
	needtest.Root(t)
	_, a, b := pair(t, files{"f": "1"})
	b.apply(files{displacedDir: emptyDir})
	check(t, os.Chmod(b.path(displacedDir), 0o777))
	check(t, os.Chown(b.path(displacedDir), otherAccount, otherAccount))
	b.giveAway("f")

	a.apply(files{"f": "a"})
	syncAll(a, b)
	wantFiles(files{"f": "a", displacedDir: emptyDir}, b)
}

func TestDisplacedFilesMakeRoom(t *testing.T) {
	dir := t.TempDir()
	mounttest.Tmpfs(t, dir, "8m")
	_, a, b := pair(t, files{"old": seededText(1, 4<<20), "log": "1"})
	b.o.Dir = dir
	b.reopen()
	syncAll(b)
	b.displace("old", "log")
	syncAll(b, a)
	b.wantDisplaced("log", "old")

	b.writeDisplaced("log", "22")
	video := seededText(2, 4<<20)
	a.write(files{"video": video})
	syncAll(a, b, a)
	wantFiles(files{"video": video, "log(b)": "22"}, a, b)
}

func TestDisplacedFilesStayIfDownloadCannotFit(t *testing.T) {
	dir := t.TempDir()
	mounttest.Tmpfs(t, dir, "8m")
	_, a, b := pair(t, files{"log": "1"})
	b.o.Dir = dir
	b.reopen()
	syncAll(b)
	b.displace("log")

	a.write(files{"video": seededText(2, 9<<20)})
	syncAll(a)
	b.wantProblems(map[string]string{".": "this disk lacks"})
	b.wantDisplaced("log")
}

func TestRecentFileIsDisplacedBeyondRoom(t *testing.T) {
	needtest.Root(t)
	_, _, b := pair(t, files{"old": "1", "recent": "2"})
	b.age("old")
	b.giveAway("old", "recent")

	b.withDisk(func(disk *tree) {
		disk.displacedRoom = 0
		for _, name := range []string{"old", "recent"} {
			l, err := disk.read(name)
			check(t, err)
			check(t, disk.remove(l))
		}
	})
	b.wantDisplaced("recent")
}

func TestOtherAccountsConflictCopyArrivesAsClosedAsOriginal(t *testing.T) {
	needtest.Root(t)
	_, a, b := pair(t, files{"log": "1"})
	b.giveAway("log")
	a.apply(files{"log": "a"})
	syncAll(a, b)
	a.chmod(modes{"log": 0o600})
	syncAll(a, b)

	b.writeDisplaced("log", "secret")
	syncAll(b, a)
	wantModes(modes{"log": 0o600, "log (conflict*": 0o600}, a)
	wantSettled(a, b)
}
