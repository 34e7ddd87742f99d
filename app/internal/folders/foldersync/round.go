package foldersync

import (
	"cmp"
	"context"
	"errors"
	"path"
)

// roundReads is the bytes of local files after which a round leaves files to the next one.
const roundReads = 256 << 20

// round finds the paths that differ, and merges each of them at most once. It ends after about a
// second, or some seconds on a long connection, so that new changes can pass the rest.
type round struct {
	queue     *queue
	scanner   *scanner
	scheduler *scheduler
	merger    *merger
	renames   *renames
	removals  *removals
	batch     *batch
	former    formerRules
	progress  *progress

	loadRules func(context.Context) (changed bool, err error)
	endJoin   func(context.Context) error

	awaitedRenames map[string]string // new names for which deletions wait, by the old names
	skipped        skippedCache
	committing     []string // the merged files, which are done after the commit
	leavesParked   bool     // the round does not examine the deletions that wait in removals
}

func (r *round) run(ctx context.Context) error {
	t := r.scanner.tree
	if err := t.loadMounts(t.state); err != nil {
		return err
	}

	if err := r.updateIgnoreRules(ctx); err != nil {
		return err
	}

	if err := r.endJoin(ctx); err != nil {
		return err
	}

	early, late, err := r.plan(ctx)
	if err != nil {
		return err
	}

	if err := r.mergeAll(ctx, early, stuck{}); err != nil {
		return err
	}

	if err := r.mergeLate(ctx, late); err != nil {
		return err
	}

	if err := r.batch.transfer(ctx); err != nil {
		return err
	}
	if err := r.merger.dateDirectories(ctx); err != nil {
		return err
	}
	if err := r.batch.commit(ctx); err != nil {
		return err
	}

	for _, name := range r.committing {
		if hasFailed := r.queue.problems[name] != nil || r.queue.dirty[name]; !hasFailed {
			r.progress.complete(r.queue.work[name].size)
		}
	}
	r.queue.clearWork()
	r.queue.park(r.removals.waiting)
	r.progress.expect(r.queue.remaining())
	return r.batch.downloads.outage
}

// plan returns the paths to merge, as [scheduler.plan] does.
func (r *round) plan(ctx context.Context) (early, late []string, err error) {
	if err := r.scanner.widenForRenames(); err != nil {
		return nil, nil, err
	}

	dirty := r.queue.takeDirty()
	if err := r.scheduler.cancelStale(dirty); err != nil {
		return nil, nil, err
	}

	wanted, err := r.scanner.findWork(ctx, dirty)
	if err != nil {
		return nil, nil, err
	}

	r.leavesParked = r.canLeaveParked(dirty)
	if r.leavesParked {
		r.queue.park(r.removals.waiting)
	} else {
		r.queue.unpark(r.removals.waiting, dirty)
	}

	if err := r.former.admit(r.scanner.withheld, dirty["."]); err != nil {
		return nil, nil, err
	}
	if err := r.former.drop(dirty["."]); err != nil {
		return nil, nil, err
	}

	early, late, err = r.scheduler.plan(dirty, wanted)
	r.queue.resetMerged()

	// Both parts of a rename belong in one batch, and a commit leaves a long connection idle.
	r.batch.early = len(late) == 0 && !r.batch.log.connection.Up.IsLong()
	r.batch.downloads.keepsComplete = len(late) == 0 // a deletion may need the relay before the commit
	r.progress.expect(r.queue.remaining())
	return early, late, err
}

// canLeaveParked reports whether deletions wait, and nothing in the round can change that.
func (r *round) canLeaveParked(dirty map[string]bool) bool {
	waiting := r.removals.waiting
	if len(r.removals.parked.names) == 0 || !r.queue.seen.Before(r.removals.deadline()) {
		return false
	}

	for name := range waiting {
		if covers(dirty, name) && !r.queue.work[name].deletion { // it is back, or ignored
			return false
		}
	}

	for name, t := range r.queue.work {
		isStillMissing := waiting[name] && t.deletion && !t.incoming
		if !isStillMissing && r.removals.parked.isRelated(name, t, r.scanner.tree) {
			return false
		}
	}
	return true
}

