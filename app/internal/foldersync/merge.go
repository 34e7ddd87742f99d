package foldersync

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"path"
	"slices"

	"hearth/relay/client"
)

// hasApplied reports whether the base is the head, or descends from it.
func (f fileState) hasApplied() bool { return f.base.Vector.includes(f.head.Vector) }

// isUnsent reports whether the base was never sent, or the relay has lost it.
func (f fileState) isUnsent() bool { return f.base.Vector.after(f.head.Vector) }

// isNeedlessDeletion reports whether the head deletes a path that does not exist here.
func (f fileState) isNeedlessDeletion() bool {
	return f.head.Kind == kindNone && f.base.Kind == kindNone && f.head.Vector.after(f.base.Vector)
}

// hasLostPrivacy reports whether a private base has lost a race against a head that is not.
func (f fileState) hasLostPrivacy() bool {
	return f.base.Privacy == private && f.head.Privacy != private && !f.head.Vector.includes(f.base.Vector)
}

// merge reconciles three states of a path: the local file, the base from which it derives,
// and the stream's head. docs/design/sync.md lists the rules.
func (r *round) merge(ctx context.Context, name string) error {
	f, err := r.index.file(name)
	if err != nil {
		return err
	}

	l, err := r.tree.stat(name)
	if l.info == nil && f.isNeedlessDeletion() {
		// The file never existed here, so it does not matter whether its name is valid.
		r.batch.bases = append(r.batch.bases, fileState{base: f.head})
		return nil
	}
	if errors.Is(err, errTooLarge) {
		r.markOutgrown(l, f)
	}
	if err != nil || r.ignore.excludes(l.record) {
		return err
	}

	if err := r.queue.checkDue(r.replica, l, f); err != nil {
		if errors.Is(err, client.ErrQuota) && r.uploads.refusal == nil {
			r.uploads.refusal = errors.Unwrap(err) // the folder keeps showing it
		}
		return err
	}

	if l, err = r.applyPrivacy(l, f); err != nil {
		return err
	}

	if l, err = r.readForUpload(ctx, l, f); err != nil {
		return err
	}

	switch head, base := f.head, f.base; {
	case f.isUnsent() && l.matches(base) && !l.touched(f):
		return r.upload(ctx, l, base)
	case f.isUnsent():
		return r.uploadChange(ctx, l, f)
	case l.matches(head) && f.hasApplied() && l.touched(f):
		return r.uploadChange(ctx, l, f)
	case l.matches(head) && f.hasLostPrivacy():
		l.Privacy = private
		return r.uploadChange(ctx, l, f)
	case l.matches(head):
		if head.Vector != nil {
			r.adopt(l, f)
		}
		if len(r.damaged) > 0 {
			return r.uploads.addChunks(ctx, r.tree, l)
		}
		return nil
	case f.hasApplied() && head.matches(base): // only a local change
		return r.uploadChange(ctx, l, f)
	case l.Kind == kindNone && base.Vector == nil: // new
		return r.download(ctx, l, f)
	}

	return r.mergeExisting(ctx, l, f)
}

// mergeExisting handles a new head for a path whose local state differs from it.
func (r *round) mergeExisting(ctx context.Context, l local, f fileState) error {
	head, base := f.head, f.base
	n, err := r.lineage(l, f)
	if err != nil {
		return err
	}

	keep, err := r.mustKeep(ctx, l, n)
	if err != nil {
		return err
	}

	unchanged := n.descends && l.sameContent(base)
	deletedBeforeJoin := head.Kind == kindNone && n.joining && n.ancestor
	switch {
	case keep && head.Kind == kindNone:
		return r.uploadChange(ctx, l, f) // which refuses purged content
	case keep:
		return r.resolveConflict(ctx, l, f)
	case l.Kind == kindNone && n.nothingNew:
		return r.uploadChange(ctx, l, f)
	case l.Kind == kindNone: // an edit wins over the local deletion
		return r.download(ctx, l, f)
	case unchanged, n.applied: // after a crash, the base lags behind the file
		return r.download(ctx, l, f)
	case deletedBeforeJoin && !r.uploadsAgain(l.Path):
		return r.keepDeleted(ctx, l, f)
	case head.Kind == kindNone: // an edit wins over a deletion
		return r.uploadChange(ctx, l, f)
	case l.sameContent(head):
		return r.download(ctx, l, f)
	case l.Kind == kindFile && (n.resuming && head.Kind == kindFile || n.nothingNew):
		return r.uploadChange(ctx, l, f)
	}

	return r.mergeConcurrent(ctx, l, f)
}

// mustKeep reports whether l must stay in the folder, whatever the head says: its content was
// replaced while it was lost, or it is purged and the relay no longer has it.
func (r *round) mustKeep(ctx context.Context, l local, n lineage) (bool, error) {
	purged, err := r.index.isPurged(l.record)
	if err != nil || !purged && !n.unseen {
		return false, err
	}

	c, err := r.custody(ctx, l, record{}) // an upload then knows the damaged blobs
	return n.unseen || c != stored, err
}

// mergeConcurrent handles a local change that the head's author has not seen. The head keeps
// the name, unless the relay has lost its content.
func (r *round) mergeConcurrent(ctx context.Context, l local, f fileState) error {
	if err := r.tree.checkSize(f.head.size()); err != nil {
		return failFile(l.Path, err)
	}

	c, err := r.custodyOf(ctx, f.head, record{})
	switch {
	case err != nil:
		return err
	case c == stored && l.Kind == kindDir:
		return r.download(ctx, l, f)
	case c == stored:
		return r.resolveConflict(ctx, l, f)
	case r.downloads.foundLosses():
		r.queue.dirty[l.Path] = true
		return nil
	}

	version := r.newVersion(l.record, f)
	version.Lost = new(f.head.contentID())
	r.batch.dates.changed[path.Dir(l.Path)] = true
	return r.upload(ctx, l, version)
}

