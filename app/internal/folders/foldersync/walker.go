package foldersync

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"path"
	"strings"
)

// walker visits the paths of a tree that are not ignored.
type walker struct {
	tree        *tree
	ignore      *ignoreRules
	removeTemps bool
	part        func(disk string)              // receives the partial downloads, if not nil
	visit       func(name string, at location) // a directory is visited before it is read
	skip        func(name string, err error)
	ignored     func(name string, at location) // receives what is left out without a notice
}

// walk visits name and everything below it, until ctx is canceled.
func (w *walker) walk(ctx context.Context, name string, at location) {
	err := w.ignore.check(name, at.info.IsDir())
	if ctx.Err() != nil || w.ignore.scope(path.Dir(name)).err != nil { // a parent has the notice
		return
	}
	if errors.Is(err, errBackup) && path.Base(name) != backupMarker { // the marker has the notice
		return
	}
	if isAny(err, errIgnored, errJournal) {
		w.ignored(name, at)
		return
	}
	if err := cmp.Or(err, checkPath(name), w.tree.checkFile(at.info)); err != nil && name != "." {
		w.skip(name, err)
		return
	}
	w.visit(name, at)
	if at.info.IsDir() {
		if err := w.walkChildren(ctx, name, at.disk); err != nil {
			w.skip(name, err)
		}
	}
}

func (w *walker) walkChildren(ctx context.Context, name, disk string) error {
	names, duplicates, err := w.tree.list(disk)
	if err != nil {
		return err
	}
	if s := w.ignore.enter(name, disk, names); s.err != nil {
		return s.err
	}
	dir, err := w.tree.root.OpenRoot(disk) // saves resolving the parents for each child
	if err != nil {
		return err
	}
	defer dir.Close()
	for child, onDisk := range names {
		if w.part != nil && strings.HasPrefix(child, partPrefix) {
			w.part(path.Join(disk, onDisk))
		} else if w.removeTemps && isLeftover(child) {
			_ = dir.Remove(onDisk) // a leftover only wastes space
		}
		if isReserved(child) {
			continue
		}
		if target := stubTarget(child); names[target] == "" && !w.ignore.match(path.Join(name, target), false) {
			w.skip(path.Join(name, target), errPlaceholder)
		}
		switch info, err := dir.Lstat(onDisk); {
		case err == nil && duplicates[child]:
			if !w.ignore.match(path.Join(name, child), info.IsDir()) {
				w.skip(path.Join(name, child), errDuplicate)
			}
		case err == nil:
			w.walk(ctx, path.Join(name, child), location{disk: path.Join(disk, onDisk), info: info})
		case !errors.Is(err, fs.ErrNotExist):
			w.skip(path.Join(name, child), err)
		}
	}
	return nil
}
