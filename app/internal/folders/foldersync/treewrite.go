package foldersync

import (
	"io/fs"
	"os"
	"path"
	"runtime"
	"time"
)

// stagedFile is a version in a temporary file, ready to replace its target.
type stagedFile struct {
	version record
	target  local
	temp    string
	source  *local      // if not nil, temp is this file, which has the content under its old name
	opened  bool        // temp exists and has its metadata
	resumed bool        // temp is from an earlier download
	mode    fs.FileMode // of the result; 0 until temp is opened, and if the umask decides
	err     error       // from writing or syncing temp
}

// resumable reports whether the download of r is worth keeping after an interruption.
func resumable(r record) bool { return r.size() > smallFile }

// stage chooses a temporary file beside target. [replica.fill] writes it.
func stage(version record, target local) *stagedFile {
	return &stagedFile{version: version, target: target, temp: tempName(target.disk)}
}

// stagePart is like stage, but continues an earlier download of the version.
func (t *tree) stagePart(version record, target local) *stagedFile {
	s := &stagedFile{version: version, target: target, temp: path.Join(path.Dir(target.disk), partName(version))}
	info, err := t.root.Lstat(s.temp)
	if err != nil {
		return s
	}

	if !info.Mode().IsRegular() || info.Size() > version.size() {
		t.discard(s)
		return s
	}

	_ = t.root.Chmod(s.temp, s.modeFrom(info.Mode().Perm())|0o200) // a failed install may have removed the bit
	s.resumed = true
	return s
}

// openTemp opens a temporary file for writing. The file gets the metadata of the one that it
// replaces before any content. It stays writable until install, because syncing reopens it.
func (t *tree) openTemp(s *stagedFile, parent *treeParent) (*os.File, error) {
	dir, name := parent.resolve(s.temp)
	if s.opened {
		return dir.OpenFile(name, os.O_WRONLY, 0)
	}
	s.opened = true

	flags := os.O_WRONLY
	if !s.resumed {
		flags |= os.O_CREATE | os.O_EXCL
	}

	old := t.predecessor(s.target)
	if !old.isFile() {
		defer inheritOwner(dir, name)
		return t.openNew(s, dir, name, flags)
	}

	file, err := dir.OpenFile(name, flags, 0o600)
	if err != nil {
		return nil, err
	}

	mode, err := t.copyMetadata(file, old)
	if err != nil {
		_ = file.Close() // nothing was written
		return nil, err
	}

	s.mode = s.modeFrom(mode)
	_ = file.Chmod(s.mode | 0o200) // FAT has no permissions
	return file, nil
}

// predecessor returns the file whose metadata a version at target takes, if there is one.
func (t *tree) predecessor(target local) location {
	if target.isFile() {
		return target.location
	}
	return t.former[target.Path]
}

// openNew opens a temporary file that has no predecessor, so that the umask or a default ACL decides its mode.
func (t *tree) openNew(s *stagedFile, dir *os.Root, name string, flags int) (*os.File, error) {
	mode := s.modeFrom(0o666)
	file, err := dir.OpenFile(name, flags, mode)
	if err != nil {
		return nil, err
	}

	if s.resumed { // it was created for a version that may have had another privacy
		s.mode = mode &^ t.creationMask(path.Dir(s.temp))
	} else if info, err := file.Stat(); err == nil && info.Mode()&0o200 == 0 {
		s.mode = info.Mode().Perm()
	}
	if s.mode != 0 {
		_ = file.Chmod(s.mode | 0o200) // FAT has no permissions
	}
	return file, nil
}

// createTemp is openTemp for a single file.
func (t *tree) createTemp(s *stagedFile) (*os.File, error) {
	parent := treeParent{root: t.root}
	defer parent.close()

	file, err := t.openTemp(s, &parent)
	return file, failFile(s.target.Path, err)
}

// modeFrom returns mode with the version's executable bit. A new path also gets its privacy, and
// the successor of an existing copy gets that copy's mode change.
func (s *stagedFile) modeFrom(mode fs.FileMode) fs.FileMode {
	mode = s.target.modeChange.apply(mode)
	if s.target.isNew() {
		mode = s.target.Privacy.restrict(s.version.Privacy.restrict(mode))
	}

	switch {
	case s.source != nil && s.version.Privacy == privacyUnknown && !s.version.Executable: // renamed on a disk without modes
	case !s.version.Executable:
		return mode &^ 0o111
	case mode&0o100 == 0:
		return mode | (mode&0o444)>>2
	}
	return mode
}

