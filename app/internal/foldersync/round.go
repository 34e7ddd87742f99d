package foldersync

import (
	"context"
	"errors"
	"path"
)

// round finds the paths that differ, and merges each of them once.
type round struct {
	queue    *queue
	scanner  *scanner
	merger   *merger
	renames  *renames
	batch    *batch
	former   formerRules
	progress *progress

	loadRules func() (changed bool, err error)
}

func (r *round) run(ctx context.Context) error {
	if err := r.updateIgnoreRules(ctx); err != nil {
		return err
	}

	full := r.queue.dirty["."]
	early, late, err := r.scanner.findWork(ctx)
	if err != nil {
		return err
	}
	if err := r.former.drop(full); err != nil {
		return err
	}

	if err := r.mergeAll(ctx, early, stuck{}); err != nil {
		return err
	}

	if len(late) > 0 {
		if err := r.mergeLate(ctx, late); err != nil {
			return err
		}
	}

	if err := r.batch.transfer(ctx); err != nil {
		return err
	}
	if err := r.merger.dateDirectories(ctx); err != nil {
		return err
	}
	return r.batch.commit(ctx)
}

// mergeLate merges deletions once it is known which new paths have failed. They share a batch
// with the last new paths, so that a receiver sees both parts of a rename.
func (r *round) mergeLate(ctx context.Context, names []string) error {
	if err := r.batch.transfer(ctx); err != nil {
		return err
	}

	s, err := r.renames.findStuck()
	if err != nil {
		return err
	}
	return r.mergeAll(ctx, names, s)
}

func (r *round) mergeAll(ctx context.Context, names []string, s stuck) error {
	r.merger.upcoming = names
	for _, name := range names {
		r.progress.advance(0)
		if err := ctx.Err(); err != nil {
			return err
		}

		staged := len(r.batch.downloads.staged)
		failed := len(r.queue.failed)
		before := r.progress.status.DoneBytes
		if err := r.queue.tolerate(r.mergeTask(ctx, name, s)); err != nil {
			return err
		}

		switch size := r.queue.work[name].size; {
		case len(r.queue.failed) > failed: // it counts when it is retried
			r.progress.advance(before - r.progress.status.DoneBytes)
			r.progress.expect(-1, -size)
		case len(r.batch.downloads.staged) > staged: // the downloader counts the file and its bytes
		default:
			r.progress.complete(1)
			r.progress.advance(max(before+size-r.progress.status.DoneBytes, 0))
		}

		if err := r.batch.commitIfFull(ctx); err != nil {
			return err
		}
	}
	return nil
}

// mergeTask merges a path, unless it is a deletion that has to wait.
func (r *round) mergeTask(ctx context.Context, name string, s stuck) (err error) {
	deletion := r.queue.work[name].deletion
	if deletion && errors.Is(r.queue.problems[name], errOccupied) {
		return nil
	}

	if deletion {
		err = r.renames.checkRenamed(name, s)
	}
	if err == nil {
		err = r.merger.merge(ctx, name)
	}
	if err != nil {
		r.queue.failed = append(r.queue.failed, name)
	}

	// A directory that holds only such files must not return on the other computers.
	if deletion && isAny(err, errRenaming, errPurged, errDeleted, errLastCopy) {
		for dir := path.Dir(name); r.queue.work[dir].deletion; dir = path.Dir(dir) {
			r.queue.problems[dir] = errOccupied
		}
	}
	return err
}

// updateIgnoreRules receives and loads the ignore file before any other file is uploaded.
func (r *round) updateIgnoreRules(ctx context.Context) error {
	f, err := r.scanner.log.index.file(ignoreName)
	if err != nil {
		return err
	}

	if !f.hasApplied() {
		if err := r.former.keep(f); err != nil {
			return err
		}
		if err := r.queue.tolerate(r.merger.merge(ctx, ignoreName)); err != nil {
			return err
		}
		if err := r.batch.commit(ctx); err != nil {
			return err
		}
	}

	changed, err := r.loadRules()
	if changed {
		r.queue.dirty = everything()
	}
	return err
}
