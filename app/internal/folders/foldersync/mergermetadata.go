package foldersync

import (
	"context"
	"maps"
	"slices"
)

// withModes completes l with its rights and executable bit. Only a change of that bit counts,
// because the disk also decides it.
func (m *merger) withModes(l local, f fileState) local {
	l = m.withRights(l, f)

	if !m.disk.modes {
		l.Executable = l.Kind == kindFile && f.newer(l.Kind).Executable
	} else if f.base.Kind == l.Kind && l.Executable == f.executable {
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
