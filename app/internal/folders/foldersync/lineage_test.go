package foldersync

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"hearth/internal/testutil/needtest"
)

// clone copies the folder and its state to another computer, as a migration tool does.
func (w *world) clone(c *machine, name string) *machine {
	twin := w.computer(name)
	state := twin.stateDir
	twin.close()
	c.close()
	for from, to := range map[string]string{c.o.Dir: twin.o.Dir, StateDir(c.o.Data, c.o.Dir): state} {
		check(w.t, os.RemoveAll(to))
		check(w.t, os.CopyFS(to, os.DirFS(from)))
	}
	check(w.t, os.Remove(filepath.Join(state, pathsFile))) // a real clone has the same path
	c.reopen()
	twin.reopen()
	return twin
}

func TestClonedComputer(t *testing.T) {
	inBothFormats(t, func(_ *testing.T, w *world) {
		a, _ := w.pair(files{"f": "0"})
		b := w.clone(a, "b")
		for _, c := range []*machine{b, a, b, b, a} { // edits in turn are no conflict
			c.apply(files{"f": c.files()["f"] + c.o.Computer()})
			syncAll(c, a, b)
		}
		wantFiles(files{"f": "0babba"}, a, b)

		a.apply(files{"f": "1", "new": "1"})
		b.apply(files{"f": "2", "new": "2"})
		b.syncWith(1, func() { // after b has pulled
			syncAll(a)
			time.Sleep(2 * time.Millisecond) // so that b has the higher counter
		})
		syncAll(a, b)
		wantFiles(files{"f": "2", "f(a)": "1", "new": "2", "new(a)": "1"}, a, b)
	})
}

func TestBackupIsKept(t *testing.T) {
	needtest.Long(t, "starts a relay for each case")
	t.Parallel()
	backup := files{"f": "good", "g": "good too"}
	damage := files{"f": "garbage", "g": "more garbage"}

	t.Run("after forgetting", func(t *testing.T) {
		_, a, b := pair(t, backup)
		a.apply(damage)
		syncAll(a, b)
		a.close()
		check(t, Forget(a.o.Data, a.o.Dir))
		a.apply(files{"f": "good", "g": "an edit"})
		b.apply(files{"g": "another edit"})
		syncAll(b)

		a.reopen()
		syncAll(a, b)
		wantFiles(files{"f": "garbage", "f(a)": "good", "g": "another edit", "g(a)": "an edit"}, a, b)
	})

	t.Run("on a new computer", func(t *testing.T) {
		w, a, _ := pair(t, backup)
		a.apply(damage)
		syncAll(a)
		for n, killed := 1, true; killed; n += 2 {
			name := fmt.Sprint("c", n)
			c := w.computer(name)
			c.apply(backup)
			killed = c.killAt(n)
			syncAll(c)
			wantFiles(files{"f": "garbage", "g": "more garbage", "f(" + name + ")": "good", "g(" + name + ")": "good too"}, c)
			for _, name := range c.status.Conflicts {
				c.apply(files{name: gone})
			}
			syncAll(c)
		}
	})

	t.Run("on a computer that is behind", func(t *testing.T) {
		_, a, b := pair(t, files{"f": "first"})
		for _, content := range []string{"good", "garbage"} {
			a.apply(files{"f": content})
			syncAll(a)
		}
		b.apply(files{"f": "good"})
		syncAll(b)
		wantFiles(files{"f": "garbage", "f(b)": "good"}, b)
	})
}

