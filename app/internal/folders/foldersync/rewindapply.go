package foldersync

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"hearth/internal/base/wake"
	"hearth/relay/admin/computer"
	"hearth/relay/client"
)

const (
	// A rewind checks this often whether a running sync has applied it, and gives up after
	// applyPatience without progress.
	applyInterval = 200 * time.Millisecond
	applyPatience = time.Minute
)

// Rewind restores an earlier state. It logs the earlier versions as new ones, and every computer
// merges them like any change. It uploads only content that the log no longer lists. It then waits
// for the running sync to apply them, or syncs once. progress receives bytes, and then paths.
//
// If a move has ended the folder's stream, Rewind writes the files on this computer only, and
// deletes none.
func Rewind(ctx context.Context, o Options, w computer.Rewind, progress func(done, total int64)) (plan computer.RewindPlan, err error) {
	r, err := openRewind(ctx, o, w)
	if err != nil {
		return plan, err
	}
	defer r.Close()

	steps, err := r.steps()
	if err != nil {
		return plan, err
	}
	if r.movedTo != "" {
		return r.plan(steps), r.write(ctx, steps, progress)
	}

	complete, err := r.uploadRetired(ctx, steps, progress)
	if err == nil && !complete {
		steps, err = r.steps()
	}
	if err != nil {
		return plan, err
	}

	plan = r.plan(steps)
	if err := r.logSteps(ctx, steps); err != nil {
		return plan, err
	}
	if err := r.applyLocally(ctx, steps, progress); err != nil {
		return plan, fmt.Errorf("the restore is on the relay, but not yet complete on this computer: %w", err)
	}

	for _, s := range steps {
		if f, err := r.log.index.file(s.Path); err != nil || s.editsFile() && !f.head.Vector.includes(s.Vector) {
			return plan, errors.Join(fmt.Errorf("%s has changed during the restore; repeat it", s.Path), err)
		}
	}
	return plan, nil
}

// write puts the files of steps into the folder. One that fails does not stop the others.
func (r *rewind) write(ctx context.Context, steps []*step, progress func(done, total int64)) (failed error) {
	for i, s := range steps {
		_, err := r.restore(ctx, s.record)
		if ctx.Err() != nil || errors.Is(err, client.ErrUnavailable) {
			return cmp.Or(ctx.Err(), err)
		}

		failed = cmp.Or(failed, err)
		progress(int64(i+1), int64(len(steps)))
	}
	return failed
}

// uploadRetired uploads the content of steps that is only in the retired content. It expires the files
// that turn out to be damaged there, and reports whether there were none.
func (r *rewind) uploadRetired(ctx context.Context, steps []*step, progress func(done, total int64)) (complete bool, err error) {
	bySource := make(map[*replica][]record)
	for _, s := range steps {
		if source := r.sources[s.contentID()]; source != nil {
			bySource[source] = append(bySource[source], s.record)
		}
	}

	complete = true
	for source, versions := range bySource {
		if err := r.log.uploadFrom(ctx, source, versions, progress); err != nil {
			return false, err
		}

		for _, v := range versions {
			exists, err := r.log.canRead(ctx, v)
			if err != nil {
				return false, err
			}
			if !exists {
				r.expire(v.Path)
				complete = false
			}
		}
	}
	return complete, nil
}

// logSteps appends the steps. They come from a device of their own, so that they cannot be taken for
// descendants of this computer's unsent versions.
func (r *rewind) logSteps(ctx context.Context, steps []*step) error {
	device := rand.Uint64() //nolint:gosec // unique, not secret
	run := newRun()
	now := time.Now().Unix()

	entries := newEntryWriter(r.log.index.format())
	for _, s := range steps {
		s.Vector = successor(r.timeline.heads[s.Path].Vector, nil, device)
		s.Previous = 0
		s.Synced = now
		s.Computer = r.computerName
		s.Run = run
		s.Restored = true
		s.Outgrown = false
		entries.addRecord(s.record)
	}

	if err := r.log.send(ctx, entries); err != nil {
		return err
	}
	return r.log.update(ctx)
}

// applyLocally brings the logged steps into this computer's folder.
func (r *rewind) applyLocally(ctx context.Context, steps []*step, progress func(done, total int64)) error {
	o := r.options
	o.OnStatus = func(s Status) {
		if r.options.OnStatus != nil {
			r.options.OnStatus(s)
		}
		if s.Total > 0 {
			progress(int64(s.Done), int64(s.Total))
		}
	}

	f, err := Open(ctx, o)
	if errors.Is(err, ErrInUse) {
		return r.await(ctx, steps, applyPatience, progress)
	}
	if err != nil {
		return err
	}

	_, syncErr := f.Sync(ctx) // which may be about other files
	if err := f.Close(); err != nil {
		return err
	}
	if err := r.await(ctx, steps, 0, progress); err != nil {
		return cmp.Or(syncErr, err)
	}
	return nil
}

// await returns when the folder's index has applied the steps that it does not ignore.
func (r *rewind) await(ctx context.Context, steps []*step, patience time.Duration, progress func(done, total int64)) error {
	x, _, err := openHistory(r.options.Data, r.options.Dir)
	if err != nil {
		return err
	}
	defer x.Close()

	t, err := openTree(r.options.Dir, 0, nil)
	if err != nil {
		return err
	}
	defer t.root.Close()

	var ignore ignoreRules
	_, _ = ignore.load(t, StateDir(r.options.Data, r.options.Dir)) // damaged rules exclude everything, and the restore may be about to replace them

	left := slices.DeleteFunc(slices.Clone(steps), func(s *step) bool {
		removesDir := s.Kind == kindNone && s.previous.Kind == kindDir // which stays while it holds a file that is not synced
		return removesDir || ignore.excludes(s.record, s.previous.record)
	})
	for deadline := time.Now().Add(patience); ; {
		cursor, err := x.cursor()
		if err != nil {
			return err
		}

		before := len(left)
		left = slices.DeleteFunc(left, func(s *step) bool {
			f, err := x.file(s.Path)
			return err == nil && f.hasApplied() && cursor.Seq >= r.log.newest
		})
		progress(int64(len(steps)-len(left)), int64(len(steps)))

		switch {
		case len(left) == 0:
			return nil
		case len(left) < before && patience > 0:
			deadline = time.Now().Add(patience)
		case time.Now().After(deadline):
			return fmt.Errorf("%s and %d more are still to be written; the sync continues, or reports why it cannot", left[0].Path, len(left)-1)
		}

		if !wake.Sleep(ctx, applyInterval) {
			return ctx.Err()
		}
	}
}
