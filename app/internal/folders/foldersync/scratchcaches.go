package foldersync

import (
	"errors"
	"fmt"
	"io/fs"
	"path"

	"hearth/internal/base/cause"
)

var (
	errCaches   = errors.New("the directory stays here until you delete its thumbnails and caches")
	errNotCache = errors.New("not a cache")
)

// removeCaches empties a directory that holds nothing but excluded caches and thumbnails, and
// reports whether it has deleted any. It leaves any other directory alone. An error wraps errCaches.
func removeCaches(t *tree, rules *ignoreRules, dir local) (emptied bool, err error) {
	names, duplicates, _ := t.list(dir.disk) // removing the directory reports a failure
	if len(duplicates) > 0 {
		return false, nil
	}

	for name, onDisk := range names {
		disk := path.Join(dir.disk, onDisk)
		info, _ := t.root.Lstat(disk)
		if info == nil || !isCache(t, rules, path.Join(dir.Path, name), location{disk: disk, info: info}) {
			return false, nil
		}
	}

	for name, onDisk := range names {
		if err := t.root.RemoveAll(path.Join(dir.disk, onDisk)); err != nil {
			return false, failFile(dir.Path, fmt.Errorf("%w: %s", errCaches, cause.Text(failFile(name, err))))
		}
	}
	return len(names) > 0, nil
}

// isCache reports whether an existing path may be deleted with its directory.
func isCache(t *tree, rules *ignoreRules, name string, at location) bool {
	if !at.info.IsDir() {
		return at.isFile() && caches.MatchPath(path.Base(name), false) && rules.match(name, false)
	}
	if !errors.Is(rules.checkWithinNAS(name, true), errThumbnails) {
		return false
	}

	// No deletion may reach a bin or another disk. It cannot enter an unreadable directory either.
	err := fs.WalkDir(t.root.FS(), at.disk, func(disk string, entry fs.DirEntry, _ error) error {
		if entry == nil || !entry.IsDir() {
			return nil
		}

		info, _ := entry.Info()
		isMount := info != nil && t.checkFile(info) != nil
		if isMount || errors.Is(classifyNAS(disk, true), errBin) {
			return errNotCache
		}
		return nil
	})
	return err == nil
}
