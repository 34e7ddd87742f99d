package foldersync

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"hearth/relay/durable"
)

// maxSingleSyncs is the number of concurrent fsync calls. For more files, syncing the whole
// file system is faster, although it also waits for other programs' data.
const maxSingleSyncs = 16

// stagedFile is a version in a temporary file, ready to replace its target.
type stagedFile struct {
	version record
	target  local
	temp    string
	err     error // from syncing temp
}

// stage writes a version to a temporary file beside target. It calls fetch for the chunks
// that target lacks.
func (t *tree) stage(version record, target local, fetch func(chunk) ([]byte, error)) (*stagedFile, error) {
	if target.collides {
		return nil, failFile(target.Path, errCollision)
	}

	s := &stagedFile{version: version, target: target, temp: tempName(target.disk)}
	// Syncing reopens the file for writing; install sets the final mode.
	file, err := t.root.OpenFile(s.temp, os.O_WRONLY|os.O_CREATE|os.O_EXCL, s.mode()|0o200)
	if err != nil {
		return nil, failFile(target.Path, err)
	}

	err = t.writeChunks(file, s, fetch)
	closeErr := file.Close()
	if err == nil {
		err = failFile(target.Path, closeErr)
	}
	if err != nil {
		t.discard(s)
		return nil, err
	}

	_ = t.root.Chtimes(s.temp, time.Time{}, time.Unix(0, version.Modified)) // some shares refuse this
	return s, nil
}

// mode returns the permissions of the target, with the version's executable bit.
func (s *stagedFile) mode() fs.FileMode {
	mode := fs.FileMode(0o666)
	if s.target.Kind == kindFile {
		mode = s.target.info.Mode().Perm()
	}
	switch {
	case !s.version.Executable:
		return mode &^ 0o111
	case mode&0o100 == 0:
		return mode | (mode&0o444)>>2
	}
	return mode
}

func (t *tree) writeChunks(to *os.File, s *stagedFile, fetch func(chunk) ([]byte, error)) (err error) {
	var old *os.File
	offsets := make(map[chunk]int64)
	if s.target.Kind == kindFile {
		if old, err = t.root.Open(s.target.disk); err != nil {
			return failFile(s.target.Path, err)
		}
		defer old.Close()
		var offset int64
		for _, c := range s.target.Chunks {
			offsets[c] = offset
			offset += int64(c.Size)
		}
	}

	for _, c := range s.version.Chunks {
		var data []byte
		if offset, ok := offsets[c]; ok {
			if data, err = readChunk(old, offset, c); err != nil {
				return failFile(s.target.Path, err)
			}
		} else if data, err = fetch(c); err != nil {
			return err
		}
		if _, err := to.Write(data); err != nil {
			return failFile(s.target.Path, err)
		}
	}
	return nil
}

// discard deletes a temporary file. If that fails, a later scan deletes it.
func (t *tree) discard(s *stagedFile) { _ = t.root.Remove(s.temp) }

// syncStaged makes the temporary files durable. install reports any failure.
func (t *tree) syncStaged(files ...*stagedFile) {
	if len(files) > maxSingleSyncs && syncFileSystem(t.root) {
		return
	}
	var group errgroup.Group
	group.SetLimit(maxSingleSyncs)
	for _, s := range files {
		group.Go(func() error {
			s.err = t.syncFile(s.temp)
			return nil
		})
	}
	_ = group.Wait() // each file keeps its own error
}

// syncFile flushes the content of a file to disk.
func (t *tree) syncFile(name string) error {
	file, err := t.root.OpenFile(name, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	if err := file.Sync(); err != nil {
		_ = file.Close() // the first error is the cause
		return err
	}
	return file.Close()
}

// install renames a synced temporary file to its target, unless the target has changed.
func (t *tree) install(s *stagedFile) (fileState, error) {
	written, err := t.replaceTarget(s)
	if err != nil {
		t.discard(s)
		return fileState{}, err
	}

	state := fileState{base: s.version, executable: isExecutable(written)}
	// The rename changes the stamp, and the user may already have changed the file.
	info, err := t.root.Lstat(s.target.disk)
	if err == nil && info.Size() == written.Size() && info.ModTime().Equal(written.ModTime()) {
		state.stamp = reliableStamp(info)
	}
	return state, nil
}

// replaceTarget does the rename for install. It returns the temporary file's metadata from
// before the rename.
func (t *tree) replaceTarget(s *stagedFile) (fs.FileInfo, error) {
	if s.target.Kind == kindFile {
		_ = t.root.Chmod(s.temp, s.mode()) // overrides the umask; FAT has no permissions
	}

	written, err := t.root.Lstat(s.temp)
	if s.err != nil {
		return nil, failFile(s.target.Path, s.err)
	}
	if err != nil {
		return nil, failFile(s.target.Path, err)
	}

	if err := t.checkUnchanged(s.target); err != nil {
		return nil, err
	}

	if err := t.rename(s.temp, s.target.disk); err != nil {
		return nil, failFile(s.target.Path, err)
	}
	return written, nil
}

// syncDirs makes all renames, removals and new directories durable.
func (t *tree) syncDirs() error {
	dirs := slices.Collect(maps.Keys(t.changed))
	clear(t.changed)
	if len(dirs) > maxSingleSyncs && syncFileSystem(t.root) {
		return nil
	}
	for _, dir := range dirs {
		err := durable.SyncFolder(filepath.Join(t.root.Name(), dir))
		if err != nil && !isGone(err) {
			return err
		}
	}
	return nil
}
