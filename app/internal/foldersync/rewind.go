package foldersync

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"hearth/internal/admin"
)

const (
	// A rewind checks this often whether a running sync has applied it, and gives up after
	// applyPatience without progress.
	applyInterval = 200 * time.Millisecond
	applyPatience = time.Minute
)

// rewind is an earlier state of a part of a folder.
type rewind struct {
	*replica // a snapshot
	options  Options
	timeline *timeline
	computer string            // see [Options.Computer]
	top      string            // the path that is restored
	wanted   map[string]record // by path; kindNone for a path that did not exist
	expired  []string          // files that are not in wanted, because their content is gone
}

// openRewind finds the state that w selects. The caller must call Close.
func openRewind(ctx context.Context, o Options, w admin.Rewind) (*rewind, error) {
	o = o.withDefaults()
	log, err := o.openSnapshot(ctx)
	if err != nil {
		return nil, err
	}

	r := &rewind{replica: log, options: o, computer: o.computer(), top: w.Path, expired: []string{}}
	if err := r.find(ctx, w); err != nil {
		return nil, errors.Join(err, r.Close())
	}
	return r, nil
}

func (r *rewind) find(ctx context.Context, w admin.Rewind) (err error) {
	if r.timeline, err = r.index.timeline(); err != nil {
		return err
	}
	if r.wanted, err = r.timeline.stateAt(w); err != nil {
		return err
	}

	if r.index.format() == format2 {
		if _, err := r.listBlobs(ctx); err != nil {
			return err
		}
	}

	for _, name := range slices.Sorted(maps.Keys(r.wanted)) {
		want := r.wanted[name]
		if want.Kind != kindNone && want.Privacy != private { // it may have become private since
			if want.Privacy, err = r.index.privacy(r.timeline.heads[name].record); err != nil {
				return err
			}
			r.wanted[name] = want
		}

		if first := r.timeline.paths[name][0]; want.Vector == nil && first.hasAncestors() && r.timeline.heads[name].Kind == kindFile {
			r.expire(name) // a restore of the relay has lost its earlier versions
		}
		if want.Kind != kindFile || want.sameContent(r.timeline.heads[name].record) {
			continue
		}

		exists, err := r.canFetch(want)
		if err != nil {
			return err
		}
		purged, err := r.index.isPurged(want)
		if err != nil {
			return err
		}
		if purged || !exists {
			r.expire(name)
		}
	}
	return nil
}

func (r *rewind) expire(name string) {
	r.expired = append(r.expired, name)
	delete(r.wanted, name)
}

// keepsRules reports whether a rewind leaves a path alone because it holds ignore rules. Earlier
// rules could upload private files, so they return only on request or after a mass change.
func (r *rewind) keepsRules(name string) (bool, error) {
	head := r.timeline.heads[name]
	if !isIgnoreLike(name) || name == r.top || head.Kind != kindFile {
		return false, nil
	}
	if r.wanted[name].Kind != kindFile {
		return true, nil
	}

	for _, b := range r.timeline.bursts(0) {
		if b.lost[name] == nil || b.last.index < head.index {
			continue
		}
		_, mass, err := b.massChange(r.index)
		if mass || err != nil {
			return false, err
		}
	}
	return true, nil
}

// stateAt returns the versions that w selects, for all paths that were ever within w.Path.
func (t *timeline) stateAt(w admin.Rewind) (map[string]record, error) {
	earlier := func(s *step) bool { return s.Synced <= w.AsOf.Unix() }
	switch {
	case w.Before == 0 && w.AsOf.IsZero():
		version, err := t.findVersion(w.Path, w.Version)
		return map[string]record{w.Path: version}, err
	case w.Before < 0 || w.Before > len(t.changes):
		return nil, fmt.Errorf("there is no change %d; the folder has %d", w.Before, len(t.changes))
	case w.Before > 0:
		earlier = func(s *step) bool { return s.index < t.changes[w.Before-1].steps[0].index }
	}

	state := make(map[string]record)
	existed := w.Path == "." && len(t.steps) > 0 && earlier(t.steps[0])
	for name := range t.heads {
		if !within(name, w.Path) {
			continue
		}

		want := t.heads[name].last(earlier, false)
		if want.Kind == kindNone && name == w.Path { // a single file may have had another name
			want = t.heads[name].last(earlier, true)
		}

		version := want.record
		version.Path = name
		state[name] = version
		existed = existed || want.Kind != kindNone
	}

	if !existed {
		return nil, fmt.Errorf("%s had not been synced at that point, or was deleted; choose another point in the history", describePath(w.Path))
	}
	return state, nil
}

// last returns the newest of s and its ancestors that is earlier. A wrong clock can date a
// version before its ancestors, so these must be earlier too.
func (s *step) last(earlier func(*step) bool, followRenames bool) *step {
	found := noStep
	for s != noStep {
		if !earlier(s) {
			found = noStep
		} else if found == noStep {
			found = s
		}

		if followRenames && s.from != nil {
			s = s.from
		} else {
			s = s.previous
		}
	}
	return found
}

func describePath(name string) string {
	if name == "." {
		return "the folder"
	}
	return name
}

