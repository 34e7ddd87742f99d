package restore

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"time"

	"github.com/gofrs/flock"

	"hearth/app/internal/folders/foldersync"
	"hearth/internal/base/durable"
)

const (
	tempPrefix = "hearth-read-"
	tempLock   = "lock"

	// minStaleAge spares a directory that another process has created but not locked yet.
	minStaleAge = time.Minute
)

// tempDir is a private directory for the temporary data of a [Backup].
type tempDir struct {
	path string
	lock *flock.Flock
}

// tempRoot returns the folder for temporary data. It prefers /var/tmp, because /tmp is often in memory.
func tempRoot() string {
	if runtime.GOOS == "windows" {
		return os.TempDir()
	}
	return cmp.Or(os.Getenv("TMPDIR"), "/var/tmp")
}

// newTempDir creates the directory, and removes those that killed processes have left.
func newTempDir() (*tempDir, error) {
	parent := tempRoot()
	path, err := os.MkdirTemp(parent, tempPrefix)
	if err != nil && parent != os.TempDir() {
		path, err = os.MkdirTemp("", tempPrefix)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot create a temporary folder; %s: %w", tempAdvice(), err)
	}

	d := &tempDir{path: path, lock: flock.New(filepath.Join(path, tempLock))}
	if err := d.lock.Lock(); err != nil {
		return nil, errors.Join(err, os.RemoveAll(path))
	}

	removeStale(filepath.Dir(path))
	return d, nil
}

func tempAdvice() string {
	if runtime.GOOS == "windows" {
		return "set TMP to choose another place"
	}
	return "set TMPDIR to choose another place"
}

// removeStale ignores failures, such as those for other users' directories.
func removeStale(parent string) {
	entries, _ := os.ReadDir(parent)
	for _, e := range entries {
		if !e.IsDir() || !strings.HasPrefix(e.Name(), tempPrefix) {
			continue
		}

		path := filepath.Join(parent, e.Name())
		info, err := os.Lstat(filepath.Join(path, tempLock))
		if err != nil || !info.Mode().IsRegular() || time.Since(info.ModTime()) < minStaleAge {
			continue
		}

		stale := tempDir{path: path, lock: flock.New(filepath.Join(path, tempLock), flock.SetFlag(os.O_RDONLY|syscall.O_NONBLOCK))}
		if locked, _ := stale.lock.TryLock(); locked {
			_ = stale.remove()
		}
	}
}

func (d *tempDir) remove() error {
	unlockErr := d.lock.Unlock() // Windows cannot delete a locked file
	return errors.Join(unlockErr, os.RemoveAll(d.path))
}

// explain names the directory if err may mean that its disk is full.
func (d *tempDir) explain(err error) error {
	if err == nil {
		return nil
	}

	if durable.DiskFull(err) || foldersync.IsDatabaseFull(err) {
		return fmt.Errorf("%s has no room for the backup's logs; %s: %w", filepath.Dir(d.path), tempAdvice(), err)
	}
	return err
}
