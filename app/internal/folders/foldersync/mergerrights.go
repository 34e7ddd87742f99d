package foldersync

import (
	"cmp"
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
		l.Privacy = l.Privacy.orStricter(maskLevel(l.taken))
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
		return m.closeConflictCopy(l)
	case f.hasApplied() || f.head.Kind != l.Kind:
		return l, nil
	}

	l, author, err := m.planModeChange(l, f, f.head)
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

// closeConflictCopy closes a new conflict copy of a closed file, whose copy here may have been open.
func (m *merger) closeConflictCopy(l local) (local, error) {
	p, err := privacyOf(m.log.index, record{Path: l.Path})
	if err != nil || p != closed || l.access != public {
		return l, err
	}
	return m.tree.chmod(l, closed.restrict(l.info.Mode()))
}

// planModeChange completes l, an existing copy with the row f, with the change that head makes to its
// mode and with its rights after that change. head can also be at a new name of l. author is the
// computer that closes the copy, if any.
func (m *merger) planModeChange(l local, f fileState, head record) (_ local, author string, err error) {
	l = m.withRights(l, f)
	if !m.disk.modes {
		return l, "", nil
	}

	level := head.Privacy
	if level == privacyUnknown && f.base.Privacy != privacyUnknown {
		if level, err = lastPrivacy(m.log.index, head); err != nil {
			return l, "", err
		}
	}

	var c chmods
	mayClose := level.exceeds(l.access) || level.exceeds(f.access)
	mayOpen := level.restrict(l.withheld) != 0
	if mayClose || mayOpen {
		if c, err = readChmods(m.log.index, f, head); err != nil {
			return l, "", err
		}
	}

	// A rename keeps the level. So a stricter level at a new name is that of a chmod, or of another original.
	becomesPrivate := level == private && f.base.Privacy != private
	isStricterName := head.Path != l.Path && mayClose && level.exceeds(c.oldLevel)
	if (becomesPrivate || isStricterName) && level.exceeds(c.closedTo) {
		c.closedTo = level
		c.author = head.Computer
	}
	if c.closedTo.exceeds(level) {
		c.closedTo = level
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
		released := level.orStricter(c.openedTo).restrict(l.withheld)
		l.modeChange.grant = released &^ m.tree.creationMask(path.Dir(l.disk))
		l.withheld &^= released
	}

	l.Privacy = l.Privacy.orStricter(l.modeChange.limit)
	return l, c.author, nil
}

// chmods is the sum of the marks that a copy has not followed yet.
type chmods struct {
	closedTo, openedTo privacy
	author             string  // of closedTo
	oldLevel           privacy // the last level of the copy's own path
}

// readChmods reads the marks between the base and the head of f, and those of next if that is at a new name.
func readChmods(x *index, f fileState, next record) (c chmods, err error) {
	read := func(base, head record) error {
		return x.versions(head.Path, func(v record, _ uint64) error {
			switch {
			case !head.Vector.includes(v.Vector) || base.Vector.includes(v.Vector):
			case v.Privacy.isMark():
				c.add(v)
			case v.Path == f.head.Path:
				c.oldLevel = cmp.Or(v.Privacy, c.oldLevel)
			}
			return nil
		})
	}

	c.oldLevel = f.base.Privacy
	if err := read(f.base, f.head); err != nil || next.Path == f.head.Path {
		return c, err
	}
	err = read(record{}, next)
	return c, err
}

func (c *chmods) add(mark record) {
	level := mark.Privacy.level()
	switch {
	case mark.Privacy.opens():
		c.openedTo = level
		if c.closedTo.exceeds(level) {
			c.closedTo = level
		}
	case level.exceeds(c.closedTo):
		c.closedTo = level
		c.author = mark.Computer
	}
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
