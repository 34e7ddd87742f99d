package foldersync

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"maps"
	"path"
	"strings"
)

// walker visits the paths of a tree that are not ignored.
type walker struct {
	tree        *tree
	ignore      *ignoreRules
	removeTemps bool
	parts       map[string]bool                // receives the partial downloads, if not nil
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
		if w.parts != nil && strings.HasPrefix(child, partPrefix) {
			w.parts[path.Join(disk, onDisk)] = true
		} else if w.removeTemps && strings.HasPrefix(child, tempPrefix) {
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

// scan adds the paths within dir that may have changed to the round's work. It decides
// nothing: merge reads each path again.
func (r *round) scan(ctx context.Context, dir string) error {
	if isIgnoreLike(dir) {
		dir = path.Dir(dir) // its rules may have changed
	}

	if database, ok := databaseOf(dir); ok { // it may have been closed
		if err := r.scan(ctx, database); err != nil {
			return err
		}
	}

	maps.DeleteFunc(r.queue.problems, func(name string, _ error) bool { return within(name, dir) })
	known, err := r.index.stamps(dir)
	if err != nil {
		return err
	}

	ignoredDirs := make(map[string]string) // the paths on disk
	w := walker{
		tree: r.tree, ignore: &r.ignore, removeTemps: !r.temps.cleaned, parts: r.temps.parts,
		visit: func(name string, at location) {
			if at.info.IsDir() {
				r.watch(at.disk)
			}
			if name != "." && known[name] != stampOf(at.info) {
				r.queue.work[name] = task{}
				if at.isFile() {
					r.queue.work[name] = task{size: at.info.Size()}
				}
			}
			delete(known, name)
		},
		skip: func(name string, err error) { _ = r.queue.tolerate(failFile(name, err)) }, // file errors are always tolerated
		ignored: func(name string, at location) {
			parent := path.Dir(name)
			database, isJournal := databaseOf(name)
			switch {
			case r.ignore.scope(parent).leavesOffContents(parent):
				ignoredDirs[parent] = path.Dir(at.disk)
			case at.info.IsDir():
				ignoredDirs[name] = at.disk
			case isJournal:
				r.reportInUse(database)
			}
		},
	}
	at, err := r.tree.lookup(dir)
	if err != nil {
		return r.queue.tolerate(err)
	}
	if at.info != nil {
		w.walk(ctx, dir, at)
	}
	if at.isFile() {
		r.reportInUse(dir)
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	r.temps.cleaned = r.temps.cleaned || dir == "."

	if err := r.addMissing(ctx, known); err != nil {
		return err
	}

	for name, disk := range ignoredDirs {
		if err := r.reportUnsent(ctx, name, disk); err != nil {
			return err
		}
	}
	return nil
}

// addMissing adds the synced paths that a scan has not visited to the work, unless they are
// excluded or stubs. If such a path vanishes, now or later, it is not deleted but forgotten,
// so that it is downloaded again.
func (r *round) addMissing(ctx context.Context, known map[string]stamp) error {
	var hidden []fileState
	var dropped []string
	for name, stamp := range known {
		excluded := r.ignore.check(name, stamp.isDir())
		if errors.Is(excluded, errBare) {
			continue // once it is deleted, no rule would stop the download
		}
		if errors.Is(excluded, errJournal) {
			if err := r.forgetJournal(name); err != nil {
				return err
			}
			continue
		}

		switch at, err := r.tree.lookup(name); {
		case excluded == nil && stamp != stampHidden && !errors.Is(err, errPlaceholder):
			r.queue.work[name] = task{deletion: true, late: true}
			if stamp.isDir() && !r.disk.modes {
				f, _ := r.index.file(name) // its merge reports a failure
				r.losesPrivateDir = r.losesPrivateDir || f.base.Privacy == private
			}
		case err == nil && at.info == nil:
			dropped = append(dropped, name)
		case stamp != stampHidden:
			f, err := r.hide(ctx, name, at)
			if err != nil {
				return err
			}
			hidden = append(hidden, f)
		}
	}
	return errors.Join(r.index.saveBases(hidden), r.index.dropBases(dropped))
}

// maxWarnings keeps the warnings about paths short enough to read. Each cause has one.
const maxWarnings = 10

// Size describes the files of a folder that would be synced.
type Size struct {
	Files   int
	Bytes   int64 // before deduplication and compression
	Skipped int   // oversized files, links, mount points and unreadable directories

	// Warnings are sentences to show before a first sync. They contain untrusted text.
	Warnings []string
}

// Estimate measures a folder without changing it. A maxFileSize of 0 means the default.
func Estimate(ctx context.Context, dir string, maxFileSize int64) (size Size, err error) {
	t, err := openTree(dir, cmp.Or(maxFileSize, MaxFileSizeLimit), nil)
	if err != nil {
		return size, err
	}
	defer t.root.Close()

	if cloudFolder.MatchString(Resolve(dir)) {
		size.Warnings = append(size.Warnings, "The folder seems to belong to a cloud service. Files that are only in the cloud are not synced, and two sync programs on one folder cause conflicts.")
	}

	warned := make(map[string]bool)
	warn := func(name string, err error) {
		if !warned[err.Error()] && len(warned) < maxWarnings {
			warned[err.Error()] = true
			size.Warnings = append(size.Warnings, name+": "+err.Error()+".")
		}
	}

	w := walker{
		tree: t, ignore: new(ignoreRules), ignored: func(string, location) {},
		visit: func(_ string, at location) {
			if !at.info.IsDir() {
				size.Files++
				size.Bytes += at.info.Size()
			}
		},
		skip: func(name string, err error) {
			if isAny(err, errDoubtful, errRepository, errLibrary, errPlaceholder) {
				warn(name, err)
			} else {
				size.Skipped++
			}
		},
	}
	if _, err := w.ignore.load(t); err != nil {
		return size, err
	}

	if w.ignore.scope(".").repository {
		size.Warnings = append(size.Warnings, "The folder is a git repository's own data. Using it on two computers at once corrupts it.")
	}

	if isLibrary(Resolve(dir)) {
		size.Warnings = append(size.Warnings, "The folder is a media library. Using it on two computers corrupts it.")
	}

	w.ignore.syntaxErrors(warn)
	err = w.walkChildren(ctx, ".", ".")
	return size, cmp.Or(err, ctx.Err())
}
