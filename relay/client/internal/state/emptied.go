package state

import (
	"errors"
	"io/fs"
	"os"
)

// SQLite takes an empty file for a new database, which would drop the queue in silence. But an
// interrupted creation also leaves an empty file, and an app may pass a new temporary file. So the
// lock file grows to one byte once the database exists.

const lockSuffix = ".lock"

var errEmptied = errors.New("it has been emptied, so its unsent items are lost: delete it to read the stream from the start")

// markCreated notes that the database at path has content.
func markCreated(path string) {
	if fileSize(path+lockSuffix) == 0 {
		_ = os.Truncate(path+lockSuffix, 1) // the next Open tries again
	}
}

// checkEmptied fails if the database at path has lost its content. If the database is missing, it
// undoes markCreated.
func checkEmptied(path string) error {
	created := fileSize(path+lockSuffix) > 0
	info, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) && created {
		return os.Truncate(path+lockSuffix, 0)
	}

	empty := err == nil && info.Size() <= 1 // SQLite ignores a single byte
	if empty && created {
		return errEmptied
	}
	return nil
}

// fileSize returns 0 for a missing file.
func fileSize(path string) int64 {
	info, err := os.Stat(path)
	if err != nil {
		return 0
	}
	return info.Size()
}
