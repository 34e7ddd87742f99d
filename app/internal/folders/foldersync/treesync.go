package foldersync

import (
	"cmp"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"golang.org/x/sync/errgroup"

	"hearth/internal/base/durable"
)

// maxSingleSyncs is the number of concurrent fsync calls. For more files, syncing the whole
// file system is faster, although it also waits for other programs' data.
const maxSingleSyncs = 16

// flusher makes a batch durable in two steps, on a system whose fsync leaves the data in the
// drive's cache. There, [os.File.Sync] flushes the whole drive for each file.
type flusher struct {
	fsync      func(*os.File) error
	flushDrive func(dir string) error
}

// syncStaged dates the temporary files and makes them durable. install reports any failure.
func (t *tree) syncStaged(files ...*stagedFile) {
	files = slices.DeleteFunc(slices.Clone(files), func(s *stagedFile) bool { return s.source != nil || s.err != nil })
	parent := treeParent{root: t.root}
	for _, s := range files {
		dir, name := parent.resolve(s.temp)
		setModified(dir, name, s.version.Modified)
	}
	parent.close()

	if t.flusher == nil || len(files) < 2 {
		if len(files) <= maxSingleSyncs || !syncFileSystem(t.root) {
			t.syncEach(files, (*os.File).Sync)
		}
		return
	}

	t.syncEach(files, t.flusher.fsync)
	err := t.flusher.flushDrive(t.root.Name())
	for _, s := range files {
		s.err = cmp.Or(s.err, err)
	}
}

func (t *tree) syncEach(files []*stagedFile, sync func(*os.File) error) {
	var group errgroup.Group
	group.SetLimit(maxSingleSyncs)
	for _, s := range files {
		group.Go(func() error {
			s.err = t.syncWith(sync, s.temp, os.O_WRONLY)
			return nil
		})
	}
	_ = group.Wait() // each file keeps its own error
}

// syncFile flushes the content of a file to disk.
func (t *tree) syncFile(name string) error { return t.syncWith((*os.File).Sync, name, os.O_WRONLY) }

func (t *tree) syncWith(sync func(*os.File) error, name string, flag int) error {
	file, err := t.root.OpenFile(name, flag, 0)
	if err != nil {
		return err
	}
	if err := sync(file); err != nil {
		_ = file.Close() // the first error is the cause
		return err
	}
	return file.Close()
}

// syncDirs makes all renames, removals and new directories durable.
func (t *tree) syncDirs() error {
	dirs := slices.Collect(maps.Keys(t.changed))
	clear(t.changed)
	if t.flusher != nil && len(dirs) > 1 {
		return t.flushDirs(dirs)
	}
	if len(dirs) > maxSingleSyncs && syncFileSystem(t.root) {
		return nil
	}

	for _, dir := range dirs {
		err := durable.SyncFolder(filepath.Join(t.root.Name(), dir))
		if err != nil && !isGone(err) {
			return err
		}
	}
	return nil
}

func (t *tree) flushDirs(dirs []string) error {
	for _, dir := range dirs {
		err := t.syncWith(t.flusher.fsync, dir, os.O_RDONLY)
		unsupported := isAny(err, errors.ErrUnsupported, syscall.EINVAL) // on some shares
		if err != nil && !unsupported && !isGone(err) {
			return err
		}
	}
	return t.flusher.flushDrive(t.root.Name())
}
