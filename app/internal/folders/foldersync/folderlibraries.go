package foldersync

import (
	"context"
	"errors"
	"path/filepath"
)

// cacheLibraries lists the folder's libraries once, when a running sync first has no backlog, so that
// no deletion waits for that. Only a local disk is known to date a directory with each new entry.
func (f *Folder) cacheLibraries(ctx context.Context, isLocal bool) {
	if !isLocal || !f.disk.changeTimes {
		f.skipped = nil
		return
	}
	if f.skipped != nil || f.isBusy() {
		return
	}

	f.skipped = make(skippedCache)
	t, err := openTree(f.options.Dir, f.db.sizeLimit(), f.db.chunking)
	if err != nil {
		return // the next pass reports it
	}
	defer t.root.Close()

	listAll := skippedSearch{
		fileSystem: t.rootFileSystem,
		wants:      func(fileKey) bool { return false },
		isDone:     func() bool { return ctx.Err() != nil },
	}
	for name, problem := range f.queue.problems {
		if !errors.Is(problem, errLibrary) {
			continue
		}
		if at, _ := t.lookup(name); at.info != nil {
			f.skipped.dir(name).search(filepath.Join(t.root.Name(), at.disk), listAll)
		}
	}
}
