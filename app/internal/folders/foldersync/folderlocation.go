package foldersync

import (
	"context"
	"errors"
	"os"
	"time"
)

// errReplaced ends a pass whose directory has been replaced by a copy, or restored in place.
var errReplaced = errors.New("the folder has been replaced by a copy")

// relocate records the folder's path and fingerprint in the state.
//
// A copy may be incomplete or old, so its differences are not the user's changes. If the
// fingerprint cannot tell, a folder at a new path counts as a copy. At the same path it does not,
// or deleted files would return in everyday use.
func (f *Folder) relocate(ctx context.Context) error {
	dir := f.options.Dir
	current, err := readFingerprint(dir)
	if err != nil {
		return err
	}

	r := readRemembered(f.stateDir)
	if r.fingerprint != current && f.isStateReplaced() {
		return ErrStateReplaced
	}

	moved := r.Dir != "" && r.Dir != dir
	copied := current.isCopy(r.fingerprint) || moved && !current.isSame(r.fingerprint)
	switch {
	case copied:
		err = f.adoptCopy(ctx, time.Time{})
	case current.isRestored(r.fingerprint, f.options.dateUnit):
		err = f.adoptRestore(ctx, time.Unix(0, current.dated))
	default:
		f.fingerprint = current
		return r.record(dir, current)
	}
	if err != nil {
		return err
	}

	// With a new date, a repeated restore is noticed too.
	if f.fingerprint, err = readFingerprint(dir); err != nil {
		return err
	}
	if err := r.record(dir, f.fingerprint); err != nil {
		return err
	}
	return f.dateMarker()
}

// isStateReplaced reports whether the state directory no longer holds the open files. A fingerprint
// that is recorded there would vouch for an index that still has the bases of the missing files.
func (f *Folder) isStateReplaced() bool {
	held, err := f.lock.Stat()
	if err != nil {
		return true
	}
	found, err := os.Stat(f.lock.Path())
	return err != nil || !os.SameFile(held, found)
}

// checkDirectory verifies that the folder's path still leads to the directory that the index describes.
func (f *Folder) checkDirectory() error {
	if err := f.checkMarker(); err != nil {
		return err
	}

	current, err := readFingerprint(f.options.Dir)
	if err == nil && (current.isCopy(f.fingerprint) || current.isRestored(f.fingerprint, f.options.dateUnit)) {
		return errReplaced
	}
	return err
}

// claimMarker makes this data folder the marker's owner, after a move or an upgrade.
func (f *Folder) claimMarker() error {
	found, err := readMarkerFile(f.options.Dir)
	if err != nil || found.marker() != f.marker || string(found.Owner) == f.dataFolderPath {
		return err
	}

	if f.marker.write(f.options.Dir, f.dataFolderPath) != nil { // a read-only or full folder can still send its files
		f.dataFolderPath = string(found.Owner)
	}
	return nil
}
