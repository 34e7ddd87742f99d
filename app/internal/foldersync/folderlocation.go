package foldersync

import "time"

// relocate records the folder's path in the state, and the data folder's path in the marker.
func (f *Folder) relocate() error {
	dir := f.options.Dir
	r := readRemembered(f.state)
	renamed := r.fingerprint != "" && r.fingerprint == fingerprint(dir)
	if r.Dir != "" && r.Dir != dir && !renamed {
		if err := f.dropOutdatedBases(); err != nil {
			return err
		}
	}

	if err := f.claimMarker(); err != nil { // this changes the fingerprint
		return err
	}
	return r.record(dir)
}

// claimMarker makes this data folder the marker's owner, after a move or an upgrade.
func (f *Folder) claimMarker() error {
	found, err := readMarkerFile(f.options.Dir)
	if err != nil || found.marker() != f.marker || string(found.Owner) == f.owner {
		return err
	}

	if f.marker.write(f.options.Dir, f.owner) != nil { // a read-only or full folder can still send its files
		f.owner = string(found.Owner)
	}
	return nil
}

// dropOutdatedBases treats missing and older files as in a join. A folder that
// has not just been renamed may be an incomplete move, or a backup of a disk that is not mounted.
func (f *Folder) dropOutdatedBases() error {
	t, err := openTree(f.options.Dir, f.db.sizeLimit(), nil)
	if err != nil {
		return err
	}
	defer t.root.Close()

	known, err := f.db.stamps(".")
	if err != nil {
		return err
	}

	var outdated []string
	for name := range known {
		file, err := f.db.file(name)
		if err != nil {
			return err
		}

		at, _ := t.lookup(name) // an unreadable path counts as missing
		isOutdated := at.info == nil
		if at.isFile() {
			modified := widenModified(t.root, at.disk, at.info.ModTime().UnixNano())
			isOutdated = time.Unix(0, file.base.Modified).Sub(time.Unix(0, modified)) > timestampTick
		}
		if isOutdated {
			outdated = append(outdated, name)
		}
	}

	if err := f.db.rejoin(); err != nil {
		return err
	}
	return f.db.dropBases(outdated)
}
