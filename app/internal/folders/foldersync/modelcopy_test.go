package foldersync

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"hearth/internal/testutil/needtest"
)

// copyOrReplace makes a damaged copy of a synced folder, or later puts that copy in the folder's
// place. Each current version whose content the relay has must keep its name on all computers, even if
// the relay is restored at the same time.
func (m *model) copyOrReplace() {
	if m.copied == nil {
		m.copy(m.computers[m.random.IntN(3)])
		return
	}

	c := m.copied
	m.copied = nil
	needIdentity(c)

	if m.inPlace { // without a change since the backup, the files that it lacks would be deletions
		m.edit(c, "since the backup", fmt.Sprint("since ", len(m.contents)))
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
	m.omitNamesakes(current)

	// On the third computer, a directory with a skipped file does not make way for a new file.
	third := m.computers[(slices.Index(m.computers, c)+2)%3]
	for skipped := range third.queue.problems {
		maps.DeleteFunc(current, func(name, _ string) bool { return name != skipped && within(skipped, name) })
	}

	recognized := m.putBack(c)
	restored := recognized && m.mayRestore()
	c.killAt(1 + m.random.IntN(10))
	m.sync(c)
	if restored {
		m.converge()

		maps.DeleteFunc(current, func(name, content string) bool { return mayLoseName(other, name, content) })
	}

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

// omitNamesakes removes the files that the user has deleted, and that a computer keeps as
// [namesakes]. They are deleted again when a copy or a move returns the content that they stand for.
func (m *model) omitNamesakes(found files) {
	for _, c := range m.computers {
		kept, err := c.db.keptNamesakes()
		check(m.t, err)
		maps.DeleteFunc(found, func(name, _ string) bool { return kept[name] != nil })
	}
}

// mayLoseName reports whether a file can become a conflict copy after a restore of the relay, because the
// model has few dates and names. A new conflict copy can take the name of one that the relay has lost,
// and a namesake can bring back the directory that the file has replaced. So can a copy that has never seen the file.
func mayLoseName(c *machine, name, content string) (mayLose bool) {
	unseen := strings.HasPrefix(content, "meanwhile")
	check(c.t, c.db.versionsAfter(0, func(v record, _ uint64) error {
		mayLose = mayLose || within(v.Path, name) && (v.Restored || unseen && v.Path != name)
		return nil
	}))
	return mayLose || strings.Contains(name, conflictTag)
}

func needIdentity(c *machine) {
	if c.fingerprint.inode == 0 && c.fingerprint.born == 0 {
		needtest.Missing(c.t, "needs a file system that tells a copy")
	}
}

// mayRestore restores or wipes the relay at random, and reports whether it did.
func (m *model) mayRestore() bool {
	if m.backup == "" || m.random.IntN(3) == 0 {
		return false
	}
	m.backUpOrRestore()
	return true
}

// moveSlowly moves a folder path by path while it syncs, to a new directory that may get the old
// name. Afterwards, every computer must have every file.
func (m *model) moveSlowly() {
	i := m.random.IntN(3)
	c, other := m.computers[i], m.computers[(i+1)%3]
	if c == m.copied {
		return
	}
	needIdentity(c)

	twin := fmt.Sprint("twin ", len(m.contents))
	m.contents = append(m.contents, twin)
	extras := make(files)
	for name, content := range (files{"/1": twin, "/2": twin, ".txt": twin, "/empty": "", "/d/empty": "", "/dir": emptyDir}) {
		extras[twin+name] = content
	}
	c.apply(extras)
	m.converge()

	want := userFiles(c)
	maps.DeleteFunc(want, func(name, _ string) bool { return c.queue.problems[name] != nil })
	m.omitNamesakes(want)
	c.reopen() // so that the move begins a new change

	target := m.t.TempDir()
	names := moveOrder(c)
	names = slices.Insert(names, m.random.IntN(len(names)+1), markerName)
	names = moveFormerRulesLast(names)
	syncs := true
	for _, name := range names {
		c.movePath(name, target)
		syncs = syncs && name != markerName
		switch n := m.random.IntN(len(names)); {
		case n < 4 && syncs:
			m.sync(c)
		case n == 4 && syncs:
			c.killAt(1 + m.random.IntN(5))
		case n < 7:
			m.sync(other)
		}
	}

	c.close()
	if m.random.IntN(2) == 0 {
		check(m.t, os.RemoveAll(c.o.Dir))
		check(m.t, os.Rename(target, c.o.Dir))
		target = c.o.Dir
	}
	c.openAt(target)

	restored := m.mayRestore()
	c.killAt(1 + m.random.IntN(10))
	m.sync(c)
	if restored {
		m.converge()
	}

	for _, c := range m.computers {
		m.sync(c)
		found := m.shared(c)
		for name, content := range want {
			if got, ok := found[name]; !ok || got != content {
				m.t.Fatalf("after a move, %s on %s is %q (%t), want %q", name, c.o.Computer(), got, ok, content)
			}
		}
	}
	c.apply(files{twin: gone, twin + ".txt": gone})
}

// moveOrder returns the paths of a folder without its marker, each directory after its contents.
func moveOrder(c *machine) (names []string) {
	check(c.t, fs.WalkDir(os.DirFS(c.o.Dir), ".", func(name string, _ fs.DirEntry, err error) error {
		if name != "." && name != markerName {
			names = append(names, name)
		}
		return err
	}))
	slices.Reverse(names)
	return names
}

// movePath moves a file or an emptied directory of c's folder to the same path in target.
func (c *machine) movePath(name, target string) {
	c.t.Helper()
	to := filepath.Join(target, name)
	info, err := os.Stat(c.path(name))
	if os.IsNotExist(err) { // a deleted directory that has waited for a skipped file
		return
	}
	check(c.t, err)

	if info.IsDir() {
		check(c.t, os.MkdirAll(to, 0o755))
		check(c.t, os.Remove(c.path(name)))
		return
	}
	check(c.t, os.MkdirAll(filepath.Dir(to), 0o755))
	check(c.t, os.Rename(c.path(name), to))
}

// copy copies a folder, in which some files are then missing, edited, cut short or filled with zeros.
func (m *model) copy(c *machine) {
	m.sync(c)
	m.copied = c
	m.inPlace = m.random.IntN(2) == 0
	if m.inPlace {
		m.copyDir = c.backUp()
	} else {
		m.copyDir = c.copyFolder()
	}

	found := userFiles(c)
	for _, name := range slices.Sorted(maps.Keys(found)) {
		target := filepath.Join(m.copyDir, name)
		content := found[name]
		half := len(content) / 2
		switch n := m.random.IntN(len(found) + 3); { // a fixed share would multiply the conflict copies
		case m.random.IntN(3) == 0:
			check(m.t, os.Remove(target))
			continue
		case content == emptyDir, m.inPlace: // in place, new content would be an edit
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
func (m *model) putBack(c *machine) (recognized bool) {
	for name, content := range userFiles(c) {
		if c.queue.problems[name] != nil { // it is on this computer only
			delete(m.live, content)
		}
	}
	if m.inPlace {
		c.restoreInPlace(m.copyDir)
	} else {
		check(m.t, os.RemoveAll(c.o.Dir))
		check(m.t, os.Rename(m.copyDir, c.o.Dir))
	}

	switch m.random.IntN(3) {
	case 0:
		c.reopen()
	case 1:
		c.close()
		check(m.t, Forget(c.o.Data, c.o.Dir))
		c.reopen()
		return false
	}
	return true
}

// currentFiles returns the files of c that equal their heads, and whose content the relay has.
func (m *model) currentFiles(c *machine) files {
	stored := c.stored()
	current := userFiles(c)
	maps.DeleteFunc(current, func(name, content string) bool { return !stored[content] || c.queue.problems[name] != nil })
	return current
}
