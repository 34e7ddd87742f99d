package phones

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"hearth/app/internal/folders/foldersync"
	"hearth/internal/base/lazyregexp"
	"hearth/internal/base/wake"
)

const (
	// sweepInterval is the time between two walks through a folder that has thumbnails.
	sweepInterval = 12 * time.Hour

	// sweepPoll is how soon a sweep follows the return of a folder, or the end of the computer's sleep.
	sweepPoll = 15 * time.Minute
)

// thumbnailFile matches the name of a thumbnail or its temporary file, and captures the prefix.
// Names up to release 0.11 have no prefix, so no photo claims them.
var thumbnailFile = lazyregexp.New(`([0-9a-f]{8}-)?[0-9a-f]{32}\.jpg`)

// sweeper deletes the thumbnails of photos that are gone or changed, because thumbnails are not
// encrypted. It writes nothing while every thumbnail has its photo.
type sweeper struct {
	data, dir string
	swept     map[folder]time.Time // by the wall clock, which also runs during sleep
}

func newSweeper(data string) *sweeper {
	return &sweeper{data: data, dir: filepath.Join(data, thumbnailsDir), swept: make(map[folder]time.Time)}
}

func (s *sweeper) run(ctx context.Context) {
	for ctx.Err() == nil {
		if err := s.sweep(ctx, time.Now().Round(0)); err != nil {
			slog.Warn("cannot delete outdated thumbnails", "error", err)
		}
		wake.Sleep(ctx, sweepPoll)
	}
}

// sweep walks the folders that are due, and deletes the thumbnails that no photo claims. An
// unavailable folder keeps its thumbnails, and a folder that is no longer synced loses them.
func (s *sweeper) sweep(ctx context.Context, now time.Time) error {
	unclaimed, err := s.list() // first, so that newer thumbnails stay
	if err != nil || len(unclaimed) == 0 {
		return err
	}
	reg, err := readRegistry(s.data, nil)
	if err != nil {
		return err
	}

	for _, f := range reg.Folders {
		prefix := f.thumbnailPrefix()
		if len(unclaimed[prefix]) == 0 {
			continue
		}
		if now.Sub(s.swept[f]).Abs() < sweepInterval {
			delete(unclaimed, prefix)
			continue
		}

		dir := f.dir(s.data)
		if dir == "" {
			continue
		}

		err := foldersync.Serve(s.data, dir).Walk(ctx, func(osPath string, info foldersync.Info) {
			delete(unclaimed[prefix], prefix+thumbnailName(osPath, info))
		})
		if err != nil {
			delete(unclaimed, prefix)
			continue
		}
		s.swept[f] = now
	}

	if ctx.Err() != nil {
		return nil //nolint:nilerr // a stop is no failure
	}
	return s.remove(unclaimed)
}

// thumbnailSet holds the names of thumbnails, by prefix. The cache's limit bounds its size.
type thumbnailSet map[string]map[string]bool

func (s *sweeper) list() (thumbnailSet, error) {
	entries, err := os.ReadDir(s.dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}

	set := make(thumbnailSet)
	for _, entry := range entries {
		match := thumbnailFile().FindStringSubmatch(entry.Name())
		if match == nil {
			continue
		}

		prefix := match[1]
		if set[prefix] == nil {
			set[prefix] = make(map[string]bool)
		}
		set[prefix][entry.Name()] = true
	}
	return set, err
}

// remove deletes as many thumbnails as it can, and returns the last error.
func (s *sweeper) remove(set thumbnailSet) (last error) {
	for _, names := range set {
		for name := range names {
			err := os.Remove(filepath.Join(s.dir, name))
			if err != nil && !errors.Is(err, fs.ErrNotExist) {
				last = err
			}
		}
	}
	return last
}
