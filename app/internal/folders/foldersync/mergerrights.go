package foldersync

import (
	"io/fs"
	"path"
	"runtime"
)

// withRights completes l with its rights and with the privacy of its next version, unless it has
// them. Only a change of access counts, because the umask and the disk also decide the mode.
func (m *merger) withRights(l local, f fileState) local {
	if l.Kind == kindNone || l.inode != inodeUnseen {
		return l
	}

	newer := f.newer(l.Kind)
	hasVersion := newer.Kind == l.Kind
	if !m.disk.modes {
		l.inode = inodeUnknown
		if hasVersion {
			l.Privacy = newer.Privacy
		} else if l.Kind == kindDir {
			l.Privacy = m.renames.lostDirs.privacy(l.Path)
		}
		return l
	}

	inode := m.tree.identify(l.location)
	level := newer.Privacy
	prior := f.unloggedRights()
	switch {
	case !hasVersion:
		level, prior = m.renames.oldRights.find(l, inode)
	case f.base.Kind != l.Kind:
		prior = rights{}.assume(l.access, level)
	}

	// Releases up to 0.12 have recorded only whether a path was private, and the first ones not even that.
	unrecorded := f.upgraded && f.stamp == stampUnknown
	if prior.access == privacyUnknown && (unrecorded || !isPrivate(l.info)) {
		prior = prior.assume(l.access, level)
	}

	if f.base.Restored && f.base.Computer == m.author.computer { // no device is the author of a restore
		prior.taken |= f.base.Privacy.mask() & prior.access.mask()
	}

	// Once another computer has opened the path, an edit here must not make all copies private again.
	if after := prior.levelAfter(level); after != private && after != privacyUnknown {
		prior.taken &= closed.mask()
	}

	l.rights = prior.observe(l.access, inode, level)
	l.Privacy = l.levelAfter(level)
	if hasVersion { // a rename keeps its level
		l.Privacy = l.Privacy.orStricter(maskLevel(l.taken & l.access.mask()))
	}
	return l
}

// applyRights changes the mode of l as its new head asks.
func (m *merger) applyRights(l local, f fileState) (local, error) {
	isNewCopy := f.base.Kind == kindNone && f.head.Kind == kindNone && conflictOriginal(l.Path) != l.Path
	switch {
	case !m.disk.modes || l.Kind == kindNone:
		return l, nil
	case isNewCopy:
		return m.closeConflictCopy(l, f)
	}

	// A path that was renamed here still follows the head of its old name.
	source := f
	if f.newer(l.Kind).Kind != l.Kind && len(m.renames.oldRights.behind) > 0 {
		source = m.renames.oldRights.behind[m.tree.identify(l.location)]
	}
	if source.hasApplied() || source.head.Kind != l.Kind {
		return l, nil
	}

	l, author, err := m.planModeChange(l, source, source.head)
	mode := l.modeChange.apply(l.info.Mode())
	if err != nil || mode == l.info.Mode() {
		return l, err
	}

	if l, err = m.tree.chmod(l, mode); err != nil {
		return l, err
	}
	m.closings.note(l, author)

	// The content may have to wait, and the next round must not take the new mode for the user's chmod.
	if f.base.Kind == l.Kind {
		f.rights = l.rights
		m.batch.bases = append(m.batch.bases, f)
	}
	return l, nil
}

// closeConflictCopy makes a new conflict copy as closed as its original, whose copy here may have been open.
func (m *merger) closeConflictCopy(l local, f fileState) (local, error) {
	p, err := privacyOf(m.log.index, record{Path: l.Path})
	if err != nil || !p.exceeds(l.access) {
		return l, err
	}

	l, err = m.tree.chmod(l, p.restrict(l.info.Mode()))
	if err == nil && p.exceeds(l.access) { // it is another account's file, but its copies can be closed
		l = m.withRights(l, f)
		l.Privacy = p
	}
	return l, err
}

