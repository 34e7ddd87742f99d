package foldersync

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"strings"
	"sync"
	"time"

	"golang.org/x/text/unicode/norm"

	"hearth/internal/base/escape"
	"hearth/internal/data/diskspace"
)

const (
	// uploadReserve is the space in bytes that uploads leave free.
	uploadReserve = 1 << 30

	// uploadStep is the number of bytes after which an upload checks the space, and starts the disk's work.
	uploadStep = 1 << 20
)

var errTempGone = errors.New("the temporary file was deleted or moved on the computer; upload the file again")

// Upload is a temporary file beside its target. It is not safe for concurrent use.
type Upload struct {
	// Seen, if set before Commit, has the versions that the uploading app knows. Commit adds the new version.
	Seen *Seen

	served    *Served
	name      string
	condition Condition
	numbered  bool
	expected  int64 // bytes, or -1

	tree         *tree // nil once the upload has ended
	staged       *stagedFile
	releaseTemp  func() // ends the temporary file's protection from scans
	file         *os.File
	size         int64
	flushedBytes int64
}

// Create starts a file that [Upload.Commit] puts at name. size is its length, or -1 if that is unknown.
func (s *Served) Create(name string, size int64, c Condition) (*Upload, error) {
	return s.start(&Upload{served: s, name: name, expected: size, condition: c})
}

// CreateNumbered is like Create, but adds a number to a name that is taken in any letter case, here or
// in the log. If a file here with that name or a numbered one has the same content, [Upload.Commit]
// returns that file and changes nothing.
func (s *Served) CreateNumbered(name string, size int64) (*Upload, error) {
	return s.start(&Upload{served: s, name: name, expected: size, numbered: true})
}

