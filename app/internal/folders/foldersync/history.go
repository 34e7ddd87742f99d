package foldersync

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"hearth/relay/admin/computer"
)

// History returns the versions of a file as of the last sync, oldest first, including those under
// former names. name is relative to dir and uses slashes. History needs no relay, and works
// during a sync. It takes the versions from before a move for expired; see [Recheck].
func History(data, dir, name string) (versions []computer.FileVersion, err error) {
	x, _, err := openHistory(data, dir)
	if err != nil {
		return nil, err
	}
	defer x.Close()

	t, err := x.fileTimeline(name)
	if err != nil {
		return nil, err
	}

	for i, s := range t.fileHistory(name) {
		exists, err := x.hasChunks(s.record, nil)
		if err != nil {
			return nil, err
		}

		v := s.version(i+1, s == t.heads[name])
		v.Expired = !exists
		versions = append(versions, v)
	}
	return versions, nil
}

// Recheck clears Expired in the result of [History] where the relay still has the content: in a
// stream from before a move, or in a retired blob. After an error, it may have more.
func Recheck(ctx context.Context, o Options, name string, versions []computer.FileVersion) error {
	o = o.withDefaults()
	log, err := openReadOnly(ctx, o)
	if err != nil {
		return err
	}
	defer log.Close()

	listed, err := log.listBlobs(ctx)
	if err != nil {
		return err
	}

	retired, err := openRetiredContent(ctx, o, log, listed)
	if err != nil {
		return err
	}
	defer retired.Close()

	if len(retired.sources) == 0 {
		return retired.unread
	}

	t, err := log.index.fileTimeline(name)
	if err != nil {
		return err
	}
	history := t.fileHistory(name)
	if len(history) != len(versions) {
		return errors.New("the file has just changed")
	}

	var unread error
	for i, s := range history {
		if !versions[i].Expired {
			continue
		}

		source, err := retired.find(ctx, s.record)
		if err != nil {
			return err
		}
		if source == nil {
			unread = retired.unread
		}
		versions[i].Expired = source == nil
	}
	return unread
}

// Files is like [History], but returns the current version of every file that has ever
// been synced, sorted by path.
func Files(data, dir string) ([]computer.FileVersion, error) {
	return withTimeline(data, dir, func(t *timeline) (files []computer.FileVersion, err error) {
		for _, name := range slices.Sorted(maps.Keys(t.heads)) {
			if i := slices.Index(t.fileHistory(name), t.heads[name]); i >= 0 {
				files = append(files, t.heads[name].version(i+1, true))
			}
		}
		return files, nil
	})
}

func withTimeline[T any](data, dir string, read func(*timeline) ([]T, error)) ([]T, error) {
	x, _, err := openHistory(data, dir)
	if err != nil {
		return nil, err
	}
	defer x.Close()

	t, err := x.timeline()
	if err != nil {
		return nil, err
	}
	return read(t)
}

func openHistory(data, dir string) (*index, marker, error) {
	return openState(StateDir(data, dir), dir)
}

// openState opens the index in the state directory of dir, without the lock of a sync.
func openState(state, dir string) (*index, marker, error) {
	m, err := readState(state)
	if err != nil {
		return nil, m, fmt.Errorf("%s: %w", dir, err)
	}

	// An empty index in place of a lost one would keep the next sync from joining anew.
	name := filepath.Join(state, indexFile)
	if isLost(state, indexFile) {
		return nil, m, fmt.Errorf("%w: %s is empty, or the %w", ErrState, name, os.ErrNotExist)
	}
	x, err := openSharedIndex(name, func() bool { return IsSyncing(state) })
	return x, m, err
}
