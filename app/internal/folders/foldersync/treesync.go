package foldersync

import (
	"cmp"
	"maps"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"slices"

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

// syncPaths flushes what other programs have done to the paths of versions: the files, and all their
// parents. It must precede storing a base for such a path. Otherwise a power cut could leave the file
// empty, stale or missing, and the next scan would send that as a change.
//
// It ignores failures. A read-only file or disk must still sync, and a file on a failing disk
// needs its copy on the relay most.
func (t *tree) syncPaths(versions ...record) {
	if len(versions) == 0 || len(versions) > maxSingleSyncs && syncFileSystem(t.root) {
		return
	}

	disks, moved := t.findWithParents(versions)
	if moved && syncFileSystem(t.root) {
		return
	}

	sync := (*os.File).Sync
	if t.flusher != nil {
		sync = t.flusher.fsync
	}

	// Only Windows needs write access. Elsewhere, that would look like a save to other programs.
	flag := os.O_RDONLY
	if runtime.GOOS == "windows" {
		flag = os.O_WRONLY
	}

	var group errgroup.Group
	group.SetLimit(maxSingleSyncs)
	for _, disk := range disks {
		group.Go(func() error { return t.syncWith(sync, disk, flag) })
	}
	_ = group.Wait()

	if t.flusher != nil {
		_ = t.flusher.flushDrive(t.root.Name())
	}
}

// findWithParents returns the paths on disk of versions and of their parents, as far as they exist.
// moved reports whether a file has left its path since it was read.
func (t *tree) findWithParents(versions []record) (disks []string, moved bool) {
	seen := make(map[string]bool)
	for _, v := range versions {
		for name := v.Path; !seen[name]; name = path.Dir(name) {
			seen[name] = true

			at, _ := t.lookup(name) // the next scan reports a failure
			switch {
			case at.info == nil:
				moved = moved || v.Kind == kindFile
			case t.checkFile(at.info) == nil:
				disks = append(disks, at.disk)
			}
		}
	}
	return disks, moved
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
		if err != nil && !isUnsupported(err) && !isGone(err) { // some shares cannot sync directories
			return err
		}
	}
	return t.flusher.flushDrive(t.root.Name())
}