func (s *Served) start(u *Upload) (*Upload, error) {
	err := s.withRecentView(u.name, func(v *view, name string) error {
		target, _, err := u.findTarget(v, name)
		if err != nil {
			return err
		}

		size := max(u.expected, 0)
		if err := cmp.Or(v.tree.checkSize(size), s.checkSpace(size)); err != nil {
			return err
		}

		if u.tree, err = openTree(s.dir, v.tree.maxFileSize, nil); err != nil {
			return err
		}

		u.staged = stage(target.record, target)
		u.releaseTemp = pinTemp(u.staged.temp)
		if u.file, err = u.tree.createTemp(u.staged); err != nil {
			u.Abort()
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return u, nil
}

func (s *Served) checkSpace(size int64) error {
	if free, total := diskspace.Of(s.dir); total > 0 && free < s.uploadReserve+uint64(size) {
		return ErrNoSpace
	}
	return nil
}

// findTarget returns the path that the upload would take now, and the taken paths that it skips.
func (u *Upload) findTarget(v *view, name string) (l local, taken []local, err error) {
	if u.numbered {
		l, taken, err = v.findNumbered(name)
	} else {
		l, err = v.findTarget(name, false)
		if err == nil {
			err = v.checkNewName(l, kindFile, "")
		}
	}

	switch {
	case err != nil:
		return l, nil, err
	case l.Kind == kindDir:
		return l, nil, ErrIsDir
	}
	return l, taken, cmp.Or(u.condition.check(l), v.tree.checkDatabase(l))
}

// findDuplicate returns the first candidate with the content of source. It skips the candidates
// that it cannot read.
func findDuplicate(ctx context.Context, v *view, source local, candidates []local) (local, bool) {
	hashSource := sync.OnceValues(func() (local, error) { return v.hash(ctx, source) })
	for _, l := range candidates {
		if !l.isFile() || l.info.Size() != source.info.Size() {
			continue
		}

		hashed, err := hashSource()
		if err != nil {
			break
		}
		l, err = v.hash(ctx, l)
		if err == nil && l.sameContent(hashed.record) {
			return l, true
		}
	}
	return local{}, false
}

// numberedName turns "image.jpg" into "image (2).jpg".
func numberedName(name string, n int) string {
	dir, base := path.Split(name)
	ext := path.Ext(base)
	if ext == base || len(ext) > maxNamePart {
		ext = ""
	}

	suffix := fmt.Sprintf(" (%d)%s", n, ext)
	return norm.NFC.String(dir + escape.Truncate(strings.TrimSuffix(base, ext), maxName-len(suffix)) + suffix)
}

// Size returns the number of bytes that have been written.
func (u *Upload) Size() int64 { return u.size }

// Open opens the temporary file for reading. The caller must close it before Commit.
func (u *Upload) Open() (*os.File, error) {
	if u.tree == nil {
		return nil, servedError(os.ErrClosed)
	}

	file, err := u.tree.root.Open(u.staged.temp)
	return file, servedError(failFile(u.name, err))
}

// Write appends to the file.
func (u *Upload) Write(p []byte) (int, error) {
	if u.tree == nil {
		return 0, servedError(os.ErrClosed)
	}
	if err := u.tree.checkSize(u.size + int64(len(p))); err != nil {
		return 0, err
	}

	if u.size-u.flushedBytes >= uploadStep {
		if err := u.served.checkSpace(int64(len(p))); err != nil {
			return 0, err
		}
		startWriteback(u.file, u.flushedBytes, u.size-u.flushedBytes)
		u.flushedBytes = u.size
	}

	n, err := u.file.Write(p)
	u.size += int64(n)
	return n, servedError(failFile(u.name, err))
}

// Commit gives the file a date, or the current one for the zero time, and renames it. It reports
// whether the name was free. Replaced content that the history lacks stays as a conflict copy, and so
// does a version other than that in u.Seen. Commit ends the upload, whatever the result.
func (u *Upload) Commit(ctx context.Context, modified time.Time) (info Info, created bool, err error) {
	defer u.Abort()
	if err := u.finish(modified); err != nil {
		return Info{}, false, servedError(err)
	}

	defer u.served.lockName(u.name)()

	err = u.served.withView(u.name, func(v *view, name string) error {
		target, taken, err := u.findTarget(v, name)
		if err != nil {
			return err
		}

		temp := u.staged.temp
		if target.isFile() && u.staged.mode != 0 {
			_ = v.tree.root.Chmod(temp, u.staged.mode) // FAT has no permissions
		}

		written, err := v.tree.root.Lstat(temp)
		if err != nil {
			return errTempGone
		}

		source := newLocal(target.Path, location{disk: temp, info: written})
		if duplicate, ok := findDuplicate(ctx, v, source, taken); ok {
			v.tree.syncPaths(duplicate.record) // the phone may now delete its own copy
			info = v.describe(duplicate, duplicate.info)
			return nil
		}
		if err := v.replace(ctx, source, target, u.Seen); err != nil {
			return err
		}
		v.tree.syncPaths(target.record) // its parents may be new

		// The rename changes the ETag. That of another writer's file must not reach this phone.
		if current, err := v.tree.root.Lstat(target.disk); err == nil && current.Size() == u.size && current.ModTime().Equal(written.ModTime()) {
			written = current
		}
		info = v.describe(target, written)
		created = target.info == nil
		u.Seen.Add(u.served, target.Path, info)
		return nil
	})
	return info, created, err
}

// finish closes the file, dates it and makes it durable.
func (u *Upload) finish(modified time.Time) error {
	if u.tree == nil {
		return os.ErrClosed
	}
	if u.expected >= 0 && u.size != u.expected {
		return fmt.Errorf("the upload has %d bytes instead of %d", u.size, u.expected)
	}

	if modified.IsZero() {
		modified = time.Now()
	}

	// Closing a file can change its date on Windows and on shares.
	s := u.staged
	s.version.Modified = clampedNanos(modified)
	s.err = u.file.Close()
	u.tree.syncStaged(s)
	if isGone(s.err) {
		return errTempGone
	}
	return failFile(u.name, s.err)
}

// Abort ends the upload and deletes the temporary file. It does nothing after Commit or Abort.
func (u *Upload) Abort() {
	if u.tree == nil {
		return
	}

	_ = u.file.Close() // its content is dropped
	u.tree.discard(u.staged)
	u.releaseTemp()
	_ = u.tree.root.Close()
	u.tree = nil
}
