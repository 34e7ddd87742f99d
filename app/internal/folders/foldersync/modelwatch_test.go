package foldersync

import (
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path"
	"slices"
)

// forbidden returns the classes of accounts to which a mode gives nothing.
func forbidden(mode fs.FileMode) fs.FileMode {
	switch {
	case mode&0o077 == 0:
		return 0o077
	case mode&0o007 == 0:
		return 0o007
	}
	return 0
}

// modesWatch checks in TestModel what the laws say of a path that stays on its inode during a sync.
type modesWatch struct {
	random  *rand.Rand
	chosen  map[inodeID]fs.FileMode // what a user has forbidden
	isInUse bool                    // a user has restricted a path
}

func (m *model) watchModes(seed uint64) {
	m.modes = &modesWatch{random: rand.New(rand.NewPCG(seed, 2)), chosen: map[inodeID]fs.FileMode{}}
	for i, c := range m.computers {
		setUmask(m.t, c.o.Dir, []fs.FileMode{0o022, 0o027, 0o002}[i])
	}
}

// changeMode runs chmod on a random path, now and then.
func (m *model) changeMode() {
	w := m.modes
	if w.random.IntN(12) != 0 || !m.computers[0].disk.modes {
		return
	}

	c := m.computers[w.random.IntN(3)]
	found := listModes(c)
	names := slices.Sorted(maps.Keys(found))
	if len(names) == 0 {
		return
	}

	name := names[w.random.IntN(len(names))]
	old := found[name]
	owner := old.mode & 0o500
	mode := (old.mode | owner>>3 | owner>>6) &^ []fs.FileMode{0, 0, 0o007, 0o077}[w.random.IntN(4)]
	check(m.t, os.Chmod(c.path(name), mode))
	w.isInUse = true

	// A sync sees a chmod only by its result, so only the first after a sync counts.
	if f, err := c.db.file(name); err == nil && f.inode == old.inode && f.withheld == 0 {
		w.chosen[old.inode] = forbidden(mode)
	} else {
		delete(w.chosen, old.inode)
	}
}

type inodeMode struct {
	inode inodeID
	mode  fs.FileMode
}

func listModes(c *machine) map[string]inodeMode {
	t, err := openTree(c.o.Dir, 0, nil)
	check(c.t, err)
	defer t.root.Close()

	found := make(map[string]inodeMode)
	for file := range userFiles(c) {
		for name := file; name != "."; name = path.Dir(name) {
			if info, err := t.root.Lstat(name); err == nil {
				found[name] = inodeMode{inode: t.identify(location{disk: name, info: info}), mode: info.Mode().Perm()}
			}
		}
	}
	return found
}

// checkModes returns the check for the end of a sync.
func (m *model) checkModes(c *machine) func() {
	before := listModes(c)
	return func() {
		w := m.modes
		for name, now := range listModes(c) {
			old := before[name]
			if old.inode != now.inode || now.inode == inodeUnknown {
				continue
			}

			const readWrite = 0o666 // the executable bit syncs
			changed := (old.mode ^ now.mode) & readWrite
			gained := changed & now.mode
			mayClose := w.isInUse || conflictOriginal(name) != name // a conflict copy is as closed as its original
			if changed != gained && !mayClose || gained&(0o002|w.chosen[now.inode]) != 0 {
				m.t.Fatalf("a sync has changed the mode of %s on %s from %o to %o", name, c.o.Computer(), old.mode, now.mode)
			}
		}
	}
}
