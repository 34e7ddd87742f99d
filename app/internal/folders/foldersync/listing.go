package foldersync

import (
	"context"
	"maps"
	"path"
	"slices"
	"strings"
)

// Directory describes a directory of a folder on the relay. Its figures include subdirectories.
type Directory struct {
	Path    string // with slashes; untrusted text
	Files   int
	Bytes   int64
	Absent  int64 // of Bytes, those of the files that this computer lacks
	Due     int64 // of Absent, those that a sync downloads
	LeftOff bool  // it or a parent is left off this computer
	Unsent  bool  // it is left off, and holds files that the relay lacks, which the figures omit
}

// Listing describes the directories of a folder, and the room for them.
type Listing struct {
	// Directories has parents before their children, and siblings by name. It lacks the folder
	// itself, and the directories that all computers ignore.
	Directories []Directory

	Absent int64 // the bytes of the files that this computer lacks
	Due    int64 // the bytes that a sync has yet to download
	Room   int64 // the bytes that downloads may add to the disk
}

// Shortfall returns the bytes that do not fit on the disk if dirs are left off too, or 0.
func (l Listing) Shortfall(dirs []string) int64 {
	due := l.Due
	for _, d := range l.Directories {
		if slices.Contains(dirs, d.Path) && !withinOne(path.Dir(d.Path), dirs) {
			due -= d.Due
		}
	}
	return max(due-l.Room, 0)
}

// Lacking returns the outermost left-off directories that have content which this computer lacks.
func (l Listing) Lacking() (dirs []string) {
	for _, d := range l.Directories {
		inner := len(dirs) > 0 && within(d.Path, dirs[len(dirs)-1])
		if d.LeftOff && d.Absent > 0 && !inner {
			dirs = append(dirs, d.Path)
		}
	}
	return dirs
}

// ListDirectories describes a folder as of the last sync. It needs no relay, and works during a sync.
func ListDirectories(data, dir string) (l Listing, err error) {
	err = withTree(data, dir, func(x *index, t *tree) error {
		l, err = listDirectories(x, t, t.state)
		return err
	})
	return l, err
}

func listDirectories(x *index, t *tree, state string) (Listing, error) {
	var rules ignoreRules
	if _, err := rules.load(t, state); err != nil {
		return Listing{}, err
	}

	unsent, err := newUnsentSearch(newReplica(x, nil), t, &rules).directories(context.Background())
	if err != nil {
		return Listing{}, err
	}

	dirs := make(map[string]Directory)
	for _, dir := range unsent { // the relay may lack the directory and its parents
		for name := dir; name != "."; name = path.Dir(name) {
			dirs[name] = Directory{Unsent: slices.Contains(unsent, name)}
		}
	}

	err = x.heads(func(head record) error {
		if head.Kind == kindNone || rules.isWithinNAS(head.Path, head.Kind == kindDir) {
			return nil
		}

		var file Directory
		name := head.Path
		if head.Kind == kindFile {
			name = path.Dir(name)
			file = measureFile(&rules, head)
		}

		for ; ; name = path.Dir(name) {
			d := dirs[name]
			d.Files += file.Files
			d.Bytes += file.Bytes
			d.Absent += file.Absent
			d.Due += file.Due
			dirs[name] = d
			if name == "." {
				return nil
			}
		}
	})

	l := Listing{Absent: dirs["."].Absent, Due: dirs["."].Due, Room: max(roomAt(t.root.Name()), 0)}
	delete(dirs, ".")

	local := rules.localFile()
	byElement := func(a, b string) int { return slices.Compare(strings.Split(a, "/"), strings.Split(b, "/")) }
	for _, name := range slices.SortedFunc(maps.Keys(dirs), byElement) {
		d := dirs[name]
		d.Path = name
		d.LeftOff = dirs[path.Dir(name)].LeftOff || local.exact != nil && local.exact.MatchPath(name, true)
		dirs[name] = d
		if d.LeftOff || !rules.match(name, true) {
			l.Directories = append(l.Directories, d)
		}
	}
	return l, err
}

// measureFile returns what a file adds to its directories.
func measureFile(rules *ignoreRules, head record) Directory {
	file := Directory{Files: 1, Bytes: head.size()}
	if at, _ := rules.tree.lookup(head.Path); at.info == nil {
		file.Absent = file.Bytes
		if !rules.excludes(head) {
			file.Due = file.Bytes
		}
	}
	return file
}

// LeftOff returns the directories of the folder that the local ignore file names. It is much
// faster than [ListDirectories], but misses those that only a pattern such as Vid*/ matches.
func LeftOff(data, dir string) (dirs []string, err error) {
	err = withTree(data, dir, func(x *index, t *tree) error {
		var rules ignoreRules
		if _, err := rules.load(t, t.state); err != nil {
			return err
		}

		for _, rule := range leftOffRules(rules.localFile().text) {
			f, err := x.file(rule.dir)
			if err != nil {
				return err
			}
			if f.head.Kind == kindDir {
				dirs = append(dirs, rule.dir)
			}
		}
		return nil
	})
	return dirs, err
}
