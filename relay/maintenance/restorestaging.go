package maintenance

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/rogpeppe/go-internal/robustio"

	"hearth/internal/base/durable"
	"hearth/internal/data/appstate"
	"hearth/relay/datafolder"
)

// A restore uses three subfolders of the data folder, each named with a prefix and a
// timestamp. It builds the new data in the staged folder, commits by renaming that to the
// ready folder, and moves the old data to the aside folder.
const (
	stagedPrefix = "restore-new-"
	readyPrefix  = "restore-ready-"
	asidePrefix  = "before-restore-"
)

// stampLayout formats the time in the names of those folders.
const stampLayout = "20060102T150405Z"

// AsideTime returns when the data in a before-restore folder was replaced. It reports false for
// any other path, and for a folder without a database.
func AsideTime(path string) (time.Time, bool) {
	name, isAside := strings.CutPrefix(filepath.Base(path), asidePrefix)
	stamp, _, _ := strings.Cut(name, "-")
	replaced, err := time.Parse(stampLayout, stamp)
	if !isAside || err != nil {
		return time.Time{}, false
	}

	_, err = os.Stat(filepath.Join(path, datafolder.DatabaseFile))
	return replaced, err == nil
}

// Asides returns the before-restore folders in dir.
func Asides(dir string) ([]string, error) { return dirsWithPrefix(dir, asidePrefix) }

// fileSuffixes names a file and those that SQLite may keep beside it. After a crash, the
// latest commits are in the WAL.
var fileSuffixes = []string{"", "-wal", "-shm"}

// uniqueName returns an unused restore name, so that data set aside by an earlier restore
// is not overwritten.
func uniqueName(dir string, now time.Time) string {
	stamp := now.UTC().Format(stampLayout)
	name := stamp
	for n := 2; ; n++ {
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
		for _, name := range datafolder.Files {
			removeErr := removeLinked(filepath.Join(path, name))
			err = cmp.Or(err, removeErr)
		}
		removeErr := os.RemoveAll(path)
		err = cmp.Or(err, removeErr)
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
		asideDir = strings.TrimSuffix(asideDir, losslessSuffix)

		// The digests hold content of the old streams. The sync below makes their removal durable.
		if err := appstate.Remove(filepath.Join(dir, datafolder.DigestsFile)); err != nil {
			return "", err
		}

		readyErr := durable.SyncFolder(ready)
		syncErr := durable.SyncFolder(dir)
		if err := errors.Join(readyErr, syncErr); err != nil {
			return "", err
		}

		for _, name := range datafolder.Files {
			entry := filepath.Join(ready, name)
			path := filepath.Join(dir, name)
			old := filepath.Join(asideDir, name)
			var err error
			if target, ok := linkedTarget(entry); ok {
				err = swapLinked(path, target, old)
			} else {
				err = SwapFile(entry, path, old)
			}
			if err != nil {
				return "", err
			}
		}

		if err := moveSavedFiles(ready, asideDir); err != nil {
			return "", err
		}
		if err := clearFetches(dir, ready); err != nil {
			return "", err
		}
		if err := finishErasure(dir, ready, asideDir); err != nil {
			return "", err
		}

		removeErr := os.RemoveAll(ready)
		syncErr = durable.SyncFolder(dir)
		if err := errors.Join(removeErr, syncErr); err != nil {
			return "", err
		}

		if _, err := os.Stat(asideDir); err == nil {
			aside = asideDir
		}
	}
	return aside, err
}

// clearFetches forgets what the devices have fetched, because a restored stream can continue
// differently. An erasure leaves the other streams as they are, and a repair without loss all of them.
func clearFetches(dir, ready string) error {
	if strings.HasSuffix(ready, eraseSuffix) || strings.HasSuffix(ready, losslessSuffix) {
		return nil
	}
	return appstate.Remove(filepath.Join(dir, datafolder.FetchesFile))
}

// SwapFile moves path to old, and replacement to path. While replacement exists, the file
// at path is the old one.
func SwapFile(replacement, path, old string) error {
	if _, err := os.Lstat(replacement); errors.Is(err, fs.ErrNotExist) {
		return nil
	}

	dir := filepath.Dir(path)
	aside := filepath.Dir(old)
	for _, suffix := range fileSuffixes {
		from := path + suffix
		if _, err := os.Lstat(from); errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err := durable.MakeFolder(aside); err != nil {
			return err
		}
		if err := robustio.Rename(from, old+suffix); err != nil {
			return err
		}
	}

	if _, err := os.Lstat(aside); err == nil {
		if err := durable.SyncFolder(aside); err != nil {
			return err
		}
	}

	// After a power cut, the new database must not find the old one's WAL beside it.
	if err := durable.SyncFolder(dir); err != nil {
		return err
	}
	if err := robustio.Rename(replacement, path); err != nil {
		return err
	}

	return durable.SyncFolder(dir)
}
