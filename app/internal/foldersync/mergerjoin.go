package foldersync

import (
	"io/fs"

	"golang.org/x/text/unicode/norm"
)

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
		if err := m.queue.tolerate(m.moveDirectoryAside(l)); err != nil {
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
			return err
		}
		stamp, known := synced[norm.NFC.String(disk)]
		stays = stays || !known || stamp == stampHidden
		return nil
	})
	if err != nil || !stays {
		return failFile(l.Path, err)
	}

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
