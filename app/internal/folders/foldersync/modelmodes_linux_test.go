package foldersync

import (
	"encoding/binary"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path"
	"testing"

	"golang.org/x/sys/unix"

	"hearth/internal/testutil/needtest"
)

// setUmask gives a folder a umask of its own. The process has only one, but the kernel treats a default ACL alike.
func setUmask(t *testing.T, dir string, mask fs.FileMode) {
	t.Helper()
	allowed := uint32(fs.ModePerm &^ mask)
	data := binary.LittleEndian.AppendUint32(nil, 2)
	for _, e := range [][2]uint32{{aclOwner, allowed >> 6}, {aclGroup, allowed >> 3 & 7}, {aclOther, allowed & 7}} {
		data = binary.LittleEndian.AppendUint32(data, e[0]|e[1]<<16)
		data = binary.LittleEndian.AppendUint32(data, 0)
	}
	if unix.Setxattr(dir, defaultACL, data, 0) != nil {
		needtest.Missing(t, "needs ACLs")
	}
}

func (w *world) withUmask(name string, mask fs.FileMode) *machine {
	needtest.Disk(w.t) // a new file can get the inode of a deleted one
	c := w.computer(name)
	setUmask(w.t, c.o.Dir, mask)
	return c
}

func (c *machine) mode(name string) fs.FileMode {
	c.t.Helper()
	info, err := os.Stat(c.path(name))
	check(c.t, err)
	return info.Mode().Perm()
}

// TestModelModes checks the three laws of rights.go after each random action of a user.
func TestModelModes(t *testing.T) {
	t.Parallel()
	operations := 150
	if needtest.Short(t) {
		operations = 40
	}

	for seed := *firstSeed; seed < *firstSeed+*seeds; seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			t.Parallel()
			m := &modesModel{world: newWorld(t), random: rand.New(rand.NewPCG(seed, 1)), umasks: make(map[*machine]fs.FileMode)}
			for i, mask := range []fs.FileMode{0o022, 0o027, 0o002, 0o077}[:3+seed%2] {
				m.computers = append(m.computers, m.join(fmt.Sprint("c", i), mask))
			}
			m.sleeper = m.join("sleeper", 0o022)

			for i := range operations {
				m.step(fmt.Sprint("n", i))
				if m.random.IntN(8) == 0 {
					m.wakeSleeper()
				}
			}

			m.wakeSleeper()
			wantSettled(m.computers...)
			m.checkJoin()
		})
	}
}

type modesModel struct {
	*world
	random    *rand.Rand
	computers []*machine
	sleeper   *machine // only receives, and many changes at a time
	umasks    map[*machine]fs.FileMode
	items     []*modesItem
	killed    map[*machine]bool // during the last action
	actions   []string
}

// modesItem is a file, or a directory with one file.
type modesItem struct {
	name string
	full fs.FileMode // 0o666 or 0o777

	restrictors map[*machine]bool        // since the path was last open
	chosen      map[*machine]fs.FileMode // what each copy's own user has forbidden
	open        map[*machine]fs.FileMode // the mode of each copy that Hearth may give back
	level       fs.FileMode              // what new copies must forbid
	closedTo    fs.FileMode              // what a chmod has forbidden all copies
	isUncertain bool                     // after a kill or with several restrictors, a copy may stay closed

	asleep       fs.FileMode // the sleeper's mode, or 0 before the path has arrived there
	isRestricted bool        // since the sleeper's last sync
	renames      int         // since then
	isBehind     bool        // the sleeper has missed a name, and with it perhaps a chmod that opens
}

func (m *modesModel) join(name string, mask fs.FileMode) *machine {
	c := m.withUmask(name, mask)
	m.umasks[c] = mask
	syncAll(c)
	return c
}

