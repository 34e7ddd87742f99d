package foldersync

import (
	"context"
	"errors"
	"io/fs"
	"path"
)

// download replaces l with the head. The caller has checked that l holds no unsynced content.
func (r *round) download(ctx context.Context, l local, f fileState) (err error) {
	head := f.head
	if r.ignore.excludes(head) {
		return nil
	}

	if err := r.tree.checkSize(head.size()); err != nil {
		return failFile(l.Path, err)
	}

	if l.Kind != kindNone && l.Kind != head.Kind {
		err := r.tree.remove(l)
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
		r.received(fileState{base: head})
		return nil
	}

	if l, err = r.makeParents(l); err != nil {
		return err
	}

	if head.Kind == kindDir {
		if err := r.tree.mkdir(l); err != nil {
			return err
		}
		r.received(fileState{base: head, stamp: stampDir})
		return nil
	}

	s, err := r.tree.stage(head, l, r.fetcher.source(ctx, l.Path))
	if err != nil {
		return err
	}

	r.staged = append(r.staged, s)
	r.stagedBytes += head.size()
	return nil
}

// received records that a head has been applied.
func (r *round) received(f fileState) {
	r.bases = append(r.bases, f)
	r.status.Received++
	r.again = r.again || isIgnoreFile(f.base.Path) // to apply the new rules
}

// keepDirectory lets a directory that is not empty win over a deletion or a file. The file
// becomes a conflict copy.
func (r *round) keepDirectory(ctx context.Context, l local, f fileState) error {
	if f.head.Kind == kindFile {
		target, err := r.tree.conflictCopy(f.head)
		if err != nil {
			return err
		}
		s, err := r.tree.stage(f.head, target, r.fetcher.source(ctx, l.Path))
		if err != nil {
			return err
		}
		r.tree.syncStaged(s)
		if _, err := r.tree.install(s); err != nil {
			return err
		}
		r.dirty[target.Path] = true
	}

	return r.uploadChange(ctx, l, f)
}

// makeParents creates the missing parents of l and returns l with its path on disk. A file
// in their place becomes a conflict copy.
func (r *round) makeParents(l local) (local, error) {
	if l.disk != "" {
		return l, nil
	}

	name := path.Dir(l.Path)
	f, err := r.index.file(name)
	if err != nil {
		return l, err
	}

	parent, err := r.readLocal(name, f)
	if err != nil {
		return l, err
	}

	if parent, err = r.makeParents(parent); err != nil {
		return l, err
	}

	if parent.Kind == kindFile {
		if err := r.moveAside(parent); err != nil {
			return l, err
		}
	}

	if err := r.tree.mkdir(parent); err != nil {
		return l, err
	}

	r.dirty[name] = true
	l.disk = path.Join(parent.disk, path.Base(l.Path))
	return l, nil
}
