package foldersync

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"hearth/internal/base/cause"
	"hearth/relay/admin/computer"
)

// rewind is an earlier state of a part of a folder.
type rewind struct {
	log          *replica // a snapshot
	selection    *selection
	options      Options
	timeline     *timeline
	computerName string
	top          string // the path that is restored
	isUndo       bool
	movedTo      string // set if a move has ended the stream

	expired []string          // files that are not in wanted, because their content is gone
	retired *retiredContent   // empty unless the log lacks a wanted version
	sources map[hash]*replica // the source of each such version, by content
}

// openRewind finds the state that w selects. The caller must call Close.
//
// A version can be restored for as long as the relay can deliver its pieces, even from a retired blob
// or from a stream that the folder has left. Any computer with a write key can retire blobs or move
// the folder, so a stolen laptop could otherwise destroy the history. Only the owner can delete blobs.
func openRewind(ctx context.Context, o Options, w computer.Rewind) (*rewind, error) {
	o = o.withDefaults()
	log, err := openFrozen(ctx, o)
	if err != nil {
		return nil, err
	}

	r := &rewind{
		log: log, options: o, computerName: o.computer(), top: w.Path, isUndo: w.Undo > 0,
		expired: []string{}, retired: new(retiredContent), sources: make(map[hash]*replica),
	}
	if err := r.find(ctx, w); err != nil {
		return nil, errors.Join(err, r.Close())
	}
	return r, nil
}

// Close closes the snapshot and the retired content.
func (r *rewind) Close() error { return errors.Join(r.retired.Close(), r.log.Close()) }

func (r *rewind) find(ctx context.Context, w computer.Rewind) error {
	err := r.log.update(ctx)
	if moved, ok := errors.AsType[*MovedError](err); ok {
		r.movedTo = moved.Stream
	} else if err != nil {
		return err
	}

	if r.timeline, err = r.readTimeline(w); err != nil {
		return err
	}
	if r.selection, err = r.timeline.selectState(r.log.index, w); err != nil {
		return err
	}

	for name, want := range r.selection.wanted {
		head := r.timeline.heads[name]
		if want.Kind != kindNone && want.Privacy != private { // it may have been restricted since
			current, err := privacyOf(r.log.index, head.record)
			if err != nil {
				return err
			}
			if !want.Privacy.exceeds(current) {
				want.Privacy = current
			}
			r.selection.wanted[name] = want
		}

		if first := r.timeline.paths[name][0]; want.Vector == nil && first.hasAncestors() && head.Kind == kindFile {
			r.expire(name) // a restore of the relay has lost its earlier versions
		}
	}

	if err := r.findContent(ctx); err != nil {
		return err
	}
	if w.Version != 0 && len(r.expired) > 0 {
		return r.retired.unread
	}
	return nil
}

// readTimeline reads the part of the log that w depends on.
func (r *rewind) readTimeline(w computer.Rewind) (*timeline, error) {
	if w != (computer.Rewind{Path: w.Path, Version: w.Version}) {
		return r.log.index.timeline()
	}

	// The contents of a directory decide whether a file can replace it.
	hasChildren, err := r.log.index.hasChildren(w.Path)
	if err != nil {
		return nil, err
	}
	if hasChildren {
		return r.log.index.timeline()
	}
	return r.log.index.fileTimeline(w.Path)
}

// findContent looks in the retired content for the wanted versions that the log cannot deliver, and
// expires those that it lacks too.
func (r *rewind) findContent(ctx context.Context) error {
	if r.log.index.format() == format1 { // nothing was ever removed
		return nil
	}

	listed, err := r.log.listBlobs(ctx)
	if err != nil {
		return err
	}

	var missing []record
	for name, want := range r.selection.wanted {
		if want.sameContent(r.timeline.heads[name].record) {
			continue
		}

		exists, err := r.log.canRead(ctx, want)
		if err != nil {
			return err
		}
		if !exists {
			missing = append(missing, want)
		}
	}
	if len(missing) == 0 {
		return nil
	}

	retired, err := openRetiredContent(ctx, r.options, r.log, listed)
	if err != nil {
		return err
	}
	r.retired = retired

	for _, want := range missing {
		source, err := retired.find(ctx, want)
		if err != nil {
			return err
		}
		if source == nil {
			r.expire(want.Path)
		} else {
			r.sources[want.contentID()] = source
		}
	}
	return nil
}

func (r *rewind) expire(name string) {
	r.expired = append(r.expired, name)
	delete(r.selection.wanted, name)
}

// fill is like [replica.fill], but reads each version from the stream that holds it.
func (r *rewind) fill(ctx context.Context, t *tree, staged []*stagedFile, advance func(bytes int64)) error {
	bySource := make(map[*replica][]*stagedFile)
	for _, s := range staged {
		source := cmp.Or(r.sources[s.version.contentID()], r.log)
		bySource[source] = append(bySource[source], s)
	}

	for source, files := range bySource {
		if err := newFiller(source, t, advance).fill(ctx, files); err != nil {
			return err
		}
	}
	return nil
}

// keepsRules reports whether a rewind leaves a path alone because it holds ignore rules. Earlier
// rules could upload private files, so they return only on request or after a mass change.
func (r *rewind) keepsRules(name string) (bool, error) {
	head := r.timeline.heads[name]
	if !isIgnoreLike(name) || name == r.top || head.Kind != kindFile {
		return false, nil
	}
	if r.selection.wanted[name].Kind != kindFile {
		return true, nil
	}

	for _, b := range r.timeline.bursts(0) {
		if b.lost[name] == nil || b.last.index < head.index {
			continue
		}
		_, mass, err := b.massChange(r.log.index)
		if mass || err != nil {
			return false, err
		}
	}
	return true, nil
}