// mergeLate merges deletions once it is known which new paths have failed. They share a batch
// with the last new paths, so that a receiver sees both parts of a rename.
func (r *round) mergeLate(ctx context.Context, names []string) error {
	if len(names) == 0 && r.leavesParked {
		return nil
	}
	if len(names) == 0 {
		clear(r.awaitedRenames)
		r.reviewRemovals(nil, stuck{})
		return nil
	}

	if err := r.batch.transfer(ctx); err != nil {
		return err
	}

	missing, err := r.renames.findMissing(names, r.removals.parked.missing)
	if err != nil {
		return err
	}

	unscanned, err := searchRenames(ctx, r.merger, missing, r.awaitedRenames, r.skipped)
	if err != nil {
		return err
	}

	s, err := r.renames.findStuck(unscanned)
	if err != nil {
		return err
	}

	r.reviewRemovals(missing, s)
	return r.mergeAll(ctx, names, s)
}

// reviewRemovals decides whether the deletions of the removed paths wait.
func (r *round) reviewRemovals(missing []missingPath, s stuck) {
	if r.removals.pause == 0 {
		return
	}

	bases := r.renames.findRemoved(missing, s, r.removals.waiting)
	if r.leavesParked {
		for name := range r.removals.waiting {
			bases = append(bases, record{Path: name})
		}
	} else {
		r.removals.parked = newParkedDeletions()
	}
	r.removals.review(bases, r.queue.seen)

	for _, p := range missing {
		if r.removals.waiting[p.name] {
			r.removals.parked.add(p)
		}
	}
	r.progress.noteWaitingDeletions(len(r.removals.parked.missing))
}

func (r *round) mergeAll(ctx context.Context, names []string, s stuck) error {
	var left []string
	defer func() { r.queue.pushBacklog(left...) }() // also after a failure, or they would wait forever

	r.merger.upcoming = names
	for _, name := range names {
		if r.isFull() && r.scheduler.canWait(name) {
			r.queue.wait(name, r.queue.work[name])
			left = append(left, name)
			continue
		}

		r.progress.advance(0)
		if err := ctx.Err(); err != nil {
			return err
		}

		r.queue.countMerged()
		if err := r.settle(name, r.mergeTask(ctx, name, s)); err != nil {
			return err
		}
		if err := r.batch.commitIfFull(ctx); err != nil {
			return err
		}
	}
	return nil
}

// isFull reports whether the round has done enough. In format 1, it cannot measure the connection.
func (r *round) isFull() bool {
	b := r.batch
	if r.queue.merged >= roundFiles || b.tree.hashed >= roundReads {
		return true
	}

	connection := b.log.connection
	return b.log.index.format() == format2 && (b.uploads.total >= connection.Up.RoundSize() || b.downloads.total >= connection.Down.RoundSize())
}

// settle handles the result of a merge. It returns an error that affects more than the path.
func (r *round) settle(name string, err error) error {
	t := r.queue.work[name]
	switch {
	case errors.Is(err, errTransfer):
		t.size = r.merger.transfers.jobs[name].contentSize
		r.queue.wait(name, t)
	case isAny(err, errWaitMetered, errNoSpace):
		need, _ := errors.AsType[spaceError](err)
		size, _ := errors.AsType[waitMeteredError](err)
		t.blocked = err
		t.size = max(t.size, int64(size))
		t.need = int64(need)
		r.queue.wait(name, t)
	case err != nil:
		return r.queue.fail(name, err)
	case t.size > 0:
		r.committing = append(r.committing, name)
	case !t.dir:
		r.progress.complete(0)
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
	if err == nil && deletion {
		err = r.removals.check(name, r.leavesParked)
	}
	if err == nil {
		r.merger.foundAt = cmp.Or(r.removals.released[name], r.queue.work[name].foundAt)
		err = r.merger.merge(ctx, name)
	}

	// A directory that holds only such files must not return on the other computers.
	if deletion && isAny(err, errRenaming, errRemoving, errPurged, errDeleted, errLastCopy, errWriting, errUnmounted, errCaches) {
		waiting := name
		if e, ok := errors.AsType[*fileError](err); ok {
			waiting = e.path // a mount point waits for all paths within it
		}
		for dir := path.Dir(waiting); r.queue.work[dir].deletion; dir = path.Dir(dir) {
			r.queue.report(dir, errOccupied)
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
		if r.former.joining && f.base.Vector == nil {
			if err := r.former.inherit(ctx, r.scanner.log, f.head); err != nil {
				return err
			}
		}
		if err := r.queue.tolerate(r.merger.merge(ctx, ignoreName)); err != nil {
			return err
		}
		if err := r.batch.commit(ctx); err != nil {
			return err
		}
	}

	changed, err := r.loadRules(ctx)
	if changed {
		r.queue.rescanAll()
	}
	return err
}
