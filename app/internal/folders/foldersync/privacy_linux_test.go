package foldersync

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"

	"hearth/relay/admin/computer"
)

type modes map[string]fs.FileMode

func (c *machine) chmod(m modes) {
	c.t.Helper()
	for name, mode := range m {
		check(c.t, os.Chmod(c.path(name), mode))
	}
}

// wantModes checks the permissions of the paths that match each pattern.
func wantModes(want modes, computers ...*machine) {
	for _, c := range computers {
		c.t.Helper()
		for pattern, mode := range want {
			names, _ := filepath.Glob(c.path(pattern))
			if len(names) == 0 {
				c.t.Errorf("%s has no %s", c.o.Computer(), pattern)
			}
			for _, name := range names {
				if info, err := os.Stat(name); err != nil || info.Mode().Perm() != mode {
					c.t.Errorf("%s on %s has mode %o, want %o", pattern, c.o.Computer(), info.Mode().Perm(), mode)
				}
			}
		}
	}
}

func (w *world) joined(name string) *machine {
	c := w.computer(name)
	syncAll(c)
	return c
}

func TestPrivateArrivesPrivate(t *testing.T) {
	inBothFormats(t, func(_ *testing.T, w *world) {
		a, b := w.pair(nil)
		a.apply(files{"key": "1", "run": "2", "d/f": "3", "group": "4"})
		a.chmod(modes{"key": 0o400, "run": 0o700, "d": 0o700, "group": 0o640})
		syncAll(a, b)
		wantModes(modes{"key": 0o600, "run": 0o700, "d": 0o700, "d/f": 0o644, "group": 0o640}, b)

		a.chmod(modes{"key": 0o600})
		a.apply(files{"key": "a", "d/g": "a"})
		b.apply(files{"key": "b"})
		syncAll(a, b, a)
		wantModes(modes{"key": 0o600, "key (conflict*": 0o600, "d": 0o700}, a, b, w.joined("c"))
		wantSettled(a, b)
	})
}

func TestMadePrivateLater(t *testing.T) {
	inBothFormats(t, func(_ *testing.T, w *world) {
		a, b := w.pair(files{"f": "0", "d/f": "1", "first": "2", "second": "3", "e/f": "4"})
		a.chmod(modes{"f": 0o600, "d": 0o700, "first": 0o600})
		b.apply(files{"first": "b"})
		a.apply(files{"second": "a", "e/g": "a"})
		b.chmod(modes{"second": 0o600, "e": 0o700})
		syncAll(a, b, b, a)
		wantFiles(files{"f": "0", "d/f": "1", "first": "b", "second": "a", "e/f": "4", "e/g": "a"}, a, b)
		wantModes(modes{"f": 0o600, "d": 0o700, "first": 0o600, "second": 0o600, "e": 0o700}, a, b, w.joined("c"))

		// Only the computer that has restricted a path can undo that for the others.
		a.chmod(modes{"f": 0o644, "d": 0o755, "second": 0o644, "e": 0o755})
		syncAll(a, b)
		b.apply(files{"f": "b", "d/g": "b"})
		syncAll(b, a)
		d := w.joined("d")
		wantModes(modes{"second": 0o600, "e": 0o700}, b, d)
		wantModes(modes{"f": 0o644, "d": 0o755}, a, b, d)
		wantSettled(a, b)
	})
}

// An earlier release and a disk without modes write versions that say nothing about privacy.
func TestPrivacySurvivesVersionsWithoutIt(t *testing.T) {
	inBothFormats(t, func(t *testing.T, w *world) {
		a, b := w.pair(files{"edited": "1", "renamed": "2", "d/f": "3", "public": "4"})
		a.chmod(modes{"edited": 0o600, "renamed": 0o600, "d": 0o700})
		syncAll(a)

		head := func(name string) record {
			f, err := a.db.file(name)
			check(t, err)
			f.head.Vector = successor(f.head.Vector, nil, 1)
			f.head.Privacy = privacyUnknown
			return f.head
		}
		edited, copied, moved := head("edited"), head("public"), head("renamed")
		edited.Chunks = copied.Chunks
		copied.Path = conflictName(edited, 1)
		moved.Path = "moved"
		movedAndEdited := moved
		movedAndEdited.Vector = successor(moved.Vector, nil, 1)
		movedAndEdited.Chunks = head("d/f").Chunks
		a.push(entryIn(a.db.format(), edited, copied, moved, movedAndEdited, head("d"), head("public")))

		syncAll(a, b, b)
		wantModes(modes{"edited*": 0o600, "moved": 0o600, "d": 0o700, "public": 0o644}, a, b, w.joined("c"))
		wantSettled(a, b)
	})
}

func TestRestoreKeepsPrivacy(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"d/e/key": "1"})
	want := modes{"d": 0o700, "d/e": 0o755, "d/e/key": 0o600}
	a.chmod(want)
	syncAll(a, b)
	a.apply(files{"d": gone})
	syncAll(a, b)

	_, err := Restore(t.Context(), b.o, "d/e/key", 1)
	check(t, err)
	wantModes(want, b)
	b.apply(files{"d": gone})

	changes, err := Changes(a.o.Data, a.o.Dir)
	check(t, err)
	before := computer.Rewind{Path: ".", Before: len(changes)}
	copied := &machine{t: t, o: Options{Dir: t.TempDir()}}
	_, err = CopyEarlier(t.Context(), a.o, before, copied.o.Dir, func(_, _ int64) {})
	check(t, err)
	a.close()
	_, err = Rewind(t.Context(), a.o, before, func(_, _ int64) {})
	check(t, err)
	wantModes(want, copied, a, w.joined("c"))
}

func TestPrivateDirectoryRenamedWithoutModes(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, nil)
	b.disk = disk{probed: true, changeTimes: true}
	a.apply(files{"diary/f": "secret"})
	check(t, os.Chmod(a.path("diary"), 0o700))
	syncAll(a, b)
	check(t, os.Rename(b.path("diary"), b.path("journal")))
	syncAll(b, a)
	d, _ := os.Stat(a.path("journal"))
	f, _ := os.Stat(a.path("journal/f"))
	if !isPrivate(d) && !isPrivate(f) {
		t.Error(d.Mode(), f.Mode())
	}
}

// A closed directory that moves with its parent stays closed, and does not close that parent.
func TestClosedSubdirectoryMovedWithoutModes(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, nil)
	b.disk = disk{probed: true, changeTimes: true}
	a.apply(files{"site/admin/f": "1"})
	check(t, os.Chmod(a.path("site/admin"), 0o750))
	syncAll(a, b)
	check(t, os.Rename(b.path("site"), b.path("www")))
	syncAll(b, a)

	c := w.computer("c")
	syncAll(c)
	for _, on := range []*machine{a, c} {
		parent, _ := os.Stat(on.path("www"))
		child, _ := os.Stat(on.path("www/admin"))
		if modePrivacy(parent) != public || modePrivacy(child) != closed {
			t.Error(parent.Mode(), child.Mode())
		}
	}
}

func TestPrivacyThatLosesRaceIsSentAgain(t *testing.T) {
	t.Parallel()
	for n := 1; n < 3; n++ {
		_, a, b := pair(t, files{"d/f": "0"})
		check(t, os.Chmod(a.path("d"), 0o700))
		time.Sleep(20 * time.Millisecond)
		b.apply(files{"d/g": "1"})
		a.syncWith(n, func() { b.mustSync() })
		syncAll(a, b, a, b)
		if d, _ := os.Stat(b.path("d")); !isPrivate(d) {
			t.Error(n, d.Mode())
		}
	}
}
