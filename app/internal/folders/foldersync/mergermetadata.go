package foldersync

import (
	"context"
	"maps"
	"slices"
)

// applyPrivacy makes l private if its new head has become private, and closes a new conflict copy of
// a closed file. Nothing does the reverse. A closed head changes no existing path, because other
// accounts on this computer, such as a web server's, may depend on it.
func (m *merger) applyPrivacy(l local, f fileState) (local, error) {
	if !m.disk.modes || l.Kind == kindNone || l.access == private {
		return l, nil
	}

	hasNewHead := !f.hasApplied() && f.head.Kind == l.Kind
	mayBecomePrivate := f.base.Privacy != private && f.base.Privacy != f.head.Privacy
	isNewCopy := f.base.Kind == kindNone && f.head.Kind == kindNone && conflictOriginal(l.Path) != l.Path
	switch {
	case hasNewHead && mayBecomePrivate:
		return m.restrictLike(l, f.head, private)
	case isNewCopy && l.access == public:
		return m.restrictLike(l, record{Path: l.Path}, closed)
	}
	return l, nil
}

// restrictLike gives l the privacy p if version has it.
func (m *merger) restrictLike(l local, version record, p privacy) (local, error) {
	if found, err := privacyOf(m.log.index, version); err != nil || found != p {
		return l, err
	}
	_ = m.tree.root.Chmod(l.disk, p.restrict(l.info.Mode())) // only its owner may
	return m.tree.stat(l.Path)
}

// withModes completes l with its privacy and executable bit. Only a change of either counts,
// because the umask and the disk also decide them.
func (m *merger) withModes(l local, f fileState) local {
	newer := f.head
	if f.hasApplied() || f.head.Kind != l.Kind {
		newer = f.base
	}

	known := f.base.Kind == l.Kind
	unrecorded := f.upgraded && f.stamp == stampUnknown
	unchanged := !known || l.access == f.access || unrecorded
	lacksAccess := !known || f.access == privacyUnknown // at a join, or after an upgrade
	mayBeClosedEarlier := newer.Kind == l.Kind && lacksAccess && m.disk.modes
	switch {
	case l.Kind == kindNone:
	case mayBeClosedEarlier && !isPrivate(l.info):
		l = l.withEarlierAccess(f, newer.Privacy)
	case newer.Kind == l.Kind && (unchanged || !m.disk.modes):
		l.Privacy = newer.Privacy
	case m.disk.modes:
		l.Privacy = l.access
	case l.Kind == kindDir:
		l.Privacy = m.renames.lostDirs.privacy(l.Path)
	}

	if !m.disk.modes {
		l.Executable = l.Kind == kindFile && newer.Executable
	} else if known && l.Executable == f.executable {
		l.Executable = f.base.Executable
	}
	return l
}

// adopt makes a head with the content of l its base, and gives l the head's time.
func (m *merger) adopt(l local, f fileState) {
	state := l.syncedAs(f.head)
	if isNew := !f.isSynced(); isNew && l.Kind == kindDir {
		m.batch.dates.received[l.Path] = true
	} else if isNew && l.Kind == kindFile && l.Modified != f.head.Modified {
		state = m.tree.redate(l, f.head)
		if state.modified != l.Modified {
			m.batch.status.Received++
		}
	}
	m.batch.bases = append(m.batch.bases, state)
	m.batch.changed = m.batch.changed || !f.isSynced()

	rewritten := f.stamp != stampUnknown && f.stamp != l.stamp // as by "cp -p"
	if !f.isSynced() || rewritten {
		m.batch.adopted = append(m.batch.adopted, f.head)
	}
}

// dateDirectories sends and sets the times of directories, once their files are in place.
func (m *merger) dateDirectories(ctx context.Context) error {
	names := slices.Collect(maps.Keys(m.batch.dates.changed))
	names = slices.AppendSeq(names, maps.Keys(m.batch.dates.received))
	slices.Sort(names)
	changed := maps.Clone(m.batch.dates.changed)

	for _, name := range slices.Compact(names) {
		f, err := m.log.index.file(name)
		if err != nil {
			return err
		}
		if f.head.Kind != kindDir || f.isUnsent() {
			continue
		}

		l, _ := m.tree.stat(name) // the next scan reports a failure
		switch {
		case l.Kind != kindDir || l.Modified == f.head.Modified:
		case changed[name] && f.isSynced():
			m.batch.dates.sent[name] = true
			if err := m.uploadChange(ctx, m.withModes(l, f), f); err != nil {
				return err
			}
		case m.batch.dates.received[name] && f.head.Modified != 0:
			setModified(m.tree.root, l.disk, f.head.Modified)
		}
	}
	return nil
}
