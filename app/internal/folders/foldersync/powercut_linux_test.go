package foldersync

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"hearth/internal/testutil/mounttest"
)

// laptop is a computer whose folder is on a disk that loses its power.
type laptop struct {
	*machine
	power *mounttest.PowerDisk
}

// newLaptop returns a computer that has not synced yet. Its state is on the folder's disk if
// oneDisk is set, and otherwise on a disk that loses nothing.
func newLaptop(w *world, oneDisk bool) laptop {
	power := mounttest.NewPowerDisk(w.t)
	c := w.computer("laptop")
	c.o.Dir = filepath.Join(power.Dir, "folder")
	if oneDisk {
		c.o.Data = filepath.Join(power.Dir, "data")
	}

	check(w.t, os.Mkdir(c.o.Dir, 0o755))
	check(w.t, exec.Command("sync", "--file-system", power.Dir).Run())
	c.reopen()
	return laptop{machine: c, power: power}
}

// restart opens the folder as it was at the cut.
func (l laptop) restart() {
	l.close()
	l.power.Restart()
	l.reopen()
}

func (l laptop) cutNow() {
	l.power.Cut()
	l.restart()
}

// cutAt syncs, and cuts the power at the nth crash point, or else after the sync.
func (l laptop) cutAt(n int) {
	cut := false
	defer func() {
		if cut {
			recover()
			l.restart()
		}
	}()

	l.syncWith(n, func() {
		l.power.Cut()
		cut = true
		panic("cut")
	})
	l.cutNow()
}

// baseIDs returns the IDs of the bases by their paths.
func (c *machine) baseIDs() map[string]hash {
	names, _, err := c.db.listBases()
	check(c.t, err)

	ids := make(map[string]hash)
	for _, name := range names {
		f, err := c.db.file(name)
		check(c.t, err)
		ids[name] = f.base.id()
	}
	return ids
}

// changeAtRandom changes some files as programs do, without a flush. Equal seeds change equal folders equally.
func (c *machine) changeAtRandom(seed uint64) {
	random := rand.New(rand.NewPCG(seed, 1))
	text := func() string { return seededText(byte(random.Uint32()), 1+random.IntN(9000)) }
	newName := func() string { return fmt.Sprintf("d%d/e%d/%x", random.IntN(3), random.IntN(3), random.Uint32()) }

	existing := c.files()
	maps.DeleteFunc(existing, func(_, content string) bool { return content == emptyDir })
	names := slices.Sorted(maps.Keys(existing))
	for _, i := range random.Perm(len(names))[:min(4, len(names))] {
		name := names[i]
		switch random.IntN(5) {
		case 0:
			c.apply(files{name: gone})
		case 1:
			c.openToAppend(name)(text())
		case 2: // in place
			file, err := os.OpenFile(c.path(name), os.O_WRONLY, 0)
			check(c.t, err)
			_, err = file.WriteString(text())
			check(c.t, err)
			check(c.t, file.Close())
		case 3: // under a temporary name
			c.apply(files{"saving": text()})
			check(c.t, os.Rename(c.path("saving"), c.path(name)))
		case 4:
			to := c.path(newName())
			check(c.t, os.MkdirAll(filepath.Dir(to), 0o755))
			check(c.t, os.Rename(c.path(name), to))
		}
	}

	added := 2
	if random.IntN(4) == 0 {
		added += maxSingleSyncs
	}
	for range added {
		c.apply(files{newName(): text()})
	}
}

// TestPowerCuts checks that no cut undoes a version that a computer has sent, received or adopted.
// A cut may undo the user's other changes.
func TestPowerCuts(t *testing.T) {
	const cuts, crashPoints = 8, 12

	for i, role := range []string{"sender", "receiver", "adopter", "sender", "receiver"} {
		oneDisk := i >= 3
		t.Run(fmt.Sprintf("%s/oneDisk=%t", role, oneDisk), func(t *testing.T) {
			w := newWorld(t)
			l := newLaptop(w, oneDisk)
			desk := w.computer("desk")
			syncAll(l.machine, desk)

			random := rand.New(rand.NewPCG(uint64(i), 0))
			for cut := range cuts {
				seed := random.Uint64()
				if role != "sender" {
					desk.changeAtRandom(seed)
					syncAll(desk)
				}

				saved := desk.files()
				if role != "receiver" {
					l.changeAtRandom(seed)
					saved = l.files()
				}

				before := l.baseIDs()
				l.cutAt(1 + random.IntN(crashPoints))
				recorded := l.baseIDs()
				maps.DeleteFunc(recorded, func(name string, id hash) bool { return before[name] == id })
				wantSaved(fmt.Sprint("after cut ", cut), l.machine, saved, recorded)

				syncAll(l.machine, desk, l.machine)
				wantSaved(fmt.Sprint("after the sync of cut ", cut), desk, saved, recorded)
				if role == "receiver" {
					wantFiles(saved, l.machine, desk)
				}
			}
		})
	}
}

