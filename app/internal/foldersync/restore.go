package foldersync

import (
	"context"
	"errors"
	"fmt"
	"path"
	"time"

	"hearth/relay/client"
)

// Restore writes a version from [History] to its path, where the next sync finds it like
// any edit. If the file holds content that is not in the history, Restore keeps that as a
// conflict copy and returns the copy's path. It works during a sync.
func Restore(ctx context.Context, o Options, name string, number int) (kept string, err error) {
	o = o.withDefaults()
	x, m, err := openHistory(o.Data, o.Dir)
	if err != nil {
		return "", err
	}
	defer x.Close()

	if err := m.check(o.Dir); err != nil {
		return "", err
	}

	version, err := findVersion(x, name, number)
	if err != nil {
		return "", err
	}

	stream, err := o.openStream(ctx, m.Stream)
	if err != nil {
		return "", err
	}
	defer stream.Close()

	err = checkCursor(ctx, x, stream)
	if err == nil {
		kept, err = restore(ctx, o, newReplica(x, stream), version)
	}

	if isDataLoss(err) {
		err = fmt.Errorf("sync the folder first: %w", err)
	}
	return kept, err
}

func findVersion(x *index, name string, number int) (version record, err error) {
	count := 0
	err = x.versions(name, func(r record, _ uint64) error {
		count++
		if count == number {
			version = r
		}
		return nil
	})
	switch {
	case err != nil:
		return version, err
	case number < 1 || number > count:
		return version, fmt.Errorf("%s has no version %d", name, number)
	case version.Kind != kindFile:
		return version, fmt.Errorf("version %d of %s is a deletion; choose another one", number, name)
	}

	exists, err := x.hasChunks(version, nil)
	if err == nil && !exists {
		err = fmt.Errorf("version %d of %s has expired: the relay no longer has its content", number, name)
	}
	return version, err
}

// checkCursor verifies that the relay still holds everything that the index lists.
func checkCursor(ctx context.Context, x *index, stream *client.Stream) error {
	cursor, err := x.cursor()
	if err != nil {
		return err
	}
	for _, err := range stream.Read(ctx, cursor, 1) {
		if err != nil {
			return err
		}
	}
	return nil
}

func restore(ctx context.Context, o Options, r *replica, version record) (kept string, err error) {
	t, err := openTree(o.Dir, MaxFileSizeLimit, r.index.chunking)
	if err != nil {
		return "", err
	}
	defer t.root.Close()

	if err := t.mkdirAll(path.Dir(version.Path)); err != nil {
		return "", err
	}

	l, err := t.read(version.Path)
	if err != nil {
		return "", err
	}
	if l.Kind == kindDir {
		return "", fmt.Errorf("%s is now a folder; rename it first", l.Path)
	}

	if l.collides {
		return "", failFile(l.Path, errCollision)
	}

	synced, err := r.index.hasVersion(l.Path, l.sameContent)
	if synced {
		synced, err = r.index.hasChunks(l.record, nil) // an expired version is no copy
	}
	if err != nil {
		return "", err
	}

	version.Modified = time.Now().UnixNano()
	s := stage(version, l)
	defer t.discard(s)
	if err := r.fill(ctx, t, []*stagedFile{s}, func(int64) {}); err != nil {
		return "", err
	}
	if errors.Is(s.err, errLost) {
		return "", fmt.Errorf("the relay no longer has this version of %s, or a clean-up has moved it; sync the folder to find out", l.Path)
	}

	t.syncStaged(s)
	if l.Kind == kindFile && !synced && s.err == nil {
		l.Computer = o.Computer
		if kept, err = t.moveAside(l); err != nil {
			return "", err
		}
		s.target = l.removed()
	}

	if _, err := t.install(s); err != nil {
		return kept, err
	}

	return kept, t.syncDirs()
}

// mkdirAll creates a directory and its parents. It fails if a file is in the way.
func (t *tree) mkdirAll(name string) error {
	if d, err := t.directory(name); d != nil || err != nil {
		return err
	}
	if err := t.mkdirAll(path.Dir(name)); err != nil {
		return err
	}
	l, err := t.read(name)
	if err != nil {
		return err
	}
	return t.mkdir(l)
}