// keepDeleted handles a joining computer's copy of a deleted path. It must not return to the
// others, but it may be a backup, so it stays unless its content is elsewhere in the folder.
func (r *round) keepDeleted(ctx context.Context, l local, f fileState) error {
	if len(l.Chunks) > 0 {
		if current, err := r.isCurrent(l.record); !current {
			return cmp.Or(err, r.queue.postpone(r.index, l, errDeleted))
		}
	}
	return r.download(ctx, l, f)
}

// isCurrent caches [index.isCurrent], which is slow for content that many files share.
func (r *round) isCurrent(v record) (current bool, err error) {
	content := v.contentID()
	current, ok := r.current[content]
	if !ok {
		current, err = r.index.isCurrent(v)
		r.current[content] = current
	}
	return current, err
}

// resolveConflict keeps l as a conflict copy and applies the head.
func (r *round) resolveConflict(ctx context.Context, l local, f fileState) error {
	if err := r.tree.checkSize(f.head.size()); err != nil {
		return failFile(l.Path, err)
	}

	if err := r.moveAside(l); err != nil {
		return err
	}

	return r.download(ctx, l.removed(), f)
}

// readLocal reads a path and completes it with what its base knows.
func (r *round) readLocal(ctx context.Context, name string, f fileState) (local, error) {
	l, err := r.tree.stat(name)
	if err != nil {
		return l, err
	}
	return r.readContent(l, f, func(chunk, []byte) error { return ctx.Err() })
}

// readForUpload completes l like readLocal. If any new content can only be uploaded, it does
// that on the way, so that the file is read once.
func (r *round) readForUpload(ctx context.Context, l local, f fileState) (local, error) {
	direct := l.Kind == kindFile && r.index.format() == format2 && f.hasApplied()
	if direct && l.info.Size() > r.uploads.limit && !r.renames.deletes { // saves reading what cannot be sent
		return l, r.uploads.refuse(l)
	}

	if direct {
		purges, err := r.index.purges("size = ?", l.info.Size())
		if err != nil {
			return l, err
		}
		direct = len(purges) == 0
	}

	return r.readContent(l, f, func(c chunk, data []byte) error {
		if !direct || ctx.Err() != nil {
			return ctx.Err()
		}
		r.progress.advance(int64(c.Size))
		if lacks, err := r.uploads.lacks(c); !lacks {
			return err
		}
		return r.uploads.store(ctx, l, c, data)
	})
}

func (r *round) readContent(l local, f fileState, visit func(chunk, []byte) error) (_ local, err error) {
	l.Chunks, err = r.tree.split(l, visit)
	l = r.withModes(l, f)
	l.Computer = r.computer
	if l.sameContent(f.base) {
		l.Computer = f.base.Computer
	}
	return l, err
}

// uploadChange uploads l as a new version.
func (r *round) uploadChange(ctx context.Context, l local, f fileState) error {
	r.batch.dates.changed[path.Dir(l.Path)] = true
	return r.upload(ctx, l, r.newVersion(l.record, f))
}

// newVersion returns a version by this computer that replaces both the base and the head.
func (r *round) newVersion(content record, f fileState) record {
	version := content
	version.Vector = successor(f.base.Vector, f.head.Vector, r.marker.Device)
	version.Previous = max(f.base.Vector[r.marker.Device], f.head.Vector[r.marker.Device])
	version.Computer = r.computer
	version.Synced = r.started.Unix()
	version.Run = r.runID
	version.Restored = false
	version.Lost = nil
	return version
}

// markOutgrown tells the other computers that a synced file has grown past the size limit.
func (r *round) markOutgrown(l local, f fileState) {
	synced := f.head.Kind == kindFile && maps.Equal(f.base.Vector, f.head.Vector)
	isNews := !f.head.Outgrown && f.head.size() != l.info.Size()
	if !synced || !isNews || r.uploads.paused != nil {
		return
	}

	f.base = r.newVersion(f.head, f)
	f.base.Outgrown = true
	f.stamp = stampUnknown
	r.uploads.versions = append(r.uploads.versions, f)
}

// moveAside renames a file to a conflict copy, which the next round uploads.
func (r *round) moveAside(l local) error {
	name, err := r.tree.moveAside(l)
	if err != nil {
		return err
	}
	r.queue.dirty[name] = true
	r.crashPoint()
	return nil
}

// upload adds a version with the content of l to the batch, and makes it the base.
func (r *round) upload(ctx context.Context, l local, version record) error {
	purged, err := r.isPurged(l)
	if err != nil {
		return err
	}
	if purged {
		return r.queue.postpone(r.index, l, errPurged)
	}

	if err := r.uploads.addChunks(ctx, r.tree, l); err != nil || r.uploads.paused != nil {
		return err
	}

	r.uploads.versions = append(r.uploads.versions, l.syncedAs(version))
	return nil
}

// isPurged reports whether l holds purged content that must not be uploaded. The user can ask
// for it, and content that was given up as lost is welcome.
func (r *round) isPurged(l local) (bool, error) {
	purged, err := r.index.isPurged(l.record)
	if !purged || r.uploadsAgain(l.Path) {
		return false, err
	}

	f, err := r.index.file(l.Path)
	return !f.head.replacesLost(l.record), err
}

// uploadsAgain reports whether the user has asked to upload a purged or deleted path.
func (r *round) uploadsAgain(name string) bool {
	return slices.ContainsFunc(r.options.UploadPurged, func(dir string) bool { return within(name, dir) })
}