// wantSaved checks that the recorded paths of c are as in saved. A directory may have lost its other files.
func wantSaved(when string, c *machine, saved files, recorded map[string]hash) {
	c.t.Helper()
	found := c.files()
	for name := range recorded {
		isDir := found[name] == emptyDir || saved[name] == emptyDir
		_, exists := found[name]
		_, wanted := saved[name]
		if !isDir && (exists != wanted || found[name] != saved[name]) {
			c.t.Fatalf("%s, %s has %d bytes on %s (exists: %t), want the %d saved bytes (exists: %t)",
				when, name, len(found[name]), c.o.Computer(), exists, len(saved[name]), wanted)
		}
	}
}

func TestPowerCutAfterJoin(t *testing.T) {
	w := newWorld(t)
	l := newLaptop(w, false)
	desk := w.computer("desk")
	want := files{"d/f": "1", "g": "2"}
	desk.apply(want)
	l.apply(want)
	syncAll(desk, l.machine)
	l.cutNow()

	syncAll(l.machine, desk)
	wantFiles(want, l.machine, desk)
}

func TestPowerCutAfterReceivedRename(t *testing.T) {
	w := newWorld(t)
	l := newLaptop(w, false)
	desk := w.computer("desk")
	desk.apply(files{"old": "1"})
	syncAll(desk, l.machine)

	l.apply(files{"old": gone})
	l.apply(files{"old": "1"})
	check(t, os.Rename(desk.path("old"), desk.path("new")))
	syncAll(desk, l.machine)
	l.cutNow()

	syncAll(l.machine, desk)
	wantFiles(files{"new": "1"}, l.machine, desk)
}

func TestPowerCutAfterRenameDuringUpload(t *testing.T) {
	l := newLaptop(newWorld(t), false)
	syncAll(l.machine)

	l.apply(files{"old": "1"})
	l.intercept(func(_ http.ResponseWriter, r *http.Request) bool {
		if r.Method == http.MethodPut {
			os.Rename(l.path("old"), l.path("new"))
		}
		return false
	})
	syncAll(l.machine)
	l.cutNow()
	wantFiles(files{"new": "1"}, l.machine)
}

func TestPowerCutAfterCopy(t *testing.T) {
	for name, script := range map[string]string{
		"folder": "cp -a folder copy && rm -r folder && mv copy folder",
		"file":   "cp -p folder/d/f copy && rm folder/d/f && mv copy folder/d/f && sync folder/d",
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			l := newLaptop(w, false)
			desk := w.computer("desk")
			want := files{"d/f": "1"}
			desk.write(want)
			syncAll(desk, l.machine)

			l.close()
			cmd := exec.Command("sh", "-c", script)
			cmd.Dir = l.power.Dir
			check(t, cmd.Run())
			l.reopen()
			syncAll(l.machine)
			l.cutNow()

			syncAll(l.machine, desk)
			wantFiles(want, l.machine, desk)
		})
	}
}

func TestPowerCutAfterUpload(t *testing.T) {
	for kind, earlier := range map[string]files{
		"new":       {"new": emptyDir},
		"duplicate": {"new/photo.jpg": "1"},
	} {
		t.Run(kind, func(t *testing.T) {
			l := newLaptop(newWorld(t), false)
			syncAll(l.machine)
			l.apply(earlier)

			p := l.phone()
			u, err := p.CreateNumbered("new/photo.jpg", 1)
			check(t, err)
			_, err = commit(t.Context(), u, "1")
			check(t, err)
			p.dropRecent()
			l.cutNow()

			if kind == "duplicate" { // the cut brings back its temporary file, which a sync deletes
				syncAll(l.machine)
			}
			wantFiles(files{"new/photo.jpg": "1"}, l.machine)
		})
	}
}