func TestOlderCopyRevivesNothing(t *testing.T) {
	inBothFormats(t, func(_ *testing.T, w *world) {
		old := files{"d/deleted": "0", "old/f": "1", "empty": emptyDir, "edited": "2"}
		a, _ := w.pair(old)
		a.apply(files{"d": gone, "old": gone, "new/f": "1", "empty": gone, "edited": gone})
		syncAll(a)

		c := w.computer("c")
		c.apply(old)
		c.apply(files{"edited": "3"})
		for range 2 {
			c.wantProblems(map[string]string{"d/deleted": "was deleted"})
		}
		syncAll(a)
		wantFiles(files{"new/f": "1", "edited": "3"}, a)
		wantFiles(files{"new/f": "1", "edited": "3", "d/deleted": "0"}, c)

		c.o.UploadPurged = []string{"d"}
		c.reopen()
		syncAll(c, a)
		wantFiles(files{"new/f": "1", "edited": "3", "d/deleted": "0"}, a, c)
	})
}

func TestForgottenDirectoryRevertsNothing(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"thesis": "one chapter"})
	a.apply(files{"thesis": "two chapters"})
	syncAll(a, b)

	a.close()
	a.apply(files{"thesis": "one chapter"})
	check(t, Forget(a.o.Data, a.o.Dir))
	a.reopen()
	syncAll(a, b)
	wantFiles(files{"thesis": "two chapters", "thesis(a)": "one chapter"}, a, b)
}

// image is the data of a relay's computer at one time: the relay, and the folder with its sync state.
type image struct{ relay, dir, state string }

func (w *world) takeImage(c *machine) image {
	state := c.stateDir
	c.close()
	i := image{relay: w.backUp(), dir: c.copyFolder(), state: w.t.TempDir()}
	check(w.t, os.CopyFS(i.state, os.DirFS(state)))
	check(w.t, os.Remove(filepath.Join(i.state, pathsFile))) // a real image has the same fingerprint
	c.reopen()
	return i
}

func (w *world) restoreImage(c *machine, i image) {
	state := c.stateDir
	c.close()
	for from, to := range map[string]string{i.dir: c.o.Dir, i.state: state} {
		check(w.t, os.RemoveAll(to))
		check(w.t, os.CopyFS(to, os.DirFS(from)))
	}
	w.restore(i.relay)
	c.reopen()
}

func TestImageMakesNoConflictWithoutEdit(t *testing.T) {
	inBothFormats(t, func(_ *testing.T, w *world) {
		a, b := w.pair(files{"twice": "0", "in turn": "0", "deleted": "0", "edited": "0"})
		i := w.takeImage(a)
		a.apply(files{"twice": "1", "in turn": "1", "deleted": "1", "edited": "1"})
		syncAll(a, b)
		a.apply(files{"twice": "2", "deleted": gone, "edited": "2"})
		b.apply(files{"in turn": "2"})
		syncAll(a, b, a)

		w.restoreImage(a, i)
		syncAll(b)
		a.apply(files{"edited": "3"})
		syncAll(a, b)
		wantFiles(files{"twice": "2", "in turn": "2", "edited": "2", "edited(a)": "3"}, a, b)
	})
}

func TestEditOfImageReplacesNoLaterVersion(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"f": "0"})
	i := w.takeImage(a)
	a.apply(files{"f": "later"})
	syncAll(a, b)

	w.restoreImage(a, i)
	a.apply(files{"f": "edited"})
	syncAll(a, b, a)
	wantFiles(files{"f": "edited", "f(a)": "later"}, a, b)
}

// The log looks as after an image, but the clone's missing version did not derive from a's edit.
func TestCloneBesideRestoredRelay(t *testing.T) {
	t.Parallel()
	for _, cloneFirst := range []bool{false, true} {
		w, a, _ := pair(t, files{"f": "0"})
		b := w.clone(a, "b")
		backup := w.backUp()

		a.apply(files{"f": "1"})
		b.apply(files{"f": "2"})
		b.syncWith(1, func() { // after b has pulled
			syncAll(a)
			time.Sleep(2 * time.Millisecond) // so that b has the higher counter
		})
		b.apply(files{"f": "3"})
		syncAll(b)

		w.restore(backup)
		if !cloneFirst {
			syncAll(a)
			a.reopen()
		}
		syncAll(b, a, b)
		wantFiles(files{"f": "3", "f(a)": "1"}, a, b)
	}
}
