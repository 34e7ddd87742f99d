package foldersync

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"hearth/internal/testutil/needtest"
	"hearth/relay/admin/computer"
	"hearth/relay/client"
)

var (
	seeds         = flag.Uint64("seeds", 1, "number of seeds for TestModel")
	firstSeed     = flag.Uint64("first-seed", 0, "the first of these seeds")
	runOperations = flag.Int("operations", 1000, "operations in each run of TestModel, unless the tests are short or sampled")
)

// faults selects what a model does besides edits, kills, races and lost responses.
type faults struct {
	format                        int
	restores, cleanups, lostBlobs bool
	transfers                     bool // they move all content, and last across other operations
	copies                        bool // a folder is replaced by an older, damaged copy, restored in place, or moved slowly
	ignores                       bool // an ignore file vanishes, and returns
}

// TestModel applies random operations to three folders. In the end they must be equal, hold
// all content that no user replaced or deleted, and have every kept version in the history.
// Purged content must not return to the relay, and excluded content must never reach it. The
// computers have different umasks, and modes must obey the laws of rights.go.
func TestModel(t *testing.T) {
	t.Parallel()
	operations := modelOperations(t)
	for seed := *firstSeed; seed < *firstSeed+*seeds; seed++ {
		for _, f := range []faults{
			{format: 1},
			{format: 1, restores: true},
			{format: 2, cleanups: true},
			{format: 2, restores: true, cleanups: true, lostBlobs: true},
			{format: 2, transfers: true},
			{format: 2, restores: true, cleanups: true, lostBlobs: true, transfers: true},
			{format: 2, copies: true, cleanups: true},
			{format: 2, copies: true, restores: true, transfers: true},
			{format: 2, copies: true, lostBlobs: true},
			{format: 2, ignores: true, restores: true, cleanups: true},
			{format: 2, ignores: true, copies: true, restores: true, transfers: true},
		} {
			t.Run(fmt.Sprintf("seed=%d,%+v", seed, f), func(t *testing.T) {
				t.Parallel()
				if !f.transfers || !f.restores {
					needtest.Long(t, "repeats the test with fewer kinds of faults")
				}

				w := newWorld(t)
				w.format = f.format
				m := &model{
					world: w, faults: f, random: rand.New(rand.NewPCG(seed, 0)), clock: time.Unix(1e9, 0),
					live: map[string]bool{}, synced: map[string]bool{}, purged: map[string]bool{}, removed: map[string]bool{},
					rewound: map[string]bool{}, computers: []*machine{w.computer("a"), w.computer("b"), w.computer("c")},
				}
				for _, c := range m.computers {
					if f.transfers {
						c.newBrake()
					}
				}
				if f.ignores {
					m.writeRules()
				}
				m.watchModes(seed)
				for i := range operations {
					if i >= operations/2 { // until then, no copy may close
						m.changeMode()
					}
					m.fault()
					m.interleave()
					m.step(fmt.Sprint("content ", i))
					if i%100 == 99 {
						m.converge()
					}
				}
			})
		}
	}
}

// modelOperations returns the length of a run. Its cost grows with the square of the length.
func modelOperations(t *testing.T) int {
	switch short := needtest.Short(t); {
	case short && needtest.Sampled(): // with the race detector
		return 100
	case short:
		return 200
	case needtest.Sampled():
		return 300
	}
	return *runOperations
}

type model struct {
	*world
	faults    faults
	random    *rand.Rand
	computers []*machine
	modes     *modesWatch
	backup    string
	clock     time.Time
	live      map[string]bool // contents that no user has replaced or deleted
	rewound   map[string]bool // live contents that a rewind may have replaced while their blobs were lost
	synced    map[string]bool // contents that were in a folder after a complete sync
	purged    map[string]bool // contents that a purge has selected
	removed   map[string]bool // those of them that have left the relay, and must stay away
	removedAt map[string]bool // the same as of the backup
	repaired  bool            // no blob of a current file is lost
	cutOff    bool            // a restore has interrupted a transfer since the folders last converged
	cutOffAt  bool            // the same as of the backup
	unnoticed bool            // a blob may be damaged, although the relay lists it
	contents  []string        // all that were written
	secrets   []string        // the same for excluded files

	copied  *machine // see copyOrReplace
	copyDir string
	inPlace bool // the copy keeps its dates, and returns into the folder's own directory
}

func (m *model) fault() {
	switch n := m.random.IntN(120); {
	case n < 3 && m.faults.restores:
		m.notice()
		m.backUpOrRestore()
	case n < 3:
	case n < 9 && m.faults.cleanups:
		m.notice()
		m.cleanUp()
	case n == 10:
		m.notice()
		m.rewind()
	case n == 9 && m.faults.lostBlobs:
		m.loseBlob()
	case n > 100 && n < 108 && m.faults.ignores:
		m.disturbRules()
	case n == 112 && m.faults.copies:
		m.moveSlowly()
	case n > 112 && m.faults.copies:
		m.copyOrReplace()
	}
}

