package foldersync

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"golang.org/x/text/unicode/norm"

	"hearth/internal/base/durable"
)

// Errors of [Served] and [Upload]. Each failure matches one of them.
var (
	ErrNotFound     = errors.New("no such file or directory")
	ErrNoParent     = errors.New("the parent directory does not exist")
	ErrCollision    = errCollision
	ErrExists       = errors.New("the name is taken")
	ErrIsDir        = errors.New("it is a directory")
	ErrForbidden    = errors.New("a phone may not change this")
	ErrName         = errors.New("the name is not allowed")
	ErrPrecondition = errors.New("the file is not the expected version")
	ErrTooLarge     = errTooLarge
	ErrNoSpace      = errors.New("the computer's disk would have less than 1 GiB left")
	ErrUnavailable  = errors.New("not available now")
	ErrIncomplete   = fmt.Errorf("%w: this computer lacks files that are left off or not downloaded yet", ErrUnavailable)
	ErrUnsavedCopy  = fmt.Errorf("%w: the history lacks this conflict copy", ErrUnavailable)
)

// Served gives phones the files of a synced folder. To the sync it is one more local program, so it
// needs no running sync and no relay. It is safe for concurrent use.
//
// Names are relative and have slashes; "." is the folder. Paths that do not sync are hidden, except
// scratch files.
type Served struct {
	data, dir     string
	historyWait   time.Duration
	uploadReserve uint64

	mu     sync.Mutex
	recent *view // see withRecentView; guarded by mu

	nameLocks [256]sync.Mutex // by one byte of a name's hash; see lockName
}

// served holds a [*Served] for each data folder and folder, so that callers share its recent view.
var served sync.Map

// Serve returns the files of the folder at dir. Its methods check the folder; a successful read
// may rely on a check from the last second.
func Serve(data, dir string) *Served {
	s, _ := served.LoadOrStore([2]string{data, dir}, &Served{data: data, dir: dir, historyWait: historyWait, uploadReserve: uploadReserve})
	return s.(*Served)
}

// Info describes a file or directory.
type Info struct {
	Name     string // the last element, in NFC; untrusted text
	IsDir    bool
	Size     int64 // 0 for a directory
	Modified time.Time
	ETag     string // with its quotes
}

// newInfo describes a file as stat reports it. A caller that needs the date uses [view.describe].
func newInfo(name string, info fs.FileInfo) Info {
	i := Info{Name: path.Base(name), IsDir: info.IsDir(), Modified: info.ModTime()}
	if !i.IsDir {
		i.Size = info.Size()
	}
	i.ETag = fmt.Sprintf(`"%x-%x-%x"`, i.Size, uint64(i.Modified.UnixNano()), uint64(changeTime(info)))
	return i
}

// IsScratch reports whether the name is that of a cache or a temporary file, such as Thumbs.db.
func (i Info) IsScratch() bool { return !i.IsDir && isScratch(i.Name, false) }

// Stat describes a file or directory.
func (s *Served) Stat(name string) (info Info, err error) {
	err = s.withRecentView(name, func(v *view, name string) error {
		l, err := v.findExisting(name)
		if err == nil {
			info = v.describe(l, l.info)
		}
		return err
	})
	return info, err
}

// List returns the entries of a directory, sorted by name. With [ErrIncomplete], it returns those
// that are on this computer.
func (s *Served) List(name string) (list []Info, err error) {
	err = s.withView(name, func(v *view, name string) error {
		dir, err := v.findExisting(name)
		if err != nil {
			return err
		}
		if dir.Kind != kindDir {
			return ErrNotFound
		}

		children, hidden, err := v.list(dir)
		if err != nil {
			return err
		}

		for _, l := range children {
			list = append(list, v.describe(l, l.info))
		}
		slices.SortFunc(list, func(a, b Info) int { return strings.Compare(a.Name, b.Name) })
		return v.checkComplete(name, children, hidden)
	})
	return list, err
}

// Walk calls visit for each file that is served. osPath is the name of the [os.File] from [Served.Open].
// It skips the subdirectories that it cannot list, and fails if the folder is unavailable.
func (s *Served) Walk(ctx context.Context, visit func(osPath string, info Info)) error {
	err := s.withView(".", func(v *view, name string) error {
		top, err := v.findExisting(name)
		if err != nil {
			return err
		}
		return v.walk(ctx, top, visit)
	})
	if err != nil {
		return err
	}
	return s.withView(".", func(*view, string) error { return ctx.Err() }) // the disk may have gone meanwhile
}

// Open opens a file for reading. The caller must close it.
func (s *Served) Open(name string) (file *os.File, info Info, err error) {
	err = s.withRecentView(name, func(v *view, name string) error {
		l, err := v.findExisting(name)
		if err != nil {
			return err
		}
		if l.Kind == kindDir {
			return ErrIsDir
		}

		opened, err := v.tree.root.Open(l.disk)
		if err != nil {
			return failFile(name, err)
		}

		current, err := opened.Stat()
		if err != nil || !os.SameFile(current, l.info) { // it may be a link now
			return errors.Join(errChanged, opened.Close())
		}
		file = opened
		info = v.describe(l, current)
		return nil
	})
	return file, info, err
}

// withRecentView is like withView, but first tries a view that is up to a second old. That saves
// reading a large directory for each of its thumbnails. Only a new view decides on a failure.
func (s *Served) withRecentView(name string, do func(v *view, name string) error) error {
	s.mu.Lock()
	if s.recent == nil {
		if s.recent, _ = openView(s); s.recent != nil { // withView meets the same error
			time.AfterFunc(time.Second, s.dropRecent)
		}
	}
	done := s.recent != nil && s.recent.stamps == s.recent.readStamps() && do(s.recent, norm.NFC.String(name)) == nil
	s.mu.Unlock()

	if done {
		return nil
	}
	return s.withView(name, do)
}

func (s *Served) dropRecent() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.recent != nil {
		s.recent.close()
		s.recent = nil
	}
}

// withView calls do with a new view and name in NFC. It starts over if a file changes meanwhile.
func (s *Served) withView(name string, do func(v *view, name string) error) error {
	const attempts = 10
	for n := 1; ; n++ {
		v, err := openView(s)
		if err != nil {
			return fmt.Errorf("%w: %w", ErrUnavailable, err)
		}

		err = do(v, norm.NFC.String(name))
		v.close()
		if !errors.Is(err, errChanged) || n == attempts {
			return servedError(err)
		}
	}
}

// servedError makes err match one of the errors of [Served].
func servedError(err error) error {
	switch {
	case err == nil, isAny(err, ErrNotFound, ErrNoParent, ErrExists, ErrIsDir, ErrForbidden, ErrName, ErrPrecondition):
		return err
	case isAny(err, ErrCollision, ErrTooLarge, ErrNoSpace, ErrUnavailable):
		return err
	case isAny(err, errName, errWindows, syscall.ENAMETOOLONG):
		return fmt.Errorf("%w: %w", ErrName, err)
	case durable.DiskFull(err):
		return fmt.Errorf("%w: %w", ErrNoSpace, err)
	}
	return fmt.Errorf("%w: %w", ErrUnavailable, err)
}
