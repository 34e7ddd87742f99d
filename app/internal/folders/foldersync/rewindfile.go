package foldersync

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"

	"hearth/relay/admin/computer"
)

// RestoreResult describes the restore of one file.
type RestoreResult struct {
	Kept    string // the path of the conflict copy, if any; set even with an error
	MovedTo string // the folder's new stream, if a move has ended this stream
}

// Restore writes a version from [History] to its path, where the next sync finds it like
// any edit. If the file holds content that the relay cannot return, Restore keeps that as a
// conflict copy. It works during a sync. No sync looks into a left-off directory, so there
// Restore also logs the version.
func Restore(ctx context.Context, o Options, name string, number int) (result RestoreResult, err error) {
	r, err := openRewind(ctx, o, computer.Rewind{Path: name, Version: number})
	if err != nil {
		return result, err
	}
	defer r.Close()

	if len(r.expired) > 0 {
		return result, fmt.Errorf("version %d of %s has expired or was purged: the relay no longer has its content", number, name)
	}

	result.MovedTo = r.movedTo
	result.Kept, err = r.restore(ctx, r.selection.wanted[name])
	if err != nil || r.movedTo != "" {
		return result, err
	}
	if err := r.logIfLeftOff(ctx, name); err != nil {
		return result, fmt.Errorf("%s is restored on this computer only; repeat the restore: %w", name, err)
	}
	return result, nil
}

// logIfLeftOff logs the restore of a file if it is in a left-off directory.
func (r *rewind) logIfLeftOff(ctx context.Context, name string) error {
	t, err := openSynced(r.options.Data, r.options.Dir, r.log.index)
	if err != nil {
		return err
	}
	defer t.root.Close()

	var rules ignoreRules
	_, _ = rules.load(t, t.state) // the sync reports damaged rules
	holdsFile := func(rule leftOffRule) bool { return within(path.Dir(name), rule.dir) }
	if !slices.ContainsFunc(leftOffRules(rules.localFile().text), holdsFile) {
		return nil
	}

	steps, err := r.steps()
	if err != nil {
		return err
	}

	complete, err := r.uploadRetired(ctx, steps, func(_, _ int64) {})
	if err != nil {
		return err
	}
	if !complete {
		return errLost
	}
	return r.logSteps(ctx, steps)
}

func (r *rewind) restore(ctx context.Context, version record) (kept string, err error) {
	t, err := openSynced(r.options.Data, r.options.Dir, r.log.index)
	if err != nil {
		return "", err
	}
	defer t.root.Close()

	if err := mkdirAll(t, r.log.index, record{Path: path.Dir(version.Path)}); err != nil {
		return "", err
	}

	l, err := t.read(version.Path)
	if err != nil {
		return "", err
	}
	if err := t.checkClosed(l); err != nil {
		return "", err
	}

	restorable, err := isRestorable(ctx, r.log, l, version)
	if err != nil {
		return "", err
	}

	s := stage(version, l)
	release := pinTemp(s.temp)
	defer release()
	defer t.discard(s)
	if err := r.fill(ctx, t, []*stagedFile{s}, func(int64) {}); err != nil {
		return "", err
	}
	if errors.Is(s.err, errLost) {
		return "", fmt.Errorf("the relay no longer has this version of %s, or a clean-up has moved it; sync the folder to find out", l.Path)
	}

	t.syncStaged(s)
	if !restorable && s.err == nil {
		l.Computer = r.computerName
		if kept, err = t.moveAside(l); err != nil {
			return "", err
		}
		s.target = l.removed()
	}

	if _, err := t.install(s); err != nil {
		return kept, err
	}

	if err := t.syncDirs(); err != nil {
		return kept, err
	}
	return kept, liftPurge(r.options, version)
}

// mkdirAll creates a directory and its parents. It fails if a file is in the way.
func mkdirAll(t *tree, x *index, dir record) error {
	name := dir.Path
	if d, err := t.directory(name); d != nil || err != nil {
		return err
	}
	if err := mkdirAll(t, x, record{Path: path.Dir(name)}); err != nil {
		return err
	}
	l, err := t.read(name)
	if err != nil {
		return err
	}
	if l.Privacy, err = privacyOf(x, dir); err != nil {
		return err
	}
	return t.mkdir(l)
}