// interleave starts transfers, or lets them go on by one step.
func (m *model) interleave() {
	if !m.faults.transfers {
		return
	}

	c := m.computers[m.random.IntN(3)]
	switch n := m.random.IntN(10); {
	case n < 3:
		c.brake.engage()
		c.pass(".")
	case n < 5: // the watcher has not reported the edits yet
		c.brake.engage()
		c.pass()
	case n < 8:
		c.brake.work()
	default:
		c.endTransfer()
	}
	dismiss(c)
}

// rewind restores an earlier state. What it replaces stays in the history.
func (m *model) rewind() {
	c := m.computers[m.random.IntN(3)]
	m.sync(c)
	changes, err := Changes(c.o.Data, c.o.Dir)
	check(m.t, err)
	if len(changes) < 5 {
		return
	}

	for content := range c.stored() {
		delete(m.live, content)
	}
	for content := range m.live { // with a lost blob, it must return to the history instead
		m.rewound[content] = m.faults.lostBlobs && m.isLogged(c, content)
	}
	c.rewind(computer.Rewind{Path: ".", Before: len(changes) - m.random.IntN(3)})
}

// isLogged reports whether a version in the log has the content.
func (m *model) isLogged(c *machine, content string) (found bool) {
	want := recordOf(content)
	check(m.t, c.db.versionsAfter(0, func(v record, _ uint64) error {
		found = found || v.sameContent(want)
		return nil
	}))
	return found
}

// loseBlob deletes or damages the blob of a current file. The relay may not notice it at once.
func (m *model) loseBlob() {
	c := m.computers[m.random.IntN(3)]
	f, err := c.db.file(m.existingPath(c))
	check(m.t, err)

	damage := []damage{removeBlob, flipBit, flipBit}[m.random.IntN(3)]
	for _, part := range f.head.Chunks {
		at, _, err := c.newReplica().locate(part.Hash)
		check(m.t, err)
		if name := m.blobFile(at); name != "" {
			check(m.t, damage(name, at))
		}
	}

	clear(m.synced)
	m.repaired = false
	m.unnoticed = true
	if m.random.IntN(2) == 0 {
		m.notice()
	}
}

// notice makes the relay find the damage, as its daily verification does.
func (m *model) notice() {
	if m.unnoticed {
		m.verify()
	}
	m.unnoticed = false
}

// releaseRewound ends the claim on rewound content that has returned to the history. Like any earlier
// version, that content may expire, or go with the relay's data.
func (m *model) releaseRewound(c *machine) {
	stored := sync.OnceValue(c.stored)
	maps.DeleteFunc(m.live, func(content string, _ bool) bool { return m.rewound[content] && stored()[content] })
}

func (m *model) step(content string) {
	i := m.random.IntN(3)
	c, other := m.computers[i], m.computers[(i+1+m.random.IntN(2))%3]
	switch n := m.random.IntN(100); {
	case n < 35:
		m.edit(c, m.newPath(), content)
	case n < 42:
		m.edit(c, m.existingPath(c), content)
	case n < 50:
		m.edit(c, m.existingPath(c), gone)
	case n < 53:
		m.edit(c, m.newPath(), gone)
	case n < 56:
		m.edit(c, m.newPath(), emptyDir)
	case n < 62:
		m.rename(c, m.existingPath(c), "renamed "+content)
	case n < 64:
		name := m.existingPath(c)
		delete(m.modes.chosen, listModes(c)[name].inode)
		os.Chmod(c.path(name), 0o755)
	case n < 76:
		m.sync(c)
	case n < 86:
		c.killAt(1 + m.random.IntN(10))
	case n < 90:
		c.syncWith(1+m.random.IntN(4), func() { m.sync(other) })
	case n < 93:
		c.syncWith(1+m.random.IntN(6), func() { m.edit(c, m.newPath(), content) })
	default:
		c.brake.release()
		c.failAfter.Store(m.random.Int64N(5))
		if _, err := c.Sync(m.t.Context()); !errors.Is(err, client.ErrUnavailable) {
			check(m.t, err)
		}
		c.failAfter.Store(never)
	}
}

// newPath picks from few names, so that files and directories collide often.
func (m *model) newPath() (name string) {
	for range []int{1, 2, 2, 2, 2, 2, 2, 3}[m.random.IntN(8)] {
		name = path.Join(name, fmt.Sprint(m.random.IntN(4)))
	}
	return name
}

// userFiles returns a folder without its private paths, and the temporary files of an unfinished sync.
func userFiles(c *machine) files {
	found := withoutPrivate(c.files())
	maps.DeleteFunc(found, func(name, _ string) bool { return slices.ContainsFunc(strings.Split(name, "/"), isReserved) })
	return found
}

func (m *model) existingPath(c *machine) string {
	names := append(slices.Sorted(maps.Keys(userFiles(c))), "0")
	return names[m.random.IntN(len(names))]
}