func (m *modesModel) want(isRight bool, c *machine, it *modesItem, law string) {
	m.t.Helper()
	if !isRight {
		m.t.Fatalf("%s has mode %o on %s with umask %o, but %s\n%q", it.name, c.mode(it.name), c.o.Computer(), m.umasks[c], law, m.actions)
	}
}

func (m *modesModel) step(name string) {
	c := m.computers[m.random.IntN(len(m.computers))]
	level := []fs.FileMode{0, 0, 0o007, 0o077}[m.random.IntN(4)]
	n := m.random.IntN(12)
	if n == 0 || len(m.items) == 0 {
		m.create(c, name, level)
		return
	}

	it := m.items[len(m.items)-1-m.random.IntN(min(len(m.items), 3))]
	before := make(map[*machine]fs.FileMode)
	for _, other := range m.computers {
		before[other] = other.mode(it.name)
	}
	mode := it.full &^ 0o022 &^ level
	isDir := it.full == 0o777
	oldName := it.name
	m.actions = append(m.actions, fmt.Sprintf("%d %s %s %o->%o", n, c.o.Computer(), it.name, before[c], mode))

	var closes fs.FileMode
	opens := false
	switch {
	case n < 3:
		it.rename(c, name)
	case n < 8:
		if n == 3 { // the rename and the chmod reach the sync together
			it.rename(c, name)
		}
		c.chmod(modes{it.name: mode})
		closes, opens = it.noteMode(c, before[c], mode, true)
	case isDir:
		c.apply(files{path.Join(it.name, "f"): name})
	case n == 8:
		c.apply(files{it.name: name})
	case n == 9: // a slow save through a private file
		check(m.t, os.WriteFile(c.path("temp"), []byte(name), 0o600))
		m.spread(c, it)
		c.chmod(modes{"temp": before[c]})
		c.rename("temp", it.name)
	default:
		c.apply(files{"temp": name})
		c.chmod(modes{"temp": mode})
		c.rename("temp", it.name)
		closes, opens = it.noteMode(c, before[c], mode, false)
	}

	before[c] = c.mode(it.name)
	m.spread(c, it)
	m.checkCopies(c, it, oldName, before, closes, opens)
}

func (m *modesModel) create(c *machine, name string, level fs.FileMode) {
	it := &modesItem{name: name, full: 0o666, restrictors: map[*machine]bool{}, chosen: map[*machine]fs.FileMode{}, open: map[*machine]fs.FileMode{}}
	if m.random.IntN(3) == 0 {
		it.full = 0o777
		check(m.t, os.Mkdir(c.path(name), it.full&^level))
		c.apply(files{path.Join(name, "f"): name})
	} else {
		check(m.t, os.WriteFile(c.path(name), []byte(name), it.full&^level))
	}
	m.actions = append(m.actions, fmt.Sprintf("create %s %s %o", c.o.Computer(), name, c.mode(name)))
	m.items = append(m.items, it)

	for other, mask := range m.umasks {
		it.open[other] = it.full &^ mask
	}
	it.noteMode(c, it.full, c.mode(name), false)

	m.spread(c, it)
	for _, other := range m.computers {
		m.want(other.mode(name) == it.open[other]&^it.level, other, it, "a new path arrives as closed as its original")
	}
}

func (it *modesItem) rename(c *machine, name string) {
	c.rename(it.name, name)
	it.name = name
	it.renames++
}

// noteMode records that the user of c has changed a mode. It returns what existing copies must lose, and whether they may open.
func (it *modesItem) noteMode(c *machine, from, to fs.FileMode, isChmod bool) (closes fs.FileMode, opens bool) {
	if forbidden(to) == forbidden(from) {
		it.open[c] = it.open[c]&forbidden(to) | to
		return 0, false
	}
	it.open[c] = to
	it.chosen[c] = forbidden(to)

	if forbidden(to) < forbidden(from) {
		opens = isChmod && it.restrictors[c]
		if opens {
			it.closedTo = 0
		}
		if opens && !it.isUncertain {
			it.level &= forbidden(to)
			it.restrictors[c] = it.level != 0
		} else if opens {
			it.level = 0
		}
		return 0, opens
	}

	if isChmod || forbidden(to) == 0o077 {
		closes = forbidden(to)
	}
	if isChmod {
		it.closedTo |= closes
	}
	it.level |= forbidden(to)
	it.isRestricted = true
	for other, restricts := range it.restrictors {
		it.isUncertain = it.isUncertain || restricts && other != c
	}
	it.restrictors[c] = true
	return closes, false
}

