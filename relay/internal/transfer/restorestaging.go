package transfer

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"hearth/relay/durable"
	"hearth/relay/internal/datadir"
)

// A restore uses three subfolders of the data folder, each named with a prefix and a
// timestamp. It builds the new data in the staged folder, commits by renaming that to the
// ready folder, and moves the old data to the aside folder.
const (
	stagedPrefix = "restore-new-"
	readyPrefix  = "restore-ready-"
	asidePrefix  = "before-restore-"
)

// uniqueName returns an unused restore name, so that data set aside by an earlier restore
// is not overwritten.
func uniqueName(dir string, now time.Time) string {
	stamp := now.UTC().Format("20060102T150405Z")
	for name, n := stamp, 2; ; n++ {
		if _, err := os.Lstat(filepath.Join(dir, asidePrefix+name)); err != nil {
			return name
		}
		name = fmt.Sprintf("%s-%d", stamp, n)
	}
}

func (r *RestoreJob) stagingDir() string { return filepath.Join(r.dir, stagedPrefix+r.name) }

// dirsWithPrefix returns the subfolders of dir whose names start with prefix.
func dirsWithPrefix(dir, prefix string) (paths []string, err error) {
	list, err := os.ReadDir(dir)
	for _, e := range list {
		if strings.HasPrefix(e.Name(), prefix) && e.IsDir() {
			paths = append(paths, filepath.Join(dir, e.Name()))
		}
	}
	return paths, err
}

// RestoreInterrupted reports whether dir has a committed restore that FinishRestore must
// complete.
func RestoreInterrupted(dir string) bool {
	ready, err := dirsWithPrefix(dir, readyPrefix)
	return err == nil && len(ready) > 0
}

// removeStaged removes the data of restores that never committed.
func removeStaged(dir string) error {
	left, err := dirsWithPrefix(dir, stagedPrefix)
	for _, path := range left {
		err = cmp.Or(err, os.RemoveAll(path))
	}
	return err
}

// FinishRestore moves the files of a committed restore into place and returns the folder
// that holds the old files, if any. It can be interrupted at any point and called again.
// The caller holds the lock on dir.
func FinishRestore(dir string) (aside string, err error) {
	if err := removeStaged(dir); err != nil {
		return "", err
	}
	list, err := dirsWithPrefix(dir, readyPrefix)
	for _, ready := range list {
		asideDir := filepath.Join(dir, asidePrefix+strings.TrimPrefix(filepath.Base(ready), readyPrefix))
		if err := errors.Join(durable.SyncFolder(ready), durable.SyncFolder(dir)); err != nil {
			return "", err
		}
		// Move the database last: once it is in place, so is everything else.
		for _, name := range []string{datadir.IdentityFile, datadir.SettingsFile, datadir.DatabaseFile} {
			if err := swapFile(ready, dir, asideDir, name); err != nil {
				return "", err
			}
		}
		if err := errors.Join(os.RemoveAll(ready), durable.SyncFolder(dir)); err != nil {
			return "", err
		}
		if _, err := os.Stat(asideDir); err == nil {
			aside = asideDir
		}
	}
	return aside, err
}

// swapFile moves a file from dir to aside and its replacement from ready to dir. While
// the file exists in ready, the one in dir is the old one.
func swapFile(ready, dir, aside, name string) error {
	replacement := filepath.Join(ready, name)
	if _, err := os.Lstat(replacement); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	old := []string{name}
	if name == datadir.DatabaseFile {
		// After a crash, the latest commits are in the WAL.
		old = append(old, name+"-wal", name+"-shm")
	}
	for _, name := range old {
		from := filepath.Join(dir, name)
		if _, err := os.Lstat(from); errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err := durable.MakeFolder(aside); err != nil {
			return err
		}
		if err := os.Rename(from, filepath.Join(aside, name)); err != nil {
			return err
		}
	}
	if _, err := os.Lstat(aside); err == nil {
		if err := durable.SyncFolder(aside); err != nil {
			return err
		}
	}
	if err := errors.Join(durable.SyncFolder(dir), os.Rename(replacement, filepath.Join(dir, name))); err != nil {
		return err
	}
	return durable.SyncFolder(dir)
}