// planModeChange completes l, an existing copy with the row f, with the change that head makes to its
// mode and with its rights after that change. head can also be at a new name of l. author is the
// computer that closes the copy, if any.
func (m *merger) planModeChange(l local, f fileState, head record) (_ local, author string, err error) {
	l = m.withRights(l, f)
	if !m.disk.modes {
		return l, "", nil
	}

	c, err := readChmods(m.log.index, l, f, head)
	if err != nil {
		return l, "", err
	}

	if c.unseen != privacyUnknown && !l.isPending() {
		l.change = closingMarks[c.unseen]
	}

	switch {
	case c.closedTo.exceeds(l.access):
		l.modeChange.limit = c.closedTo
		l.withheld |= l.info.Mode() & c.closedTo.mask()
		if l.change.opens() { // it has not reached the log, and the restriction wins
			l.change = privacyUnknown
		}
	case c.closedTo == l.access && l.access.exceeds(f.access): // an interrupted sync has closed it
		l.change = f.unloggedRights().change
		l.taken = f.taken
	case c.openedTo != privacyUnknown:
		released := c.openedTo.restrict(l.withheld)
		l.modeChange.grant = released &^ m.tree.creationMask(path.Dir(l.disk))
		l.withheld &^= released
	}

	l.Privacy = l.Privacy.orStricter(l.modeChange.limit)
	return l, c.author, nil
}

// withNewRights completes l, a free path, with the privacy and the rights with which head arrives there.
func (m *merger) withNewRights(l local, head record) (_ local, err error) {
	l.Privacy, err = privacyOf(m.log.index, head)
	if err != nil || !l.Privacy.exceeds(public) {
		return l, err
	}

	if !m.tree.former[l.Path].isFile() { // or the mode is that of the user's file
		l.withheld = l.Privacy.mask()
	}
	l.taken, err = loggedRestriction(m.log.index, head, m.device) // the path may have been left off
	return l, err
}

// inheritRights returns l, a free path for head, with the rights of the copy that head renames.
func (m *merger) inheritRights(l, old local, head record) (local, error) {
	l.withheld = 0 // the mode of old may be the user's choice

	f, err := m.log.index.file(old.Path)
	if err != nil || f.base.Kind != old.Kind {
		return l, err
	}

	old, author, err := m.planModeChange(old, f, head)
	l.rights = old.rights
	l.modeChange = old.modeChange
	l.access = l.access.orStricter(l.modeChange.limit)
	m.closings.note(l, author)
	return l, err
}

// inheritDirectories gives the new directories above a moved file the local metadata of the
// deleted directories above its old name.
func (m *merger) inheritDirectories(from, to string) error {
	for runtime.GOOS != "windows" {
		from = path.Dir(from)
		to = path.Dir(to)
		if !m.renames.created[to] || !m.queue.work[from].deletion {
			break
		}
		delete(m.renames.created, to)

		if err := m.inheritDirectory(from, to); err != nil {
			return err
		}
	}
	return nil
}

// inheritDirectory ignores failures of the disk, which leave the directory like any new one.
func (m *merger) inheritDirectory(from, to string) error {
	old, _ := m.tree.stat(from)
	dir, _ := m.tree.stat(to)
	f, err := m.log.index.file(to)
	if err != nil || old.Kind != kindDir || dir.Kind != kindDir {
		return err
	}

	dir, err = m.inheritRights(dir, old, f.head)
	if err != nil {
		return err
	}

	if file, err := m.tree.root.Open(dir.disk); err == nil {
		if mode, err := m.tree.copyMetadata(file, old.location); err == nil {
			mode |= 0o700 | old.info.Mode()&(fs.ModeSetgid|fs.ModeSticky)
			_ = file.Chmod(dir.modeChange.apply(mode))
		}
		_ = file.Close() // nothing was written
	}

	if state, err := m.tree.dirState(dir, f.head); err == nil {
		m.batch.bases = append(m.batch.bases, state)
	}
	return nil
}
