package foldersync

import (
	"cmp"
	"context"
	"errors"
	"path"
	"slices"
)

// readForUpload completes l like readLocal. If any new content can only be uploaded, it does
// that on the way, so that the file is read once.
func (m *merger) readForUpload(ctx context.Context, l local, f fileState) (local, error) {
	j := m.transfers.result(l)
	if j != nil && j.err != nil {
		return l, j.err
	}

	// Without change times, an edit since can have kept the stamp, and a head must not replace it.
	if j != nil && j.content() != nil && (f.hasApplied() || m.disk.changeTimes) {
		l.Chunks = j.content()
		l.stamp = j.file.stamp // which was taken before the reading
		return m.withBase(l, f), nil
	}

	direct := l.Kind == kindFile && m.log.index.format() == format2 && f.hasApplied()
	if direct && l.info.Size() > m.uploads.limit && !m.renames.deletes { // saves reading what cannot be sent
		return l, m.uploads.refuse(l)
	}

	if direct {
		purges, err := m.log.index.purges("size = ?", l.info.Size())
		if err != nil {
			return l, err
		}
		direct = len(purges) == 0
	}

	// A renamed file is only hashed, and in this round, so that both names change together.
	if direct && m.isLarge(l.Path, l.info.Size()) {
		direct = !m.renames.sizes[l.info.Size()]
	}
	if m.metered && l.Kind == kindFile && l.info.Size() == f.base.size() { // it may have no content that must wait
		direct = direct && l.info.Size() <= waitSize
	}
	if direct {
		if err := m.uploadLater(l); err != nil {
			return l, err
		}
	}

	return m.readContent(l, f, func(c chunk, data []byte) error {
		if !direct || ctx.Err() != nil {
			return ctx.Err()
		}
		if lacks, err := m.uploads.lacks(c); err != nil || !lacks {
			return err
		}
		return m.uploads.store(ctx, l, c, data)
	})
}

// uploadChange uploads l as a new version.
func (m *merger) uploadChange(ctx context.Context, l local, f fileState) error {
	m.batch.dates.changed[path.Dir(l.Path)] = true
	return m.upload(ctx, l, f, m.newVersion(l.record, f))
}

// newVersion returns a version by this computer that replaces both the base and the head.
func (m *merger) newVersion(content record, f fileState) record {
	version := content
	version.Vector = successor(f.base.Vector, f.head.Vector, m.device)
	version.Previous = max(f.base.Vector[m.device], f.head.Vector[m.device])
	version.Computer = m.author.computer
	version.Synced = m.foundAt
	if content.Kind == kindNone { // both halves of a rename belong to one change
		version.Synced = cmp.Or(m.renames.newNameTime(f.base), m.foundAt)
	}
	version.Run = m.author.run
	version.Restored = false
	version.Lost = nil
	return version
}

// markOutgrown tells the other computers that a synced file has grown past the size limit.
func (m *merger) markOutgrown(l local, f fileState) {
	synced := f.head.Kind == kindFile && f.isSynced()
	isNews := !f.head.Outgrown && f.head.size() != l.info.Size()
	if !synced || !isNews {
		return
	}

	f.base = m.newVersion(f.head, f)
	f.base.Outgrown = true
	f.rights = f.unloggedRights()
	f.stamp = stampUnknown
	m.uploads.addVersion(f)
}

// upload adds a version with the content of l to the batch, and makes it the base.
func (m *merger) upload(ctx context.Context, l local, f fileState, version record) error {
	purged, err := m.isPurged(l)
	if err != nil {
		return err
	}
	if purged {
		return m.queue.postpone(m.log.index, l, errPurged)
	}

	if err := m.sendChunks(ctx, l); err != nil {
		return err
	}
	if err := m.deleteThumbnails(ctx, f.head, version); err != nil {
		return err
	}

	version.Modified = widenModified(m.tree.root, l.disk, version.Modified)
	m.renames.noteSent(version)
	l.isSent = true
	m.uploads.addVersion(l.syncedAs(version))
	return nil
}

// deleteThumbnails adds the deletions of a directory's synced thumbnails to the batch, if version
// replaces that directory, which is head. A computer that still syncs them would otherwise bring it back.
func (m *merger) deleteThumbnails(ctx context.Context, head, version record) error {
	if head.Kind != kindDir || version.Kind == kindDir || !version.hasAncestors() {
		return nil
	}

	names, err := m.syncedThumbnails(version.Path)
	if err != nil {
		return err
	}

	for _, name := range slices.Backward(names) {
		f, err := m.log.index.file(name)
		if err != nil {
			return err
		}

		m.uploads.addVersion(fileState{base: m.newVersion(record{Path: name}, f)})
		if err := m.batch.commitIfFull(ctx); err != nil {
			return err
		}
	}
	return nil
}

// syncedThumbnails returns the excluded thumbnails that the log has for dir, with parents first.
func (m *merger) syncedThumbnails(dir string) (names []string, err error) {
	for _, child := range thumbnailDirs {
		err := m.log.index.headsWithin(path.Join(dir, child), func(head record) {
			reason := m.ignore.checkWithinNAS(head.Path, head.Kind == kindDir)
			if head.Kind != kindNone && errors.Is(reason, errThumbnails) {
				names = append(names, head.Path)
			}
		})
		if err != nil {
			return nil, err
		}
	}
	return names, nil
}

// sendChunks adds the chunks of l that the stream lacks to the batch, or leaves them to a transfer.
func (m *merger) sendChunks(ctx context.Context, l local) error {
	if m.isLarge(l.Path, l.size()) {
		lacks, err := m.uploads.lacksAny(l.record)
		if err != nil || !lacks {
			return err
		}
		if err := m.uploadLater(l); err != nil {
			return err
		}
	}
	return m.uploads.addChunks(ctx, m.tree, l)
}

// isPurged reports whether l holds purged content that must not be uploaded. The user can ask
// for it, and content that was given up as lost is welcome.
func (m *merger) isPurged(l local) (bool, error) {
	purged, err := m.log.index.isPurged(l.record)
	if err != nil || !purged || m.uploadsAgain(l.Path) {
		return false, err
	}

	f, err := m.log.index.file(l.Path)
	return !f.head.replacesLost(l.record), err
}

// uploadsAgain reports whether the user has asked to upload a purged or deleted path.
func (m *merger) uploadsAgain(name string) bool {
	return slices.ContainsFunc(m.uploadPurged, func(dir string) bool { return within(name, dir) })
}
