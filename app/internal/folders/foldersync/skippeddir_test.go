package foldersync

import (
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"testing"
	"time"
)

// cachingPair is like pair, but a has cached a library with the directories "a", "b" and "b/c".
func cachingPair(t *testing.T, initial files) (a, b *machine) {
	needLinux(t)
	_, a, b = pair(t, initial)
	a.apply(files{library + "/a/1": "x", library + "/b/c/2": "y"})
	a.ageLibrary()
	a.mustSync()
	a.cacheLibraries(t.Context(), true)
	return a, b
}

// ageLibrary dates everything in the library back, as if nothing had changed there for years.
func (c *machine) ageLibrary() {
	check(c.t, filepath.WalkDir(c.path(library), func(name string, _ fs.DirEntry, err error) error {
		check(c.t, err)
		return os.Chtimes(name, time.Time{}, time.Unix(1e9, 0))
	}))
}

// listings returns the metadata with which each directory of the library was last read.
func (c *machine) listings() map[string]fs.FileInfo {
	all := make(map[string]fs.FileInfo)
	var add func(name string, d *skippedDir)
	add = func(name string, d *skippedDir) {
		all[name] = d.info
		for child, dir := range d.dirs {
			add(path.Join(name, child), dir)
		}
	}
	add(".", c.skipped[library])
	return all
}

// wantReads runs a pass, and checks which directories of the library it reads.
func (c *machine) wantReads(dirty string, want ...string) {
	c.t.Helper()
	before := c.listings()
	c.pass(dirty)

	read := c.listings()
	maps.DeleteFunc(read, func(name string, info fs.FileInfo) bool { return info != nil && info == before[name] })
	if got := slices.Sorted(maps.Keys(read)); !slices.Equal(got, want) {
		c.t.Errorf("got reads of %q, want %q", got, want)
	}
}

func TestDeletionReadsOnlyChangedDirectoriesOfALibrary(t *testing.T) {
	t.Parallel()
	a, b := cachingPair(t, files{"1": "1", "2": "2", "moved": "3"})

	a.apply(files{"1": gone})
	a.wantReads("1")

	a.apply(files{"2": gone, library + "/b/new": "z"})
	a.wantReads("2", "b")

	a.rename("moved", library+"/b/moved")
	a.wantReads("moved", "b")
	syncAll(b)
	wantFiles(files{"moved": "3"}, b)
}

func TestFileInACachedLibraryStaysElsewhere(t *testing.T) {
	t.Parallel()
	const date = 1e9 + 1

	// finishCopy makes name a copy of "d/f" with the same date.
	finishCopy := func(a *machine, name string) {
		check(a.t, os.WriteFile(a.path(name), []byte("content"), 0o644))
		check(a.t, os.Chtimes(a.path(name), time.Time{}, time.Unix(date, 0)))
	}
	// search makes a search the library.
	search := func(a *machine) {
		a.apply(files{"other": gone})
		a.pass("other")
	}

	for name, move := range map[string]func(a *machine){
		"rename":    func(a *machine) { a.rename("d/f", library+"/b/c/f") },
		"directory": func(a *machine) { a.rename("d", library+"/b/c/d") },
		"earlier copy": func(a *machine) {
			a.apply(files{library + "/a/f": ""})
			a.ageLibrary()
			finishCopy(a, library+"/a/f")
			search(a)
		},
		"search during the copy": func(a *machine) {
			a.apply(files{library + "/a/f": ""})
			a.ageLibrary()
			check(a.t, os.WriteFile(a.path(library+"/a/f"), []byte("con"), 0o644))
			search(a)
			finishCopy(a, library+"/a/f")
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a, b := cachingPair(t, files{"d/f": "content", "other": "1"})
			finishCopy(a, "d/f")
			a.mustSync()

			move(a)
			a.apply(files{"other": gone})
			check(t, os.RemoveAll(a.path("d")))
			a.pass("d", "other")
			syncAll(b)
			wantFiles(files{"d/f": "content"}, b)
		})
	}
}

func TestLibraryOnAShareIsNotCached(t *testing.T) {
	t.Parallel()
	a, b := cachingPair(t, files{"moved": "1"})
	a.cacheLibraries(t.Context(), false)

	a.rename("moved", library+"/a/moved")
	a.pass("moved")
	syncAll(b)
	wantFiles(files{"moved": "1"}, b)
	if a.skipped != nil {
		t.Error("the library is cached")
	}
}
