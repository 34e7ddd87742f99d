package foldersync

import (
	"context"
	"errors"
	"io/fs"
	"path"
)

// download replaces l with the head. The caller has checked that l is no local change.
func (r *round) download(ctx context.Context, l local, f fileState) (err error) {
	head := f.head
	if r.ignore.excludes(head) {
		return nil
	}

	if err := r.tree.checkSize(head.size()); err != nil {
		return failFile(l.Path, err)
	}

	if l.collides && head.Kind != kindNone {
		changed, err := r.renames.changeCase(l, r.computer)
		if err != nil {
			return err
		}
		if !changed {
			return failFile(l.Path, errCollision)
		}
		return r.merge(ctx, l.Path)
	}

	if err := r.secure(ctx, l, f); err != nil {
		return err
	}

	if l.Kind != kindNone && l.Kind != head.Kind {
		if l.Kind == kindDir {
			r.removeCaches(l)
		}
		err := r.remove(l, head)
		if errors.Is(err, fs.ErrExist) { // not empty
			return r.keepDirectory(ctx, l, f)
		}
		if err != nil {
			return err
		}
		l = l.removed()
		r.crashPoint()
	}

	if head.Kind == kindNone {
		r.batch.received(fileState{base: head})
		return nil
	}

	if l, err = r.makeParents(ctx, l); err != nil {
		return err
	}

	if l.Kind == kindNone {
		if l.Privacy, err = r.index.privacy(head); err != nil {
			return err
		}
	}

	if head.Kind == kindDir {
		if err := r.tree.mkdir(l); err != nil {
			return err
		}
		info, err := r.tree.root.Lstat(l.disk)
		if err != nil {
			return failFile(l.Path, err)
		}
		r.renames.created[l.Path] = true
		r.batch.received(fileState{base: head, stamp: stampOf(info), private: isPrivate(info)})
		return nil
	}

	source, err := r.renames.takeSource(ctx, head)
	switch {
	case err != nil:
		return err
	case source != nil:
		r.renames.inheritDirectories(source.Path, l.Path)
		r.downloads.addMove(head, l, source)
	default:
		r.downloads.add(head, l)
	}
	return nil
}

// keepDirectory lets a directory that is not empty win over a deletion or a file. The file
// becomes a conflict copy.
func (r *round) keepDirectory(ctx context.Context, l local, f fileState) error {
	if f.head.Kind == kindFile {
		target, err := r.tree.conflictCopy(f.head)
		if err != nil {
			return err
		}
		if err := r.downloads.copyNow(ctx, f.head, target); err != nil {
			return err
		}
		r.queue.dirty[target.Path] = true
	}

	return r.uploadChange(ctx, l, f)
}

// makeParents creates the missing parents of l and returns l with its path on disk. A file
// in their place becomes a conflict copy.
func (r *round) makeParents(ctx context.Context, l local) (local, error) {
	if l.disk != "" {
		return l, nil
	}

	name := path.Dir(l.Path)
	f, err := r.index.file(name)
	if err != nil {
		return l, err
	}

	parent, err := r.readLocal(ctx, name, f)
	if err != nil {
		return l, err
	}

	if parent, err = r.makeParents(ctx, parent); err != nil {
		return l, err
	}

	if parent.Kind == kindFile {
		if err := r.moveAside(parent); err != nil {
			return l, err
		}
	}

	if parent.Privacy, err = r.index.privacy(record{Path: name}); err != nil {
		return l, err
	}
	if err := r.tree.mkdir(parent); err != nil {
		return l, err
	}

	r.queue.dirty[name] = true
	l.disk = path.Join(parent.disk, path.Base(l.Path))
	return l, nil
}

// remove removes l to apply head. A file whose new name is below or above its own cannot wait
// under that name, so it waits as a conflict copy.
func (r *round) remove(l local, head record) error {
	if e := ends(l.record); len(e) == 0 || !r.renames.ends[e[0]] || !r.renames.ends[e[1]] {
		return r.tree.remove(l)
	}

	for dir := path.Dir(l.Path); head.Kind == kindNone && dir != "."; dir = path.Dir(dir) {
		parent, err := r.index.file(dir)
		if err != nil {
			return err
		}
		if parent.head.sameContent(l.record) {
			head = parent.head
		}
	}

	if head.Kind == kindNone {
		return r.tree.remove(l)
	}

	l.Path = head.Path
	name, err := r.tree.moveAside(l)
	if err != nil {
		return err
	}
	r.queue.dirty[name] = true
	r.renames.sources[l.contentID()] = append(r.renames.sources[l.contentID()], name)
	return nil
}
