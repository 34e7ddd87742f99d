package foldersync

import (
	"errors"
	"os"
	"testing"
	"time"
)

// saves are the ways in which a program saves the text "2" over a file with the text "1".
var saves = map[string]func(c *machine, name string){
	"write": func(c *machine, name string) { c.apply(files{name: "2"}) },
	"rename": func(c *machine, name string) {
		c.apply(files{"saving": "2"})
		check(c.t, os.Rename(c.path("saving"), c.path(name)))
	},
}

// saveAfterCheck makes the next sync call save between its last check of a path and its change.
func (c *machine) saveAfterCheck(name string, save func(c *machine, name string)) {
	c.options.afterCheck = func(checked string) {
		if checked == name && save != nil {
			save(c, name)
			save = nil
		}
	}
}

func TestSaveAfterLastCheckIsKept(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name                    string
		initial, arriving, want files
	}{
		{name: "edit", initial: files{"d/f": "1"}, arriving: files{"d/f": "a"}, want: files{"d/f": "a", "d/f(b)": "2"}},
		{name: "new file", initial: files{"d": emptyDir}, arriving: files{"d/f": "a"}, want: files{"d/f": "a", "d/f(b)": "2"}},
		{name: "deletion", initial: files{"d/f": "1"}, arriving: files{"d": gone}, want: files{"d/f": "2"}},
		{name: "directory", initial: files{"d/f": "1"}, arriving: files{"d/f": emptyDir}, want: files{"d/f": emptyDir, "d/f(b)": "2"}},
		{name: "move", initial: files{"d/f": "1", "g": "a"}, arriving: files{"d/f": "a", "g": gone}, want: files{"d/f": "a", "d/f(b)": "2"}},
	} {
		for how, save := range saves {
			t.Run(test.name+"/"+how, func(t *testing.T) {
				t.Parallel()
				_, a, b := pair(t, test.initial)
				a.apply(test.arriving)
				syncAll(a)

				b.saveAfterCheck("d/f", save)
				syncAll(b, a)
				wantFiles(test.want, a, b)
			})
		}
	}
}

// racingTree is a folder without a sync, whose file "f" has passed its last check.
type racingTree struct {
	*machine
	disk    *tree
	checked local
}

// newRacingTree returns a folder with the file "f" of the given age, and a temporary file with the text "new".
func newRacingTree(t *testing.T, age time.Duration) (r racingTree, temp string) {
	r.machine = &machine{t: t, o: Options{Dir: t.TempDir(), Computer: func() string { return "b" }}}
	temp = tempName("f")
	r.apply(files{"f": "1", temp: "new"})
	check(t, os.Chtimes(r.path("f"), time.Time{}, time.Now().Add(-age)))

	var err error
	r.disk, err = openTree(r.o.Dir, MaxFileSizeLimit, func(int64) (format, error) { return format2, nil })
	check(t, err)
	t.Cleanup(func() { r.disk.root.Close() })

	r.checked, err = r.disk.read("f")
	check(t, err)
	r.checked.Computer = "b"
	return r, temp
}

func noRenameModes(*os.Root, string, string, renameMode) error { return errors.ErrUnsupported }

func TestLinkKeepsSave(t *testing.T) {
	t.Parallel()
	r, temp := newRacingTree(t, time.Hour)
	r.disk.renameAs = noRenameModes

	wantError(t, r.disk.replace(temp, r.checked.removed()), errChanged)
	wantFiles(files{"f": "1", temp: "new"}, r.machine)

	r.apply(files{"f": "2"})
	check(t, r.disk.replace(temp, r.checked))
	wantFiles(files{"f": "new", "f(b)": "2"}, r.machine)
}

func TestLinkLeavesNoSpare(t *testing.T) {
	t.Parallel()
	r, temp := newRacingTree(t, time.Hour)
	r.disk.renameAs = noRenameModes

	wantError(t, r.disk.replace("missing", r.checked), os.ErrNotExist)
	wantFiles(files{"f": "1", temp: "new"}, r.machine)

	check(t, r.disk.replace(temp, r.checked))
	wantFiles(files{"f": "new"}, r.machine)
}

func TestSaveWithoutRoomForCopyGetsItsNameBack(t *testing.T) {
	t.Parallel()
	r, temp := newRacingTree(t, time.Hour)
	r.apply(files{"f": "2"})
	r.disk.renameAs = func(root *os.Root, from, to string, mode renameMode) error {
		if mode == renameExclusive {
			r.apply(files{to: "taken"}) // fails the rename, as a full disk would
		}
		return renameAs(root, from, to, mode)
	}

	wantError(t, r.disk.replace(temp, r.checked), errChanged)
	wantFiles(files{"f": "2", "f(b)": "taken"}, r.machine)
}

func TestSaveWithSameSizeAndDateIsKept(t *testing.T) {
	t.Parallel()
	r, temp := newRacingTree(t, 0)
	r.checked.stamp = stampUnknown // however slow this machine is

	r.apply(files{"f": "2"})
	check(t, os.Chtimes(r.path("f"), time.Time{}, r.checked.info.ModTime()))
	check(t, r.disk.replace(temp, r.checked))
	wantFiles(files{"f": "new", "f(b)": "2"}, r.machine)
}

func TestNewDateAloneIsNoSave(t *testing.T) {
	t.Parallel()
	r, temp := newRacingTree(t, time.Hour)

	check(t, os.Chtimes(r.path("f"), time.Time{}, time.Now()))
	check(t, r.disk.unlink(r.checked))
	wantFiles(files{temp: "new"}, r.machine)
}

func TestTwoSavesDuringDeletionAreKept(t *testing.T) {
	t.Parallel()
	r, temp := newRacingTree(t, time.Hour)
	r.apply(files{"f": "2", temp: gone})
	r.disk.renameAs = func(root *os.Root, from, to string, mode renameMode) error {
		if to == "f" {
			r.apply(files{"f": "3"})
		}
		return renameAs(root, from, to, mode)
	}

	wantError(t, r.disk.unlink(r.checked), errChanged)
	wantFiles(files{"f": "3", "f(b)": "2"}, r.machine)
}

func TestFalseExchangeDeletesNothing(t *testing.T) {
	t.Parallel()
	r, temp := newRacingTree(t, time.Hour)
	r.disk.trusted["."] = true
	r.disk.renameAs = func(root *os.Root, from, to string, _ renameMode) error { return root.Rename(from, to) }

	wantError(t, r.disk.replace(temp, r.checked), errChanged)
	wantFiles(files{"f": "1"}, r.machine)
}

func TestUnknownFileSystemIsNotAskedToExchange(t *testing.T) {
	t.Parallel()
	r, temp := newRacingTree(t, time.Hour)
	r.disk.trusted["."] = false
	r.disk.renameAs = func(root *os.Root, from, to string, _ renameMode) error { return root.Rename(from, to) }

	wantError(t, r.disk.replace(temp, r.checked.removed()), errChanged)
	check(t, r.disk.replace(temp, r.checked))
	wantFiles(files{"f": "new"}, r.machine)
}
