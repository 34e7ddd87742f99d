package foldersync

import (
	"fmt"
	"os"
	"testing"

	"hearth/internal/testutil/needtest"
)

// keepNamesake returns computers after a restore. b has kept Work/old/readme for two files that only a has.
func (w *world) keepNamesake() (a, b *machine, backup string) {
	a, b = w.pair(files{"Work/old/readme": "old", "Archive/f": "0"})
	b.leaveOff(nil, "Archive")
	backup = w.backUp()
	for _, change := range []files{{"Work/old": gone}, {"Archive/1/readme": "1", "Archive/2/readme": "2"}} {
		a.apply(change)
		syncAll(a, b)
	}

	w.restore(backup)
	syncAll(b)
	b.wantContent(files{"Work/old/readme": "old"})
	b.reopen()
	return a, b, backup
}

func TestNamesakeIsDeletedAgain(t *testing.T) {
	needtest.Long(t, "restarts the relay from a backup")
	for name, change := range map[string]files{
		"unchanged": nil,
		"edited":    {"Archive/1/readme": "edit"},
		"renamed":   {"Archive/1": gone, "Archive/other": "1"},
	} {
		t.Run(name, func(t *testing.T) {
			inBothFormats(t, func(t *testing.T, w *world) {
				a, b, _ := w.keepNamesake()
				a.apply(change)
				want := a.files()

				syncAll(a, b, a)
				wantFiles(want, a)
				b.wantContent(files{"Work": emptyDir})
				b.wantDropped("")
				if !a.stored()["old"] {
					t.Error("the history lacks the namesake")
				}
			})
		})
	}
}

func TestNamesakeStays(t *testing.T) {
	needtest.Long(t, "restarts the relay from a backup")
	for name, test := range map[string]struct {
		do   func(w *world, a, b *machine)
		want string
	}{
		"one file never arrives": {want: "old", do: func(_ *world, a, _ *machine) { a.apply(files{"Archive/2": gone}) }},
		"edited here":            {want: "edit", do: func(_ *world, _, b *machine) { b.apply(files{"Work/old/readme": "edit"}) }},
		"edited elsewhere": {want: "edit", do: func(_ *world, a, _ *machine) {
			syncAll(a)
			a.apply(files{"Work/old/readme": "edit"})
		}},
		"kept by release 0.5": {want: "old", do: func(w *world, _, b *machine) {
			check(w.t, b.db.exec("DELETE FROM former_heads WHERE path = 'Work/old/readme'"))
		}},
		"the relay has lost the files again": {want: "old", do: func(w *world, a, _ *machine) {
			syncAll(a)
			a.leaveOff(nil, "Archive")
			blobs, _ := w.blobFiles()
			for _, name := range blobs {
				check(w.t, os.Remove(name))
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			a, b, _ := w.keepNamesake()
			test.do(w, a, b)
			syncAll(a, b, a, b)
			b.wantContent(files{"Work/old/readme": test.want})
		})
	}
}

// b keeps the deleted file as a namesake, which equals the file that a user has put back.
func TestNamesakeStaysIfFileWasPutBack(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ onB, inCopy bool }{{false, false}, {true, false}, {false, true}, {true, true}} {
		t.Run(fmt.Sprintf("%+v", test), func(t *testing.T) {
			t.Parallel()
			if test.inCopy {
				needtest.Long(t, "repeats the test with a moved folder")
			}

			w := newWorld(t)
			a, b := w.pair(files{"Work/readme": "old", "Archive/f": "0"})
			b.leaveOff(nil, "Archive")
			backup := w.backUp()
			c := a
			if test.onB {
				c = b
			}

			c.apply(files{"Work/readme": gone})
			syncAll(c, a)
			a.apply(files{"Archive/readme": "1"})
			syncAll(a, b)

			c.apply(files{"Work/readme": "old"})
			if test.inCopy {
				moved := c.copyFolder()
				c.close()
				check(t, os.RemoveAll(c.o.Dir))
				c.openAt(moved)
			}
			w.restore(backup)
			syncAll(b, a, b, a)
			wantFiles(files{"Work/readme": "old", "Archive/f": "0", "Archive/readme": "1"}, a)
		})
	}
}

func TestNamesakeIsDeletedAfterSecondRestore(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	a, b, backup := w.keepNamesake()
	w.restore(backup)
	syncAll(b)
	b.wantContent(files{"Work/old/readme": "old"})

	syncAll(a, b)
	b.wantContent(files{"Work": emptyDir})
}

func TestNamesakeIsDeletedDespiteKills(t *testing.T) {
	needtest.Long(t, "kills the sync at each step")
	t.Parallel()
	for step, killed := 1, true; killed; step++ {
		a, b, _ := newWorld(t).keepNamesake()
		a.apply(files{"Work/old/new": "3"})
		want := a.files()
		syncAll(a)

		killed = b.killAt(step)
		syncAll(b, a)
		wantFiles(want, a)
	}
}
