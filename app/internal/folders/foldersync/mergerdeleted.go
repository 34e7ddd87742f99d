package foldersync

import "context"

// mergeDeleted handles a joining computer's copy of a deleted path. It returns to the other computers
// only as [ownDeletions] says. But it may be a backup, so it stays unless its content is elsewhere in the folder.
func (m *merger) mergeDeleted(ctx context.Context, l local, f fileState) error {
	d, returns, err := m.deletions.find(m.log.index, f.head, m.device, m.joinPosition)
	if err != nil {
		return err
	}
	if returns && d.twin != "" {
		twin, _ := m.tree.readContext(ctx, d.twin) // its merge reports a failure
		returns = twin.sameContent(l.record)
	}
	if returns {
		return m.bringBack(ctx, l, f, d.last)
	}

	if len(l.Chunks) > 0 {
		current, err := m.isCurrent(l.record)
		if err != nil {
			return err
		}
		if !current {
			return m.queue.postpone(m.log.index, l, errDeleted)
		}
	}
	return m.download(ctx, l, f)
}

// bringBack uploads a deleted path. With the content of its last version, it also gets that
// version's date and permissions, because a copy need not keep them.
func (m *merger) bringBack(ctx context.Context, l local, f fileState, last record) error {
	version := m.newVersion(l.record, f)
	if l.sameContent(last) {
		version.Modified = last.Modified
		version.Executable = last.Executable
		version.Privacy = last.Privacy
		l.change = privacyUnknown
		l.taken &= last.Privacy.mask()
	}

	m.deletions.returned[l.Path] = true
	return m.upload(ctx, l, f, version)
}

// isCurrent caches [index.isCurrent], which is slow for content that many files share.
func (m *merger) isCurrent(v record) (current bool, err error) {
	content := v.contentID()
	current, ok := m.currentContent[content]
	if !ok {
		current, err = m.log.index.isCurrent(v)
		m.currentContent[content] = current
	}
	return current, err
}

// hasJustVanished reports whether a running sync misses a synced file that the round expected to find.
// Another scan must find that removal, so that its deletion can wait; see [removals].
func (m *merger) hasJustVanished(l local, f fileState) bool {
	isMissing := l.Kind == kindNone && f.base.Kind == kindFile && f.hasApplied()
	return isMissing && m.queue.running && !m.queue.work[l.Path].deletion
}
