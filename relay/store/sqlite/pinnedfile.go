package sqlite

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
)

// pinnedFile remembers which file a path has led to. It holds no descriptor, because closing
// a second descriptor would release SQLite's locks.
type pinnedFile struct {
	path string
	info fs.FileInfo // nil if the file cannot be identified
}

func pinFile(path string) pinnedFile {
	info, err := os.Stat(path)
	if err != nil || !os.SameFile(info, info) { // Windows reads a file's ID at the first comparison
		return pinnedFile{}
	}
	return pinnedFile{path: path, info: info}
}

// moved reports whether the path now leads to another file or to none. A read error proves neither.
func (p pinnedFile) moved() bool {
	if p.info == nil {
		return false
	}

	info, err := os.Stat(p.path)
	if err != nil {
		return errors.Is(err, fs.ErrNotExist)
	}
	return !os.SameFile(p.info, info)
}

// CheckPath fails if the path that was passed to [Open] no longer leads to the open database.
// The next Open would then not find the store's writes.
func (s *Store) CheckPath() error {
	if s.file.moved() {
		return fmt.Errorf("%s is no longer the database that the relay has opened: a disk was mounted or unmounted, or the file was moved", s.file.path)
	}
	return nil
}