// steps returns the versions that lead to the wanted state, with the deletions last.
func (r *rewind) steps() ([]*step, error) {
	t, err := openSynced(r.options.Data, r.options.Dir, r.log.index)
	if err != nil {
		return nil, err
	}
	defer t.root.Close()

	if err := r.keepUnsynced(t); err != nil {
		return nil, err
	}
	r.keepBins(t)
	r.selection.keepParents(r.timeline)

	// If a missing file cannot return, a later one may be all that is left of it.
	deletes := !slices.ContainsFunc(r.expired, func(name string) bool { return r.timeline.heads[name].Kind != kindFile })

	var steps, deletions []*step
	for _, name := range slices.Sorted(maps.Keys(r.selection.wanted)) {
		keeps, err := r.keepsRules(name)
		if err != nil {
			return nil, err
		}
		if keeps || r.selection.kept[name] {
			continue
		}

		s := &step{record: r.selection.wanted[name], previous: r.timeline.heads[name]}
		if r.movedTo != "" {
			if lacksFile(t, s) {
				steps = append(steps, s)
			}
			continue
		}

		if s.Kind == kindNone {
			if s.previous.Kind != kindNone && deletes {
				deletions = append(deletions, s)
			}
			continue
		}

		if s.matches(s.previous.record) && (s.Modified == s.previous.Modified || s.Modified == 0) {
			f, err := r.log.index.file(name)
			if err != nil {
				return nil, err
			}
			l, changed := unsyncedEdit(t, f)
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

// keepUnsynced makes an undo leave the edits that are not synced yet, like other later ones.
func (r *rewind) keepUnsynced(t *tree) error {
	if !r.isUndo {
		return nil
	}

	for name := range r.selection.wanted {
		f, err := r.log.index.file(name)
		if err != nil {
			return err
		}
		if _, changed := unsyncedEdit(t, f); changed {
			r.selection.kept[name] = true
		}
	}
	return nil
}

// keepBins makes a rewind leave alone what a NAS's bins hold, unless the user has named the file.
// A NAS that still syncs its bin would apply the deletions.
func (r *rewind) keepBins(t *tree) {
	var rules ignoreRules
	_, _ = rules.load(t, t.state) // the sync reports damaged rules

	maps.DeleteFunc(r.selection.wanted, func(name string, want record) bool {
		isNamed := name == r.top && want.Kind == kindFile
		isDir := want.Kind == kindDir || r.timeline.heads[name].Kind == kindDir
		return !isNamed && errors.Is(rules.checkWithinNAS(name, isDir), errBin)
	})
}

// lacksFile reports whether s is a file that the folder does not hold. It makes the local file the
// predecessor of s.
func lacksFile(t *tree, s *step) bool {
	if s.Kind != kindFile {
		return false
	}

	l, err := t.read(s.Path)
	s.previous = &step{record: l.record}
	return err != nil || !l.sameContent(s.record) // writing it reports the error
}

// unsyncedEdit reports whether a path whose head has been applied has lost that content since.
func unsyncedEdit(t *tree, f fileState) (l local, changed bool) {
	l, err := t.stat(f.head.Path)
	untouched := l.stamp != stampUnknown && l.stamp == f.stamp
	if err != nil || !maps.Equal(f.base.Vector, f.head.Vector) || untouched {
		return l, false
	}

	l.Chunks, err = t.split(l, nil)
	return l, err == nil && !l.sameContent(f.head)
}

// plan describes a restore in place that consists of steps.
func (r *rewind) plan(steps []*step) computer.RewindPlan {
	plan := r.describe(steps)
	plan.MovedTo = r.movedTo

	for _, name := range slices.Sorted(maps.Keys(r.selection.kept)) {
		want, ok := r.selection.wanted[name]
		s := &step{record: want, previous: r.timeline.heads[name]}
		if ok && s.editsFile() && !s.sameContent(s.previous.record) {
			plan.Kept = append(plan.Kept, name)
		}
	}

	changed := make(map[string]bool)
	for _, s := range steps {
		changed[s.Path] = true
	}
	for _, name := range r.selection.later {
		dropped := changed[name] && !r.isUndo
		stays := r.isUndo && !changed[name] && !r.selection.kept[name]
		if dropped || stays {
			plan.Later = append(plan.Later, name)
		}
	}
	return plan
}

// describe returns the part of a plan that also applies to a copy.
func (r *rewind) describe(steps []*step) computer.RewindPlan {
	slices.Sort(r.expired)
	plan := computer.RewindPlan{Edits: summarize(steps, nil), Expired: r.expired}
	if len(r.expired) > 0 && r.retired.unread != nil {
		plan.Unread = cause.Text(r.retired.unread)
	}
	return plan
}

// PlanRewind returns what [Rewind] would do, and changes nothing.
func PlanRewind(ctx context.Context, o Options, w computer.Rewind) (plan computer.RewindPlan, err error) {
	r, err := openRewind(ctx, o, w)
	if err != nil {
		return plan, err
	}
	defer r.Close()

	steps, err := r.steps()
	return r.plan(steps), err
}