// edit changes a path as a user would, and removes any file in the way.
func (m *model) edit(c *machine, name, content string) {
	changes := make(files)
	for other, old := range userFiles(c) {
		if within(other, name) || within(name, other) {
			delete(m.live, old)
			changes[other] = gone
		}
	}
	changes[name] = content
	c.apply(changes)
	if content != gone && content != emptyDir {
		m.live[content] = true
		m.contents = append(m.contents, content)
		// The time is part of a conflict copy's name, and the seed alone must decide the run.
		m.clock = m.clock.Add(time.Second)
		check(m.t, os.Chtimes(c.path(name), m.clock, m.clock))
	}
}

func (m *model) rename(c *machine, from, to string) {
	if dir := path.Dir(from); dir != "." && m.random.IntN(4) == 0 {
		from = dir
	}
	if err := os.Rename(c.path(from), c.path(to)); !os.IsNotExist(err) {
		check(m.t, err)
	}
}

func (m *model) sync(c *machine) {
	defer m.checkModes(c)()
	for _, p := range c.mustSync().Problems {
		lost := (m.faults.lostBlobs || m.cutOff) && isAny(c.queue.problems[p.Path], errLost, errRenaming)
		if !p.Purged && !lost && !isRulesNotice(c, p) {
			m.t.Fatalf("%s has the problem %v", c.o.Computer(), p)
		}
	}
	dismiss(c)
	for name, content := range userFiles(c) {
		if errors.Is(c.queue.problems[name], errDeleted) { // it is from a copy, and was reported as not synced
			continue
		}
		m.synced[content] = !m.faults.lostBlobs || m.repaired
	}
}

func (m *model) backUpOrRestore() {
	if m.backup == "" {
		m.backup = m.backUp()
		m.removedAt = maps.Clone(m.removed)
		m.cutOffAt = m.cutOff
		return
	}

	m.releaseRewound(m.computers[0])
	if m.random.IntN(4) == 0 {
		m.backup = m.t.TempDir() // wiped
	} else {
		m.removed = m.removedAt // the backup holds the others, and only their purger removes them unasked
		m.cutOff = m.cutOff || m.cutOffAt
	}
	m.restore(m.backup)
	m.backup = ""
	clear(m.synced) // the relay has lost history

	// A transfer may have stored a blob that the relay has now lost, although the log is unchanged.
	// The model restores within [promptAnnouncement], so only the daily comparison finds that. If the
	// sender has changed the file meanwhile, the content stays lost until another computer syncs.
	for _, c := range m.computers {
		if c.isBusy() {
			c.repaired = time.Time{}
			m.cutOff = true
		}
	}
}

// converge syncs until nothing is sent, and checks the folders.
func (m *model) converge() {
	m.notice()
	for round, busy := 0, true; busy; round++ {
		if round == 6 {
			m.t.Fatal("the folders do not converge")
		}
		busy = round == 0 // a queue from before may have been flushed
		for _, c := range m.computers {
			c.repaired = time.Time{} // a day has passed
			m.sync(c)
			busy = busy || c.status.Sent > 0 || slices.ContainsFunc(c.status.Problems, func(p Problem) bool { return !p.Purged && !isRulesNotice(c, p) })
		}
	}
	m.repaired = true
	m.cutOff = false

	a := m.computers[0]
	var present []string
	for _, c := range m.computers {
		m.sync(c)
		present = slices.AppendSeq(present, maps.Values(c.files()))
		if diff := cmp.Diff(m.shared(a), m.shared(c)); diff != "" {
			m.t.Fatalf("a and %s differ:\n%s", c.o.Computer(), diff)
		}
	}
	m.checkSecrets(a)
	for content := range m.live {
		switch {
		case slices.Contains(present, content):
		case m.rewound[content] && a.stored()[content]:
			delete(m.live, content)
		default:
			m.t.Fatalf("%q was lost", content)
		}
	}

	if m.faults.cleanups {
		cleanup := m.openCleanup(a)
		_, err := cleanup.Run(m.t.Context(), cleanup.mustPlan(m.t, computer.CleanupPolicy{Marked: true}), nil) // completes the purges
		m.checkCleanup(err)
		check(m.t, cleanup.Close())
		m.noteRemoved(a.newReplica())
	}

	stored := a.stored()
	for content, kept := range m.synced {
		if kept && !stored[content] && content != emptyDir && !m.purged[content] {
			m.t.Fatalf("%q is missing from the history", content)
		}
	}
}

// shared returns the paths in a folder, without the files that are reported as purged or deleted,
// and the directories that only they keep.
func (m *model) shared(c *machine) files {
	found := withoutPrivate(c.files())
	for name := range maps.Clone(found) {
		for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
			found[dir] = emptyDir
		}
	}
	for name, err := range c.queue.problems {
		if isAny(err, errOccupied, errDeleted) || m.purged[found[name]] {
			delete(found, name)
		}
	}
	return found
}
