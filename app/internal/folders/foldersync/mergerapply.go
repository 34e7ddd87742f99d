package foldersync

import (
	"context"
	"errors"
	"io/fs"
	"path"
)

// download replaces l with the head. The caller has checked that l is no local change.
func (m *merger) download(ctx context.Context, l local, f fileState) (err error) {
	head := f.head
	if m.ignore.excludes(head) {
		return nil
	}

	if err := m.tree.checkSize(head.size()); err != nil {
		return failFile(l.Path, err)
	}

	if l.collides && head.Kind != kindNone {
		changed, err := m.renames.changeCase(l, m.author.computer)
		if err != nil {
			return err
		}
		if !changed {
			return failFile(l.Path, errCollision)
		}
		return m.merge(ctx, l.Path)
	}

	if m.tree.checkClosed(l) != nil { // saves a download that could not be installed
		return m.queue.postpone(m.log.index, l, errWriting)
	}

	if err := m.secure(ctx, l, f); err != nil {
		return err
	}

	if l.Kind != kindNone && l.Kind != head.Kind {
		err := m.remove(l, head)
		if errors.Is(err, fs.ErrExist) { // not empty
			return m.keepDirectory(ctx, l, f)
		}
		if err != nil {
			return err
		}
		l = l.removed()
		m.batch.crashPoint()
	}

	if head.Kind == kindNone {
		m.batch.received(fileState{base: head})
		return nil
	}

	if l, err = m.makeParents(ctx, l); err != nil {
		return err
	}

	if l.isNew() {
		if l, err = m.withNewRights(l, head); err != nil {
			return err
		}
	}

	if head.Kind == kindDir {
		return m.createDirectory(l, head)
	}
	return m.receiveFile(ctx, l, head)
}

// createDirectory applies head at the free path of l.
func (m *merger) createDirectory(l local, head record) error {
	if err := m.tree.mkdir(l); err != nil {
		return err
	}

	state, err := m.tree.dirState(l, head)
	if err != nil {
		return err
	}
	if len(m.renames.sources) > 0 { // it may inherit another mode, which must not look like a chmod after a crash
		state.inode = inodeUnseen
	}

	m.renames.created[l.Path] = true
	m.batch.received(state)
	return nil
}

// receiveFile stages head to replace l. It moves the file from its old name if it can.
func (m *merger) receiveFile(ctx context.Context, l local, head record) error {
	l.Computer = m.author.computer // names the conflict copy of a save that comes too late for the checks
	source, err := m.renames.takeSource(ctx, head)
	if err != nil {
		return err
	}

	old := source
	if old == nil && !m.tree.former[l.Path].isFile() {
		old = m.renames.findSimilar(head) // a file that was also edited keeps its metadata
	}
	if old != nil && l.isNew() {
		m.tree.former[l.Path] = old.location
		if l, err = m.inheritRights(l, *old, head); err != nil {
			return err
		}
	}

	if source == nil {
		return m.fetch(l, head)
	}

	if err := m.inheritDirectories(source.Path, l.Path); err != nil {
		return err
	}
	m.downloads.addMove(head, l, source)
	m.batch.adopted = append(m.batch.adopted, head) // a program may have written the source again
	return nil
}

// keepDirectory lets a directory that is not empty win over a deletion or a file. The file
// becomes a conflict copy.
func (m *merger) keepDirectory(ctx context.Context, l local, f fileState) error {
	if f.head.Kind == kindFile {
		target, err := m.tree.conflictCopy(f.head)
		if err != nil {
			return err
		}
		if target.Privacy, err = privacyOf(m.log.index, f.head); err != nil {
			return err
		}
		if err := m.downloads.copyNow(ctx, f.head, target); err != nil {
			return err
		}
		m.queue.rescan(target.Path)
	}

	return m.uploadChange(ctx, l, f)
}

// makeParents creates the missing parents of l and returns l with its path on disk. A file
// in their place becomes a conflict copy.
func (m *merger) makeParents(ctx context.Context, l local) (local, error) {
	if l.disk != "" {
		return l, nil
	}

	name := path.Dir(l.Path)
	f, err := m.log.index.file(name)
	if err != nil {
		return l, err
	}

	parent, err := m.readLocal(ctx, name, f)
	if err != nil {
		return l, err
	}

	if parent, err = m.makeParents(ctx, parent); err != nil {
		return l, err
	}

	if parent.Kind == kindFile {
		if err := m.moveAside(parent); err != nil {
			return l, err
		}
	}

	if parent.Privacy, err = privacyOf(m.log.index, record{Path: name}); err != nil {
		return l, err
	}
	if err := m.tree.mkdir(parent); err != nil {
		return l, err
	}

	m.queue.rescan(name)
	l.disk = path.Join(parent.disk, path.Base(l.Path))
	return l, nil
}

// remove removes l to apply head. A file whose new name is below or above its own cannot wait
// under that name, so it waits as a conflict copy.
func (m *merger) remove(l local, head record) error {
	if l.Kind == kindDir {
		return m.removeDirectory(l, head)
	}
	if !m.renames.receives(l.record) {
		return m.tree.remove(l)
	}

	for dir := path.Dir(l.Path); head.Kind == kindNone && dir != "."; dir = path.Dir(dir) {
		parent, err := m.log.index.file(dir)
		if err != nil {
			return err
		}
		if parent.head.sameContent(l.record) {
			head = parent.head
		}
	}

	if head.Kind == kindNone {
		return m.tree.remove(l)
	}

	l.Path = head.Path
	name, err := m.tree.moveAside(l)
	if err != nil {
		return err
	}
	m.queue.rescan(name)
	m.renames.sources[l.contentID()] = append(m.renames.sources[l.contentID()], name)
	return nil
}

// moveAside renames a file to a conflict copy, which the next round uploads.
func (m *merger) moveAside(l local) error {
	name, err := m.tree.moveAside(l)
	if err != nil {
		return err
	}
	m.queue.rescan(name)
	m.batch.crashPoint()
	return nil
}

// removeDirectory removes a directory with its caches. Caches that stay, or that an indexer has just
// written again, only delay a deletion. Otherwise the directory would return on the other computers.
func (m *merger) removeDirectory(l local, head record) error {
	emptied, err := removeCaches(m.tree, m.ignore, l)
	if head.Kind == kindFile { // which must not wait
		return m.tree.remove(l)
	}
	if err != nil {
		return err
	}

	err = m.tree.remove(l)
	if emptied && errors.Is(err, fs.ErrExist) {
		return failFile(l.Path, errCaches)
	}
	return err
}
