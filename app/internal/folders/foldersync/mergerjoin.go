package foldersync

import (
	"context"
	"errors"
	"fmt"
	"io/fs"

	"golang.org/x/text/unicode/norm"
)

// yieldToFormerHeads keeps a copy of the folder from winning over the versions that a restore of the
// relay has lost. Another computer may still send them, so their names stay free.
func (m *merger) yieldToFormerHeads(ctx context.Context) error {
	heads, err := m.log.index.missingHeads()
	if err != nil {
		return err
	}

	for _, h := range heads {
		if err := m.noteInTheWay(h.head().Path, m.yieldTo(ctx, h.head())); err != nil {
			return err
		}
	}
	return nil
}

// yieldTo turns the path of a former head into a conflict copy, if it would be sent as a newer version.
func (m *merger) yieldTo(ctx context.Context, former record) error {
	f, err := m.log.index.file(former.Path)
	if err != nil || !former.Vector.after(f.head.Vector) || f.base.Vector.includes(former.Vector) {
		return err
	}

	l, _ := m.tree.stat(former.Path) // its merge reports a failure
	switch {
	case l.Kind == kindNone || m.ignore.excludes(l.record, former):
		return nil
	case l.Kind == kindDir && former.Kind == kindFile:
		return m.renameDirectory(l)
	case f.base.Vector != nil: // it is sent with the vector of its base
		return nil
	case former.Kind == kindNone:
		// The relay refuses entries, or it would have the deletion by now. The path must follow the
		// deletion as a new version, or the deletion would remove it later.
		return m.log.index.saveBases([]fileState{{base: former}})
	}

	l, err = m.readLocal(ctx, former.Path, f)
	if err != nil || l.sameContent(former) || l.sameContent(f.head) {
		return err
	}
	return m.moveAside(l)
}

// noteInTheWay makes a path wait if a [*fileError] has kept it from becoming a conflict copy. It returns
// any other error.
func (m *merger) noteInTheWay(name string, err error) error {
	cause, ok := errors.AsType[*fileError](err)
	if !ok {
		return err
	}

	m.inTheWay = append(m.inTheWay, &fileError{path: name, err: fmt.Errorf("%w: %s", errInTheWay, cause.Error())})
	return nil
}

// checkInTheWay fails if name lies within a path that waits to become a conflict copy.
func (m *merger) checkInTheWay(name string) error {
	for _, err := range m.inTheWay {
		if within(name, err.path) {
			return err
		}
	}
	return nil
}

// moveDirectoriesAside turns each directory that would win over a file into a conflict copy. It is
// for a join, where the directory may be older than the file.
func (m *merger) moveDirectoriesAside() error {
	var dirs []local
	err := m.log.index.pending(func(name string, f fileState) {
		if f.head.Kind != kindFile || f.hasApplied() {
			return
		}
		l, _ := m.tree.stat(name) // its merge reports a failure
		if l.Kind == kindDir && !m.ignore.excludes(l.record, f.head) {
			dirs = append(dirs, l)
		}
	})
	if err != nil {
		return err
	}

	for _, l := range dirs {
		if err := m.noteInTheWay(l.Path, m.moveDirectoryAside(l)); err != nil {
			return err
		}
	}
	return nil
}

// moveDirectoryAside leaves a directory in place if the merges of its paths will empty it.
func (m *merger) moveDirectoryAside(l local) error {
	synced, err := m.log.index.stamps(l.Path)
	if err != nil {
		return err
	}

	stays := false
	err = fs.WalkDir(m.tree.root.FS(), l.disk, func(disk string, _ fs.DirEntry, err error) error {
		if err != nil || disk == l.disk {
			return failFile(norm.NFC.String(disk), err)
		}
		stamp, known := synced[norm.NFC.String(disk)]
		stays = stays || !known || stamp == stampHidden
		return nil
	})
	if err != nil || !stays {
		return err
	}
	return m.renameDirectory(l)
}

// renameDirectory turns a directory into a conflict copy.
func (m *merger) renameDirectory(l local) error {
	l.Computer = m.author.computer
	name, err := m.tree.moveAside(l)
	if err != nil {
		return err
	}
	clear(m.tree.dirs)
	m.queue.rescan(name)
	m.batch.crashPoint()

	// The new name can belong to a file that has not been downloaded yet.
	f, err := m.log.index.file(name)
	if err != nil || f.head.Kind != kindFile {
		return err
	}
	moved, err := m.tree.stat(name)
	if err != nil {
		return err
	}
	return m.moveDirectoryAside(moved)
}