// spread syncs a change to all computers that are awake. It may kill a sync.
func (m *modesModel) spread(from *machine, it *modesItem) {
	if m.random.IntN(10) == 0 {
		from.killAt(1 + m.random.IntN(4))
	}
	syncAll(from)

	m.killed = make(map[*machine]bool)
	for _, c := range m.computers {
		if c != from && m.random.IntN(40) == 0 && c.killAt(1+m.random.IntN(4)) {
			m.actions = append(m.actions, "kill "+c.o.Computer())
			m.killed[c] = true
			it.isUncertain = true
			it.restrictors[c] = true // it cannot tell whether the new path's mode is its user's choice
		}
		if c != from {
			syncAll(c)
		}
	}
	dismiss(m.computers...)
}

func (m *modesModel) checkCopies(actor *machine, it *modesItem, oldName string, before map[*machine]fs.FileMode, closes fs.FileMode, opens bool) {
	for _, c := range m.computers {
		mode := c.mode(it.name)
		gained := mode &^ before[c]
		switch {
		case c == actor:
			m.want(mode == before[c], c, it, "the user's own copy keeps its mode")
		case m.killed[c] && it.name != oldName && mode != before[c]&^closes && !opens:
			m.want(gained == 0 && mode&closes == 0, c, it, "a rename that a kill interrupts arrives like a new path")
		case opens:
			m.want(mode&before[c] == before[c], c, it, "opening takes nothing away")
			m.want(gained&m.umasks[c] == 0, c, it, "a copy opens within its umask")
			m.want(gained&it.chosen[c] == 0, c, it, "a copy that its own user has restricted never opens")
			m.want(it.isUncertain || mode == before[c]|it.open[c]&^m.umasks[c]&^it.level, c, it, "a copy follows the computer that has restricted it")
		default:
			m.want(mode == before[c]&^closes, c, it, "an existing copy closes after a chmod, and only then")
		}
	}
}

// wakeSleeper checks a computer that receives several changes of a path at once.
func (m *modesModel) wakeSleeper() {
	c := m.sleeper
	syncAll(c)
	m.actions = append(m.actions, "wake")

	for _, it := range m.items {
		mode := c.mode(it.name)
		m.want(mode&m.umasks[c] == 0, c, it, "a copy stays within its umask")
		m.want(mode&it.closedTo == 0, c, it, "a chmod closes every copy")
		m.want(it.asleep != 0 || mode&it.level == 0, c, it, "a new path arrives as closed as its original")
		mayBeNew := it.renames > 0 && (it.level != 0 || it.isUncertain) // a renamed and edited file
		m.want(it.isRestricted || mayBeNew || mode&it.asleep == it.asleep, c, it, "nothing has restricted it")

		it.isBehind = it.isBehind || it.renames > 1
		m.want(it.isUncertain || it.isBehind || it.level != 0 || mode == it.open[c], c, it, "the path is open again")
		it.renames = 0
		it.asleep = mode
		it.isRestricted = false
	}
}

func (m *modesModel) checkJoin() {
	c := m.join("new", 0)
	for _, it := range m.items {
		mode := c.mode(it.name)
		m.want(mode&it.level == 0, c, it, "a new copy is as closed as its original")
		m.want(it.isUncertain || mode == it.full&^it.level, c, it, "a new copy is no more closed than its original")
	}
}