// discard deletes a temporary file. If that fails, a later scan deletes it.
func (t *tree) discard(s *stagedFile) {
	if s.source == nil {
		_ = t.root.Remove(s.temp)
	}
}

// setModified sets a modification time in Unix nanoseconds. It sets the access time too,
// because FUSE drivers such as that of exFAT ignore a request for one alone.
func setModified(root *os.Root, disk string, modified int64) {
	_ = chtimes(root, disk, time.Now(), time.Unix(0, modified)) // some shares refuse this
}

// redate gives a file the time of a version with its content, and returns the row with that base.
func (t *tree) redate(l local, base record) fileState {
	setModified(t.root, l.disk, base.Modified)

	state := l.syncedAs(base)
	if info, err := t.root.Lstat(l.disk); err == nil && clampedNanos(info.ModTime()) != l.Modified {
		state.modified = clampedNanos(info.ModTime())
		state.stamp = stampUnknown // a write may have come between
	}
	return state
}

// install renames a synced temporary file to its target, unless the target has changed.
// After a failure, the caller must discard it.
func (t *tree) install(s *stagedFile) (fileState, error) {
	written, err := t.replaceTarget(s)
	if err != nil {
		return fileState{}, err
	}

	state := fileState{base: s.version, rights: t.rightsAt(s.target, written), executable: isExecutable(written), modified: clampedNanos(written.ModTime())}

	// The rename changes the stamp, and the user may already have changed the file.
	info, _ := t.root.Lstat(s.target.disk)
	switch {
	case info == nil:
	case info.Size() != written.Size() || !info.ModTime().Equal(written.ModTime()):
		state.modified = clampedNanos(info.ModTime()) // some FAT drivers date a renamed file; that is no change to send
	case info.Mode() == written.Mode():
		state.stamp = reliableStamp(info)
	}
	return state, nil
}

// moveMode returns the mode of a file that is moved to its target. If it replaces a file, it gets that
// file's metadata like any new content, because a program may have saved it under a private, temporary name.
func (t *tree) moveMode(s *stagedFile) (fs.FileMode, error) {
	old := t.predecessor(s.target)
	if !old.isFile() || old.disk == s.temp {
		return s.modeFrom(s.source.info.Mode().Perm()), nil
	}

	file, err := t.root.Open(s.temp)
	if err != nil {
		return 0, err
	}
	defer file.Close()

	mode, err := t.copyMetadata(file, old)
	return s.modeFrom(mode), err
}

// replaceTarget does the rename for install. It returns the temporary file's metadata from
// before the rename.
func (t *tree) replaceTarget(s *stagedFile) (fs.FileInfo, error) {
	if s.err != nil {
		return nil, failFile(s.target.Path, s.err)
	}

	defer t.lock()()

	if s.source != nil && t.checkUnchanged(*s.source) != nil {
		return nil, failFile(s.target.Path, errChanged)
	}

	if s.source != nil {
		mode, err := t.moveMode(s)
		if err != nil {
			return nil, failFile(s.target.Path, err)
		}
		s.mode = mode
	}
	keepsMode := s.source != nil && s.mode == s.source.info.Mode().Perm()
	if s.mode != 0 && !keepsMode {
		_ = t.root.Chmod(s.temp, s.mode) // FAT has no permissions
	}

	written, err := t.root.Lstat(s.temp)
	if err != nil {
		return nil, failFile(s.target.Path, err)
	}

	if err := t.checkReplaceable(s.target); err != nil {
		return nil, err
	}

	// Windows does not replace a read-only file.
	readOnly := runtime.GOOS == "windows" && s.target.Kind == kindFile && s.target.info.Mode()&0o200 == 0
	target := s.target
	if readOnly {
		target = t.makeWritable(target)
	}

	if err := t.replace(s.temp, target); err != nil {
		if readOnly {
			_ = t.root.Chmod(s.target.disk, 0o444)
		}
		return nil, failFile(s.target.Path, t.explainName(err, s.temp))
	}
	return written, nil
}

// makeWritable returns l with its new mode, so that a later check does not take that mode for a save.
func (t *tree) makeWritable(l local) local {
	_ = t.root.Chmod(l.disk, 0o666) // the rename reports a failure

	info, err := t.root.Lstat(l.disk)
	if err == nil && info.Size() == l.info.Size() && info.ModTime().Equal(l.info.ModTime()) {
		l.info = info
	}
	return l
}
