package foldersync

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"
)

const (
	// batchFiles and batchBytes limit the changes that share one round of disk syncs.
	batchFiles = 2000
	batchBytes = 64 << 20

	progressInterval = 100 * time.Millisecond
)

// round pulls, finds the paths that differ, and merges each of them once.
type round struct {
	*pass
	tree *tree
	work map[string]bool // paths to merge; true for probable deletions

	// The current batch.
	bases       []fileState
	staged      []*stagedFile
	stagedBytes int64
	entry       entry // being filled
	entryBytes  int
	outgoing    [][]byte // full entries

	uploaded map[hash]bool // chunks that the index does not list yet
	again    bool          // another round must follow
}

// runRound reports whether another round is needed.
func (p *pass) runRound(ctx context.Context) (again bool, err error) {
	p.status.Done, p.status.Total = 0, 0
	if err := p.flushQueue(ctx); err != nil {
		return false, err
	}

	if err := p.pull(ctx); err != nil {
		return false, err
	}

	p.crashPoint()
	// The folder is open only during a round, so that it can be unmounted.
	t, err := openTree(p.options.Dir, p.options.MaxFileSize)
	if err != nil {
		return false, err
	}
	defer t.root.Close()

	r := &round{pass: p, tree: t, work: make(map[string]bool), uploaded: make(map[hash]bool)}
	err = r.run(ctx)
	for _, s := range r.staged {
		t.discard(s)
	}

	return r.again || len(p.dirty) > 0, err
}

func (r *round) run(ctx context.Context) error {
	if err := r.marker.check(r.options.Dir); err != nil {
		return err
	}

	if err := r.updateIgnoreRules(ctx); err != nil {
		return err
	}

	names, err := r.findWork(ctx)
	if err != nil {
		return err
	}

	var reported time.Time
	for i, name := range names {
		if time.Since(reported) >= progressInterval {
			r.status.Done = i
			r.status.Total = len(names)
			reported = time.Now()
			r.report(Syncing)
		}

		if err := ctx.Err(); err != nil {
			return err
		}

		if err := r.tolerate(r.merge(ctx, name)); err != nil {
			return err
		}

		if len(r.bases)+len(r.staged) >= batchFiles || r.stagedBytes >= batchBytes {
			if err := r.commit(ctx); err != nil {
				return err
			}
		}
	}

	return r.commit(ctx)
}

// updateIgnoreRules receives and loads the ignore file before any other file is uploaded.
func (r *round) updateIgnoreRules(ctx context.Context) error {
	f, err := r.index.file(ignoreName)
	if err != nil {
		return err
	}

	if !f.base.Vector.includes(f.head.Vector) {
		if err := r.tolerate(r.merge(ctx, ignoreName)); err != nil {
			return err
		}
		if err := r.commit(ctx); err != nil {
			return err
		}
	}

	changed, err := r.ignore.load(r.tree)
	if changed {
		r.dirty = everything()
	}
	return err
}

// findWork returns the paths to merge: deletions with children first, then the rest with
// parents first. A name is therefore free before it is reused.
func (r *round) findWork(ctx context.Context) ([]string, error) {
	dirty := r.dirty
	if dirty["."] {
		dirty = everything()
	}

	r.dirty = make(map[string]bool)
	for dir := range dirty {
		if err := r.scan(ctx, dir); err != nil {
			return nil, err
		}
	}

	for _, err := range r.ignore.matchers[ignoreName].Errors() {
		r.invalid[ignoreName] = fmt.Errorf("line %d: %s", err.Line, err.Message)
	}

	err := r.index.pending(func(name string, f fileState) {
		// A path with a problem is retried when it is scanned.
		if r.problems[name] == nil && !r.ignore.excludes(f.head, f.base) {
			newer := f.head
			if f.base.Vector.includes(f.head.Vector) {
				newer = f.base
			}
			r.work[name] = r.work[name] || newer.Kind == kindNone
		}
	})
	var deletions, others []string
	for name, deletion := range r.work {
		if deletion {
			deletions = append(deletions, name)
		} else {
			others = append(others, name)
		}
	}

	r.work = nil
	slices.Sort(deletions)
	slices.Reverse(deletions)
	slices.Sort(others)
	return append(deletions, others...), err
}

// tolerate records a [*fileError] as a problem and returns any other error.
func (r *round) tolerate(err error) error {
	e, ok := errors.AsType[*fileError](err)
	if !ok {
		return err
	}
	r.problems[e.path] = e.err
	if errors.Is(err, errChanged) {
		r.dirty[e.path] = true
	}
	return nil
}

// commit completes the batch. Files are durable before the index lists them, or a crash
// could look like a deletion. Versions are in the index before they are sent, or they could
// come back as another computer's change.
func (r *round) commit(ctx context.Context) error {
	if err := r.marker.check(r.options.Dir); err != nil {
		return err
	}

	r.tree.syncStaged(r.staged...)
	for _, s := range r.staged {
		r.crashPoint()
		state, err := r.tree.install(s)
		if err == nil {
			r.received(state)
			continue
		}
		r.cleaned = false // the temporary file may have moved with its directory
		if err := r.tolerate(err); err != nil {
			return err
		}
	}

	r.staged = nil
	r.stagedBytes = 0
	if err := r.tree.syncDirs(); err != nil {
		return err
	}

	r.crashPoint()
	if err := r.index.saveBases(r.bases); err != nil {
		return err
	}

	r.bases = nil
	return r.push(ctx)
}
