package foldersync

import "io/fs"

// access returns the privacy that the mode and the ACL give a path on this computer.
func (t *tree) access(at location) privacy {
	p := modePrivacy(at.info)
	if p == closed && t.aclExcludesGroup(at.disk) {
		return private
	}
	return p
}

// rightsAt returns the rights of l once Hearth has put a file or directory with info at its path.
func (t *tree) rightsAt(l local, info fs.FileInfo) rights {
	at := location{disk: l.disk, info: info}
	r := l.rights
	r.access = t.access(at)
	r.inode = t.identify(at)
	return r
}

// dirState returns the row of a directory that Hearth has created for head at the path of l.
func (t *tree) dirState(l local, head record) (fileState, error) {
	info, err := t.root.Lstat(l.disk)
	if err != nil {
		return fileState{}, failFile(l.Path, err)
	}
	return fileState{base: head, rights: t.rightsAt(l, info), stamp: stampOf(info)}, nil
}

// chmod tries to change the mode of l, which only its owner may. The result has the access that the disk shows.
func (t *tree) chmod(l local, mode fs.FileMode) (local, error) {
	_ = t.root.Chmod(l.disk, mode)

	changed, err := t.stat(l.Path)
	if err != nil {
		return l, err
	}
	if changed.Kind != l.Kind {
		return l, failFile(l.Path, errChanged)
	}

	l.access = changed.access
	changed.rights = l.rights
	changed.modeChange = l.modeChange
	changed.Privacy = l.Privacy
	return changed, nil
}
