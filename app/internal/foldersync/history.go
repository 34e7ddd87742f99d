package foldersync

import (
	"fmt"
	"maps"
	"path/filepath"
	"time"
)

// Version describes a version of a file. Path and Computer are untrusted text.
type Version struct {
	Path     string    `json:"path"`
	Number   int       `json:"version"` // from 1, in stream order
	Time     time.Time `json:"time"`    // when it was synced, by its author's clock
	Computer string    `json:"computer"`
	Size     int64     `json:"size"`
	Deleted  bool      `json:"deleted"`
	Current  bool      `json:"current"`
	Expired  bool      `json:"expired"` // the relay no longer has its content
}

// History returns the versions of a file as of the last sync, oldest first. name is
// relative to dir and uses slashes. History needs no relay, and works during a sync.
func History(data, dir, name string) ([]Version, error) {
	x, _, err := openHistory(data, dir)
	if err != nil {
		return nil, err
	}
	defer x.Close()
	f, err := x.file(name)
	if err != nil {
		return nil, err
	}
	return listVersions(x, f.head)
}

// Files is like [History], but returns the current version of every file that has ever
// been synced, sorted by path.
func Files(data, dir string) (files []Version, err error) {
	x, _, err := openHistory(data, dir)
	if err != nil {
		return nil, err
	}
	defer x.Close()
	err = x.heads(func(head record) error {
		versions, err := listVersions(x, head)
		for _, v := range versions {
			if v.Current {
				files = append(files, v)
			}
		}
		return err
	})
	return files, err
}

func openHistory(data, dir string) (*index, marker, error) {
	state := StateDir(data, dir)
	m, err := readState(state)
	if err != nil {
		return nil, m, fmt.Errorf("%s: %w", dir, err)
	}
	x, err := openIndex(filepath.Join(state, indexFile))
	return x, m, err
}

// listVersions returns the history of head's path, or nil if it has never been a file.
func listVersions(x *index, head record) (versions []Version, err error) {
	wasFile := false
	err = x.versions(head.Path, func(r record, _ uint64) error {
		current := maps.Equal(r.Vector, head.Vector)
		exists := true
		if !current {
			exists, err = x.hasChunks(r, nil)
		}

		wasFile = wasFile || r.Kind == kindFile
		versions = append(versions, Version{
			Path: r.Path, Number: len(versions) + 1, Time: time.Unix(r.Synced, 0), Computer: r.Computer,
			Size: r.size(), Deleted: r.Kind != kindFile, Current: current, Expired: !exists,
		})
		return err
	})
	if !wasFile {
		return nil, err
	}
	return versions, err
}
