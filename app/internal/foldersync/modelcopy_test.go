package foldersync

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"hearth/internal/testutil/needtest"
)

// copyOrReplace makes a damaged copy of a synced folder, or later puts that copy in the folder's
// place. Each current version whose content the relay has must keep its name on all computers.
func (m *model) copyOrReplace() {
	if m.copied == nil {
		m.copy(m.computers[m.random.IntN(3)])
		return
	}

	c := m.copied
	m.copied = nil
	if c.fingerprint.inode == 0 && c.fingerprint.born == 0 {
		needtest.Missing(m.t, "needs a file system that tells a copy")
	}

	// No other change may be under way, but c can be behind.
	m.converge()
	other := m.computers[(slices.Index(m.computers, c)+1)%3]
	for range m.random.IntN(4) {
		contents := []string{gone, fmt.Sprint("meanwhile ", len(m.contents))}
		m.edit(other, m.existingPath(other), contents[m.random.IntN(2)])
	}
	m.sync(other)
	current := m.currentFiles(other)

	m.putBack(c)
	c.killAt(1 + m.random.IntN(10))
	m.sync(c)

	for _, c := range m.computers {
		m.sync(c)
		found := c.files()
		for name, content := range current {
			if found[name] != content {
				m.t.Fatalf("after a restore, %s on %s is %q, want %q", name, c.o.Computer(), found[name], content)
			}
		}
	}
}

// copy copies a folder, in which some files are then missing, edited, cut short or filled with zeros.
func (m *model) copy(c *computer) {
	m.sync(c)
	m.copied = c
	m.copyDir = c.copyFolder()

	found := userFiles(c)
	for _, name := range slices.Sorted(maps.Keys(found)) {
		target := filepath.Join(m.copyDir, name)
		content := found[name]
		half := len(content) / 2
		switch n := m.random.IntN(len(found) + 3); { // a fixed share would multiply the conflict copies
		case m.random.IntN(3) == 0:
			check(m.t, os.Remove(target))
			continue
		case content == emptyDir:
			continue
		case n == 0:
			content += " edited"
		case n == 1:
			content = content[:half]
		case n == 2:
			content = content[:half] + strings.Repeat("\x00", len(content)-half)
		}
		check(m.t, os.WriteFile(target, []byte(content), 0o644))
		m.contents = append(m.contents, content)

		info, err := os.Stat(c.path(name))
		check(m.t, err)
		dates := []time.Time{info.ModTime(), m.clock.Add(time.Hour)}
		check(m.t, os.Chtimes(target, time.Time{}, dates[m.random.IntN(2)]))
	}

	// A directory's time can become part of a name too.
	for name := range found {
		for dir := filepath.Dir(name); dir != "."; dir = filepath.Dir(dir) {
			check(m.t, os.Chtimes(filepath.Join(m.copyDir, dir), time.Time{}, m.clock))
		}
	}
}

// putBack replaces a folder by its copy. Either the sync recognizes the copy, or the user forgets
// the folder and joins again.
func (m *model) putBack(c *computer) {
	for name, content := range userFiles(c) {
		if c.queue.problems[name] != nil { // it is on this computer only
			delete(m.live, content)
		}
	}
	check(m.t, os.RemoveAll(c.o.Dir))
	check(m.t, os.Rename(m.copyDir, c.o.Dir))

	switch m.random.IntN(3) {
	case 0:
		c.reopen()
	case 1:
		c.close()
		check(m.t, Forget(c.o.Data, c.o.Dir))
		c.reopen()
	}
}

// currentFiles returns the files of c that equal their heads, and whose content the relay has.
func (m *model) currentFiles(c *computer) files {
	stored := c.stored()
	current := userFiles(c)
	maps.DeleteFunc(current, func(name, content string) bool { return !stored[content] || c.queue.problems[name] != nil })
	return current
}
