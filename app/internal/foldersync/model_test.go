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
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/client"
)

var seeds = flag.Uint64("seeds", 1, "number of seeds for TestModel")

// TestModel applies random operations to three folders. In the end they must be equal, hold
// all content that no user replaced or deleted, and have every synced version in the history.
func TestModel(t *testing.T) {
	t.Parallel()
	operations := 1000
	if testing.Short() {
		operations = 200
	}
	for seed := range *seeds {
		for _, restores := range []bool{false, true} {
			t.Run(fmt.Sprintf("seed=%d,restores=%t", seed, restores), func(t *testing.T) {
				t.Parallel()
				w := newWorld(t)
				m := &model{
					world: w, random: rand.New(rand.NewPCG(seed, 0)), live: map[string]bool{}, synced: map[string]bool{},
					clock:     time.Unix(1e9, 0),
					computers: []*computer{w.computer("a"), w.computer("b"), w.computer("c")},
				}
				for i := range operations {
					if restores && m.random.IntN(40) == 0 {
						m.backUpOrRestore()
					}
					m.step(fmt.Sprint("content ", i))
					if i%100 == 99 {
						m.converge()
					}
				}
				stored := m.computers[0].stored()
				for content := range m.synced {
					if !stored[content] && content != emptyDir {
						t.Errorf("%q is missing from the history", content)
					}
				}
			})
		}
	}
}

type model struct {
	*world
	random    *rand.Rand
	computers []*computer
	backup    string
	clock     time.Time
	live      map[string]bool // contents that no user has replaced or deleted
	synced    map[string]bool // contents that were in a folder after a complete sync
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
		os.Chmod(c.path(m.existingPath(c)), 0o755)
	case n < 76:
		m.sync(c)
	case n < 86:
		c.killAt(1 + m.random.IntN(10))
	case n < 90:
		c.syncWith(1+m.random.IntN(4), func() { m.sync(other) })
	case n < 93:
		c.syncWith(1+m.random.IntN(6), func() { m.edit(c, m.newPath(), content) })
	default:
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

// userFiles returns a folder without the temporary files of an unfinished sync.
func userFiles(c *computer) files {
	found := c.files()
	maps.DeleteFunc(found, func(name, _ string) bool { return isReserved(path.Base(name)) })
	return found
}

func (m *model) existingPath(c *computer) string {
	names := append(slices.Sorted(maps.Keys(userFiles(c))), "0")
	return names[m.random.IntN(len(names))]
}

// edit changes a path as a user would, and removes any file in the way.
func (m *model) edit(c *computer, name, content string) {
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
		// The time is part of a conflict copy's name, and the seed alone must decide the run.
		m.clock = m.clock.Add(time.Second)
		check(m.t, os.Chtimes(c.path(name), m.clock, m.clock))
	}
}

func (m *model) rename(c *computer, from, to string) {
	if dir := path.Dir(from); dir != "." && m.random.IntN(4) == 0 {
		from = dir
	}
	if err := os.Rename(c.path(from), c.path(to)); !os.IsNotExist(err) {
		check(m.t, err)
	}
}

func (m *model) sync(c *computer) {
	syncAll(c)
	for _, content := range userFiles(c) {
		m.synced[content] = true
	}
}

func (m *model) backUpOrRestore() {
	if m.backup == "" {
		m.backup = m.backUp()
		return
	}
	if m.random.IntN(4) == 0 {
		m.backup = m.t.TempDir() // wiped
	}
	m.restore(m.backup)
	m.backup = ""
	clear(m.synced) // the relay has lost history
}

// converge syncs until nothing is sent, and checks the folders.
func (m *model) converge() {
	for round, sent := 0, true; sent; round++ {
		if round == 5 {
			m.t.Fatal("the folders do not converge")
		}
		sent = round == 0 // a queue from before may have been flushed
		for _, c := range m.computers {
			m.sync(c)
			sent = sent || c.status.Sent > 0
		}
	}
	want := m.computers[0].files()
	for _, c := range m.computers[1:] {
		if diff := cmp.Diff(want, c.files()); diff != "" {
			m.t.Fatalf("a and %s differ:\n%s", c.o.Computer, diff)
		}
	}
	present := slices.Collect(maps.Values(want))
	for content := range m.live {
		if !slices.Contains(present, content) {
			m.t.Fatalf("%q was lost", content)
		}
	}
}
