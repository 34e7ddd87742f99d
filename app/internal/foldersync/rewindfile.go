package foldersync

import (
	"context"
	"errors"
	"fmt"
	"path"

	"hearth/internal/admin"
)

// Restore writes a version from [History] to its path, where the next sync finds it like
// any edit. If the file holds content that the relay cannot return, Restore keeps that as a
// conflict copy and returns the copy's path. It works during a sync.
func Restore(ctx context.Context, o Options, name string, number int) (kept string, err error) {
	r, err := openRewind(ctx, o, admin.Rewind{Path: name, Version: number})
	if err != nil {
		return "", err
	}
	defer r.Close()

	if len(r.expired) > 0 {
		return "", fmt.Errorf("version %d of %s has expired or was purged: the relay no longer has its content", number, name)
	}
	return r.restore(ctx, r.selection.wanted[name])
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
	restorable, err := isRestorable(ctx, r.log, l, version)
	if err != nil {
		return "", err
	}

	s := stage(version, l)
	defer t.discard(s)
	if err := r.fill(ctx, t, []*stagedFile{s}, func(int64) {}); err != nil {
		return "", err
	}
	if errors.Is(s.err, errLost) {
		return "", fmt.Errorf("the relay no longer has this version of %s, or a clean-up has moved it; sync the folder to find out", l.Path)
	}

	t.syncStaged(s)
	if !restorable && s.err == nil {
		l.Computer = r.computer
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
