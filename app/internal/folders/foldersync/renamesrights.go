package foldersync

// oldRights has the paths that were found deleted here, so that a new name keeps their level and their
// rights. It lasts while transfers and a backlog wait. It omits the paths that are open both here and in the log.
type oldRights struct {
	byInode   map[inodeID]oldName
	byContent map[hash]oldName // for a disk on which inodes change

	behind map[inodeID]fileState // the paths with a new head, which may report a chmod
}

type oldName struct {
	level  privacy
	rights rights
}

func (o *oldRights) add(f fileState) {
	if o.byInode == nil {
		o.byInode = make(map[inodeID]oldName)
		o.byContent = make(map[hash]oldName)
		o.behind = make(map[inodeID]fileState)
	}

	if f.base.Kind == kindNone {
		return
	}
	if !f.hasApplied() {
		o.behind[f.inode] = f
	}

	isOpen := f.access == public && !f.base.Privacy.exceeds(public)
	if isOpen && f.change == privacyUnknown {
		return
	}

	old := oldName{level: f.base.Privacy, rights: f.unloggedRights()}
	old.rights.isSent = false
	o.byInode[f.inode] = old
	if len(f.base.Chunks) > 0 {
		o.byContent[f.base.contentID()] = old
	}
}

// find returns the level and the rights that a new path had under its old name. Any other path starts open.
func (o *oldRights) find(l local, inode inodeID) (privacy, rights) {
	if old, ok := o.byInode[inode]; ok {
		return old.level, old.rights
	}

	if len(o.byContent) > 0 && l.Kind == kindFile {
		old, ok := o.byContent[l.contentID()]
		if ok && (old.rights.access == l.access || old.rights.access == privacyUnknown) {
			return old.level, old.rights
		}
	}
	return public, rights{access: public}
}
