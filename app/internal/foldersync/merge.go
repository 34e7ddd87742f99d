package foldersync

import (
	"context"
	"time"
)

// merge reconciles three states of a path: the local file, the base from which it derives,
// and the stream's head. docs/design/sync.md lists the rules.
func (r *round) merge(ctx context.Context, name string) error {
	f, err := r.index.file(name)
	if err != nil {
		return err
	}

	l, err := r.readLocal(name, f)
	if l.info == nil && f.head.Kind == kindNone && f.base.Kind == kindNone && f.head.Vector.after(f.base.Vector) {
		// The file never existed here, so it does not matter whether its name is valid.
		r.bases = append(r.bases, fileState{base: f.head})
		return nil
	}
	if err != nil || r.ignore.excludes(l.record) {
		return err
	}

	switch head, base := f.head, f.base; {
	case base.Vector.after(head.Vector) && l.matches(base): // never sent, or lost by the relay
		return r.upload(ctx, l, base)
	case base.Vector.after(head.Vector):
		return r.uploadChange(ctx, l, f)
	case l.matches(head):
		if head.Vector != nil {
			r.bases = append(r.bases, l.syncedAs(head))
		}
		return nil
	case base.Vector.includes(head.Vector) && head.matches(base): // only a local change
		return r.uploadChange(ctx, l, f)
	case l.Kind == kindNone: // new, or an edit wins over the local deletion
		return r.download(ctx, l, f)
	}

	return r.mergeExisting(ctx, l, f)
}

// mergeExisting handles a new head for a path that exists locally with other content.
func (r *round) mergeExisting(ctx context.Context, l local, f fileState) error {
	head, base := f.head, f.base
	descends := head.Vector.after(base.Vector)
	if descends && l.sameContent(base) {
		if err := r.ensureInHistory(ctx, l, base); err != nil {
			return err
		}
		return r.download(ctx, l, f)
	}

	// The base lags behind the file after a crash, and is missing after joining.
	outdated, err := r.index.hasVersion(l.Path, func(v record) bool {
		return l.sameContent(v) && head.Vector.includes(v.Vector) && !base.Vector.includes(v.Vector)
	})
	switch {
	case err != nil:
		return err
	case head.Kind == kindNone && (!outdated || base.Kind == kindNone): // an edit wins over a deletion
		return r.uploadChange(ctx, l, f)
	case outdated, l.Kind == kindDir, l.sameContent(head):
		return r.download(ctx, l, f)
	case descends && head.sameContent(base): // the head has no new content
		return r.uploadChange(ctx, l, f)
	}

	if err := r.tree.checkSize(head.size()); err != nil {
		return failFile(l.Path, err)
	}

	if err := r.moveAside(l); err != nil {
		return err
	}

	return r.download(ctx, l.removed(), f)
}

// readLocal reads a path and completes it with what its base knows.
func (r *round) readLocal(name string, f fileState) (local, error) {
	l, err := r.tree.read(name)
	// Only a change of the bit counts, because not every file system stores it.
	if l.Kind == kindFile && f.base.Kind == kindFile && l.Executable == f.executable {
		l.Executable = f.base.Executable
	}
	l.Computer = r.options.Computer
	if l.sameContent(f.base) {
		l.Computer = f.base.Computer
	}
	return l, err
}

// uploadChange uploads l as a new version that replaces both the base and the head.
func (r *round) uploadChange(ctx context.Context, l local, f fileState) error {
	version := l.record
	version.Vector = successor(f.base.Vector, f.head.Vector, r.marker.Device)
	version.Computer = r.options.Computer
	version.Synced = time.Now().Unix()
	return r.upload(ctx, l, version)
}

// ensureInHistory uploads a file that is about to be replaced if the relay has lost it.
func (r *round) ensureInHistory(ctx context.Context, l local, base record) error {
	if found, err := r.index.hasVersion(l.Path, l.sameContent); found || err != nil || l.Kind != kindFile {
		return err
	}
	if err := r.upload(ctx, l, base); err != nil {
		return err
	}
	if err := r.commit(ctx); err != nil {
		return err
	}
	return failFile(l.Path, r.uploadErr)
}

// moveAside renames a file to a conflict copy, which the next round uploads.
func (r *round) moveAside(l local) error {
	name, err := r.tree.moveAside(l)
	if err != nil {
		return err
	}
	r.dirty[name] = true
	r.crashPoint()
	return nil
}