// steps returns the versions that lead to the wanted state, with the deletions last.
func (r *rewind) steps() ([]*step, error) {
	t, err := openSynced(r.options.Data, r.options.Dir, r.index)
	if err != nil {
		return nil, err
	}
	defer t.root.Close()

	// If a missing file cannot return, a later one may be all that is left of it.
	deletes := !slices.ContainsFunc(r.expired, func(name string) bool { return r.timeline.heads[name].Kind != kindFile })

	var steps, deletions []*step
	for _, name := range slices.Sorted(maps.Keys(r.wanted)) {
		keeps, err := r.keepsRules(name)
		if err != nil {
			return nil, err
		}
		if keeps {
			continue
		}

		s := &step{record: r.wanted[name], previous: r.timeline.heads[name]}
		if s.Kind == kindNone {
			if s.previous.Kind != kindNone && deletes {
				deletions = append(deletions, s)
			}
			continue
		}

		if s.matches(s.previous.record) && (s.Modified == s.previous.Modified || s.Modified == 0) {
			f, err := r.index.file(name)
			if err != nil {
				return nil, err
			}
			l, changed := t.unsynced(f)
			if !changed {
				continue
			}
			s.previous = &step{record: l.record}
		}
		steps = append(steps, s)
	}

	slices.Reverse(deletions)
	steps = append(steps, deletions...)
	pairRenames(steps)
	return steps, nil
}

// unsynced reports whether a path whose head has been applied has lost that content since.
func (t *tree) unsynced(f fileState) (l local, changed bool) {
	l, err := t.stat(f.head.Path)
	if err != nil || !maps.Equal(f.base.Vector, f.head.Vector) || l.stamp != stampUnknown && l.stamp == f.stamp {
		return l, false
	}
	l.Chunks, err = t.split(l, nil)
	return l, err == nil && !l.sameContent(f.head)
}

// PlanRewind returns what [Rewind] would do, and changes nothing.
func PlanRewind(ctx context.Context, o Options, w admin.Rewind) (plan admin.RewindPlan, err error) {
	r, err := openRewind(ctx, o, w)
	if err != nil {
		return plan, err
	}
	defer r.Close()

	steps, err := r.steps()
	return admin.RewindPlan{Edits: summarize(steps, nil), Expired: r.expired}, err
}

// Rewind restores an earlier state. It logs the earlier versions as new ones, so it uploads no
// content, and every computer merges them like any change. It then waits for the running sync to
// apply them, or syncs once. progress receives the number of paths.
func Rewind(ctx context.Context, o Options, w admin.Rewind, progress func(done, total int64)) (plan admin.RewindPlan, err error) {
	r, err := openRewind(ctx, o, w)
	if err != nil {
		return plan, err
	}
	defer r.Close()

	steps, err := r.steps()
	plan = admin.RewindPlan{Edits: summarize(steps, nil), Expired: r.expired}
	if err != nil {
		return plan, err
	}

	if err := r.log(ctx, steps); err != nil {
		return plan, err
	}
	if err := r.applyLocally(ctx, steps, progress); err != nil {
		return plan, fmt.Errorf("the restore is on the relay, but not yet complete on this computer: %w", err)
	}

	for _, s := range steps {
		if f, err := r.index.file(s.Path); err != nil || s.editsFile() && !f.head.Vector.includes(s.Vector) {
			return plan, errors.Join(fmt.Errorf("%s has changed during the restore; repeat it", s.Path), err)
		}
	}
	return plan, nil
}

// log appends the steps. They come from a device of their own, so that they cannot be taken for
// descendants of this computer's unsent versions.
func (r *rewind) log(ctx context.Context, steps []*step) error {
	device := rand.Uint64() //nolint:gosec // unique, not secret
	run := newRun()
	now := time.Now().Unix()

	entries := newEntryWriter(r.index.format())
	for _, s := range steps {
		s.Vector = successor(r.timeline.heads[s.Path].Vector, nil, device)
		s.Previous = 0
		s.Synced = now
		s.Computer = r.computer
		s.Run = run
		s.Restored = true
		s.Outgrown = false
		entries.addRecord(s.record)
	}

	if err := r.send(ctx, entries); err != nil {
		return err
	}
	return r.update(ctx)
}

// applyLocally brings the logged steps into this computer's folder.
func (r *rewind) applyLocally(ctx context.Context, steps []*step, progress func(done, total int64)) error {
	o := r.options
	o.OnStatus = func(s Status) {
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
	_, _ = ignore.load(t) // damaged rules exclude everything, and the restore may be about to replace them

	left := slices.DeleteFunc(slices.Clone(steps), func(s *step) bool { return ignore.excludes(s.record, s.previous.record) })
	for deadline := time.Now().Add(patience); ; {
		cursor, err := x.cursor()
		if err != nil {
			return err
		}

		before := len(left)
		left = slices.DeleteFunc(left, func(s *step) bool {
			f, err := x.file(s.Path)
			return err == nil && f.base.Vector.includes(f.head.Vector) && cursor.Seq >= r.newest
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

		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(applyInterval):
		}
	}
}
