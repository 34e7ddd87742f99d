package foldersync

import (
	"context"
	"errors"
	"path"
	"time"
)

// round pulls, finds the paths that differ, and merges each of them once.
type round struct {
	*pass
	tree     *tree
	renames  *renames
	scanner  *scanner
	former   formerRules
	current  map[hash]bool // see isCurrent
	upcoming []string      // paths that are being merged, until examineUpcoming has seen them

	batch     *batch
	downloads *downloader

	started      time.Time // of the scan; the sync time of all versions
	pulledBefore uint64    // the position that the index had reached before the round
	again        bool      // another round must follow
}

// runRound reports whether another round is needed.
func (p *pass) runRound(ctx context.Context) (again bool, err error) {
	p.progress.restart()
	p.evidence = newEvidence()
	if err := p.uploads.sendQueue(ctx, p.stream); err != nil {
		return false, err
	}

	before, err := p.index.cursor()
	if err != nil {
		return false, err
	}
	if err := p.pull(ctx); err != nil {
		return false, err
	}
	if err := p.noteJoined(); err != nil {
		return false, err
	}
	p.status.Format = int(p.index.format())

	p.crashPoint()
	// The folder is open only during a round, so that it can be unmounted.
	t, err := openTree(p.options.Dir, p.index.sizeLimit(), p.index.chunking)
	if err != nil {
		return false, err
	}
	defer t.root.Close()

	p.queue.work = make(map[string]task)
	p.queue.failed = nil
	p.uploads.begin(p.replica)
	r := &round{
		pass: p, tree: t, renames: newRenames(p.index, t, p.queue),
		current: make(map[hash]bool), started: time.Now(), pulledBefore: before.Seq,
	}
	r.downloads = &downloader{
		log: p.replica, tree: t, queue: p.queue, temps: &p.temps, progress: &p.progress, crashPoint: p.crashPoint, lostBefore: p.losses(),
	}
	r.batch = &batch{
		log: p.replica, tree: t, queue: p.queue, uploads: p.uploads, downloads: r.downloads, dates: newDirDates(),
		status: &p.status, checkMarker: p.checkMarker, crashPoint: p.crashPoint,
	}
	r.former = formerRules{index: p.index, tree: t, ignore: &p.ignore, queue: p.queue}
	r.scanner = &scanner{
		log: p.replica, tree: t, ignore: &p.ignore, disk: &p.disk, queue: p.queue, temps: &p.temps,
		renames: r.renames, progress: &p.progress, watch: p.watch,
	}
	if err := r.run(ctx); err != nil {
		r.batch.abort()
		return false, err
	}
	return r.again || p.uploads.pushed || len(p.queue.dirty) > 0, nil
}

func (r *round) run(ctx context.Context) error {
	if err := r.checkMarker(); err != nil {
		return err
	}

	if err := r.repair(ctx); err != nil {
		return err
	}

	r.disk.probe(r.tree)
	if err := r.disk.rehash(r.queue, r.index, r.state); err != nil {
		return err
	}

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
	if err := r.dateDirectories(ctx); err != nil {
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
	r.upcoming = names
	for _, name := range names {
		r.progress.advance(0)
		if err := ctx.Err(); err != nil {
			return err
		}

		staged := len(r.downloads.staged)
		failed := len(r.queue.failed)
		before := r.status.DoneBytes
		if err := r.queue.tolerate(r.mergeTask(ctx, name, s)); err != nil {
			return err
		}

		switch size := r.queue.work[name].size; {
		case len(r.queue.failed) > failed: // it counts when it is retried
			r.progress.advance(before - r.status.DoneBytes)
			r.progress.expect(-1, -size)
		case len(r.downloads.staged) > staged: // the downloader counts the file and its bytes
		default:
			r.progress.complete(1)
			r.progress.advance(max(before+size-r.status.DoneBytes, 0))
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
		err = r.merge(ctx, name)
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
	f, err := r.index.file(ignoreName)
	if err != nil {
		return err
	}

	if !f.hasApplied() {
		if err := r.former.keep(f); err != nil {
			return err
		}
		if err := r.queue.tolerate(r.merge(ctx, ignoreName)); err != nil {
			return err
		}
		if err := r.batch.commit(ctx); err != nil {
			return err
		}
	}

	changed, err := r.ignore.load(r.tree)
	if changed {
		r.queue.dirty = everything()
	}
	return err
}
