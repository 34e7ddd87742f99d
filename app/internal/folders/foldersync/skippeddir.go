package foldersync

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

// skippedCache holds the skipped directories by their paths. A nil cache keeps nothing.
type skippedCache map[string]*skippedDir

// dir returns the listing of a skipped directory, which is empty at first.
func (c skippedCache) dir(name string) *skippedDir {
	d := cmp.Or(c[name], new(skippedDir))
	if c != nil {
		c[name] = d
	}
	return d
}

// skippedDir caches the listing of a directory that no scan enters, such as a library. A file that
// is moved or copied there changes the directory's stamp, so a search reads only the changed directories.
type skippedDir struct {
	info fs.FileInfo // of the directory before it was read; nil if it must be read again
	keys []fileKey
	dirs map[string]*skippedDir // by their names on disk
}

// skippedSearch is a search for files by their keys. Its paths are absolute, and need not be UTF-8.
type skippedSearch struct {
	fileSystem uint64
	wants      func(fileKey) bool
	found      func(disk string, info fs.FileInfo)
	isDone     func() bool
}

// search searches the directory at disk, and the directories below it.
func (d *skippedDir) search(disk string, s skippedSearch) {
	if s.isDone() {
		return
	}

	info, err := os.Lstat(disk)
	if err != nil || !info.IsDir() || fileSystemID(info) != s.fileSystem {
		return
	}

	isCurrent := d.info != nil && os.SameFile(d.info, info) && metadataStamp(d.info) == metadataStamp(info)
	if !isCurrent || slices.ContainsFunc(d.keys, s.wants) {
		d.read(disk, info, s)
	}

	for name, child := range d.dirs {
		child.search(filepath.Join(disk, name), s)
	}
}

// read replaces the listing. The next search reads the directory again if it has just changed,
// or has a file that a program may still be writing.
func (d *skippedDir) read(disk string, info fs.FileInfo, s skippedSearch) {
	isReliable := !isRecent(info)
	entries, err := os.ReadDir(disk) // the entries before a failure may have the files
	isReliable = isReliable && err == nil

	previous := d.dirs
	*d = skippedDir{dirs: make(map[string]*skippedDir)}
	for _, entry := range entries {
		file, err := entry.Info()
		switch {
		case err != nil:
			isReliable = false
		case file.IsDir():
			d.dirs[entry.Name()] = cmp.Or(previous[entry.Name()], new(skippedDir))
		case isRegular(file):
			isReliable = isReliable && !isRecent(file)
			d.keys = append(d.keys, keyOf(file))
			if s.wants(keyOf(file)) {
				s.found(filepath.Join(disk, entry.Name()), file)
			}
		}
	}

	if isReliable {
		d.info = info
	}
}
