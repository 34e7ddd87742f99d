package foldersync

import (
	"cmp"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"
	"unicode/utf8"

	"github.com/gofrs/flock"
	"golang.org/x/text/unicode/norm"

	"hearth/internal/base/escape"
	"hearth/internal/base/lazyregexp"
	"hearth/internal/data/appstate"
	"hearth/internal/data/diskspace"
	"hearth/relay/protocol"
)

// statesDir, in the data folder, holds a state directory for each folder.
const statesDir = "folders"

// Files in the state directory.
const (
	markerCopy = "folder.json"
	indexFile  = "index.db"
	streamFile = "stream.db"
	lockFile   = "lock"

	// Temporary indexes.
	moveFile    = "move.db"
	cleanupLock = "cleanup.lock"
)

// minStateSpace is the number of free bytes below which a disk counts as full. A failed write leaves a little.
const minStateSpace = 1 << 20

var notStreamName = lazyregexp.New(`[^a-z0-9_.]+`)

// Resolve makes name absolute and follows the links in the part of it that exists.
func Resolve(name string) string {
	if abs, err := filepath.Abs(name); err == nil {
		name = abs
	}
	if target, err := filepath.EvalSymlinks(name); err == nil {
		return target
	}
	if parent := filepath.Dir(name); parent != name {
		return filepath.Join(Resolve(parent), filepath.Base(name))
	}
	return name
}

// StreamName returns the stream that the marker in dir names, or else a valid stream name
// derived from the folder's name.
func StreamName(dir string) string {
	m, _ := readMarker(dir) // a new folder has none
	base := strings.ToLower(norm.NFC.String(filepath.Base(Resolve(dir))))
	name := cmp.Or(strings.Trim(notStreamName().ReplaceAllString(base, "-"), "-_."), "folder")
	// Without the dropped characters, different folders would share a stream and be merged.
	if len(name) > protocol.MaxName || utf8.RuneCountInString(base) < len(base) {
		suffix := fmt.Sprintf("-%08x", crc32.ChecksumIEEE([]byte(base)))
		name = escape.Truncate(name, protocol.MaxName-len(suffix)) + suffix
	}
	return cmp.Or(m.Stream, name)
}

// Locate returns the synced folder that contains file, and the path of file within it.
// The file need not exist.
func Locate(data, file string) (dir, name string, err error) {
	file = Resolve(file)
	for dir = file; ; dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(StateDir(data, dir), markerCopy)); err == nil {
			name, err := filepath.Rel(dir, file)
			return dir, norm.NFC.String(filepath.ToSlash(name)), err
		}
		if dir == filepath.Dir(dir) {
			return "", "", fmt.Errorf("%s is not in a synced folder", file)
		}
	}
}

// HasStates reports whether a data folder has or had the state of a folder.
func HasStates(data string) bool {
	_, err := os.Lstat(filepath.Join(data, statesDir))
	return err == nil
}

// probeTime is how long lockState waits for IsSyncing to release a lock, which takes microseconds.
const probeTime = 50 * time.Millisecond

// IsSyncing reports whether a process may have the folder of a state directory open.
func IsSyncing(state string) bool {
	lock := flock.New(filepath.Join(state, lockFile), flock.SetFlag(os.O_RDONLY))
	defer lock.Close()

	free, err := lock.TryRLock() // false after an error
	return !free && !errors.Is(err, fs.ErrNotExist)
}

// IsFullOrReadOnly detects the failures that a sync cannot save in its state directory. It writes nothing.
func IsFullOrReadOnly(state string) bool {
	free, total := diskspace.Of(state)
	if total > 0 && free < minStateSpace || diskspace.OutOfInodes(state) {
		return true
	}

	file, err := os.OpenFile(filepath.Join(state, lockFile), os.O_WRONLY, 0)
	if err == nil {
		err = file.Close()
	}
	return errors.Is(err, syscall.EROFS)
}

func lockState(state, name string) (*flock.Flock, error) {
	lock := flock.New(filepath.Join(state, name))
	locked, err := lock.TryLock()
	if err == nil && !locked {
		time.Sleep(probeTime)
		locked, err = lock.TryLock()
	}
	if err != nil {
		return nil, err
	}
	if !locked {
		return nil, ErrInUse
	}
	return lock, nil
}

// removeDatabases deletes SQLite files in a state directory.
func removeDatabases(state string, names ...string) (err error) {
	for _, name := range names {
		for _, suffix := range []string{"-wal", "-shm", ""} {
			err = errors.Join(err, appstate.Remove(filepath.Join(state, name+suffix)))
		}
	}
	return err
}

// Forget deletes the state and the marker of a folder that is not open. It keeps the
// files, the stream, and a marker that another data folder uses. It returns [ErrNotSynced] if there is no state.
func Forget(data, dir string) error {
	state := StateDir(data, dir)
	lock, err := lockState(state, lockFile)
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s: %w", dir, ErrNotSynced)
	}
	if err != nil {
		return err
	}

	// After the rules, each step runs even if an earlier one failed.
	var markerErr error
	if m, invalid := readState(state); invalid == nil && m.check(state, dir) == nil {
		if err := returnKeptRules(state, dir); err != nil {
			return errors.Join(fmt.Errorf("keep the rules of a missing ignore file: %w", err), lock.Unlock())
		}
		sweepAll(data, dir)
		markerErr = os.Remove(filepath.Join(dir, markerName))
	}

	copyErr := appstate.Remove(filepath.Join(state, markerCopy))

	// Windows cannot delete a file that is open or locked.
	Serve(data, dir).dropRecent()
	unlockErr := lock.Unlock()
	stateErr := os.RemoveAll(state)
	return errors.Join(markerErr, copyErr, unlockErr, stateErr)
}

// sweepAll leaves no displaced file in a folder that no sync will sweep again. After a failure, the files stay.
func sweepAll(data, dir string) {
	_ = withTree(data, dir, func(_ *index, t *tree) error {
		t.sweep("", func(displacedFile) bool { return true }, func(string, error) {})
		return t.syncDirs()
	})
}
