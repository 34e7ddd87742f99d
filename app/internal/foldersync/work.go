package foldersync

import (
	"context"
	"errors"
	"maps"
	"path"
	"slices"
	"strings"
)

// findWork returns the paths to merge. Early are received deletions with children first, and
// then the rest with parents first, so a name is free before it is reused. Late are the other
// deletions, with children first.
func (r *round) findWork(ctx context.Context) (early, late []string, err error) {
	dirty := r.queue.dirty
	if dirty["."] {
		dirty = everything()
	}

	r.queue.dirty = make(map[string]bool)
	for dir := range dirty {
		if err := r.scan(ctx, dir); err != nil {
			return nil, nil, err
		}
	}

	r.ignore.syntaxErrors(func(name string, err error) { r.invalid[name] = err })

	if err := r.addPending(); err != nil {
		return nil, nil, err
	}
	r.renames.delay(r.queue.work)

	var others []string
	var incoming int64
	for _, name := range slices.Sorted(maps.Keys(r.queue.work)) {
		t := r.queue.work[name]
		r.progress.expect(1, t.size)
		if t.from != "" {
			incoming += t.size
			r.status.From = t.from
		}

		switch {
		case t.late:
			late = append(late, name)
		case t.deletion:
			early = append(early, name)
		default:
			others = append(others, name)
		}
	}

	if incoming < r.status.TotalBytes/2 {
		r.status.From = ""
	}
	slices.Reverse(early)
	slices.Reverse(late)
	return append(early, others...), late, nil
}

// addPending adds the paths whose head differs from their base to the work. It deletes the
// partial downloads that no head needs any more.
func (r *round) addPending() error {
	for name, err := range r.queue.problems {
		if isAny(err, errRenaming, errOccupied, errPurged, errDeleted, errLastCopy) { // cheap to retry, and their parents depend on them
			delete(r.queue.problems, name)
			r.queue.work[name] = task{deletion: true, late: true}
		}
		if isAny(err, errJournal, errRemoteLibrary) { // they last only while their heads do
			delete(r.queue.problems, name)
		}
		if errors.Is(err, errLost) { // it is postponed until the log has another head or copy
			delete(r.queue.problems, name)
		}
	}

	needed := make(map[string]bool)
	err := r.index.pending(func(name string, f fileState) {
		if r.ignore.excludes(f.head, f.base) {
			r.reportNotReceived(f.head)
			return
		}

		sending := f.base.Vector.includes(f.head.Vector)
		newer := f.base
		if !sending {
			newer = f.head
			r.renames.add(f)
		}
		if len(r.temps.parts) > 0 && resumable(f.head) {
			needed[partName(f.head)] = true
		}

		// A path with a problem is retried when it is scanned.
		if r.queue.problems[name] == nil {
			t := r.queue.work[name]
			t.deletion = t.deletion || newer.Kind == kindNone
			t.late = t.deletion && sending
			t.size = max(t.size, newer.size())
			if !sending {
				t.from = newer.Computer
			}
			r.queue.work[name] = t
		}
	})
	if err != nil {
		return err
	}

	for disk := range r.temps.parts {
		if !needed[path.Base(disk)] {
			_ = r.tree.root.Remove(disk) // a leftover only wastes space
			delete(r.temps.parts, disk)
		}
	}
	return nil
}

// reportNotReceived reports an excluded head that the user has written no rule for, and may miss.
func (r *round) reportNotReceived(head record) {
	name := head.Path
	if r.queue.problems[name] != nil || r.ignore.scope(path.Dir(name)).err != nil {
		return
	}

	switch {
	case head.Kind == kindDir && errors.Is(r.ignore.check(name, true), errLibrary):
		r.queue.problems[name] = errRemoteLibrary
	case strings.HasSuffix(name, "-wal") && head.size() > 0 && errors.Is(r.ignore.check(name, false), errJournal):
		r.queue.problems[name] = errJournal
	}
}
