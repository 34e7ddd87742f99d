package foldersync

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path"
	"slices"
	"strings"

	"hearth/relay/admin/computer"
)

// CopyEarlier writes the state that w selects into the directory to, which it creates if
// necessary. It replaces no file. progress receives bytes.
func CopyEarlier(ctx context.Context, o Options, w computer.Rewind, to string, progress func(done, total int64)) (plan computer.RewindPlan, err error) {
	r, err := openRewind(ctx, o, w)
	if err != nil {
		return plan, err
	}
	defer r.Close()

	steps := r.copySteps()
	plan = r.describe(steps)
	if err := os.MkdirAll(to, 0o700); err != nil {
		return plan, err
	}

	t, err := openTree(to, MaxFileSizeLimit, r.log.index.chunking)
	if err != nil {
		return plan, err
	}
	defer t.root.Close()

	for _, s := range steps {
		at, _ := t.lookup(s.Path) // writing reports the error
		taken := at.info != nil && (s.Kind == kindFile || !at.info.IsDir())
		if at.collides || taken {
			return plan, fmt.Errorf("%s already exists in %s; choose an empty directory", s.Path, to)
		}
	}

	var done int64
	advance := func(bytes int64) {
		done += bytes
		progress(done, plan.Bytes)
	}

	var failed error // one file does not stop the others
	for batch := range slices.Chunk(steps, batchFiles) {
		if err := r.copyBatch(ctx, t, batch, advance, func(_ record, err error) { failed = cmp.Or(failed, err) }); err != nil {
			return plan, err
		}
	}

	dateDirs(t, steps)
	return plan, cmp.Or(t.syncDirs(), failed)
}

// copySteps returns the wanted versions with their paths in a copy, parents first.
func (r *rewind) copySteps() (steps []*step) {
	for name, version := range r.selection.wanted {
		version.Path = strings.TrimPrefix(name, r.top+"/")
		if name == r.top {
			version.Path = path.Base(name)
		}
		if version.Kind == kindFile || version.Kind == kindDir && name != r.top {
			steps = append(steps, &step{record: version, previous: noStep})
		}
	}

	slices.SortFunc(steps, func(a, b *step) int { return strings.Compare(a.Path, b.Path) })
	return steps
}

// copyBatch writes steps to paths that do not exist. It reports the outcome of each, except for the
// files that its own error has stopped.
func (r *rewind) copyBatch(ctx context.Context, t *tree, steps []*step, advance func(int64), report func(record, error)) error {
	var staged []*stagedFile
	for _, s := range steps {
		if s.Kind == kindDir {
			report(s.record, mkdirAll(t, r.log.index, s.record))
			continue
		}

		dirErr := mkdirAll(t, r.log.index, record{Path: path.Dir(s.Path)})
		at, err := t.lookup(s.Path)
		if err := cmp.Or(dirErr, err); err != nil {
			report(s.record, err)
			continue
		}

		// The next attempt finds the temporary files that a crash has left.
		staged = append(staged, t.stagePart(s.record, local{Path: s.Path, disk: at.disk}))
	}

	if err := r.fill(ctx, t, staged, advance); err != nil {
		for _, s := range staged {
			if s.version.size() <= maxBatchBytes { // a larger download is worth resuming
				t.discard(s)
			}
		}
		return err
	}

	t.syncStaged(staged...)
	for _, s := range staged {
		_, err := t.install(s)
		if err != nil {
			t.discard(s)
		}
		report(s.version, err)
	}
	return nil
}

// dateDirs sets the modification times of the directories among steps.
func dateDirs(t *tree, steps []*step) {
	for _, s := range steps {
		if s.Kind == kindDir && s.Modified != 0 {
			setModified(t.root, s.Path, s.Modified)
		}
	}
}
