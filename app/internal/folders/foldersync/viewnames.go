package foldersync

import (
	"errors"
	"fmt"
	"path"
	"strings"

	"hearth/internal/base/escape"
)

// occupants returns the paths that hold the name of l on a disk that ignores case: l itself if it
// exists, and else the paths with that name in any letter case, on this disk or only in the log.
// l is a result of [view.findTarget]. Only an occupant that is served has its metadata.
func (v *view) occupants(l local) ([]local, error) {
	if l.info != nil {
		return []local{l}, nil
	}

	var found []local
	dir, base := path.Split(l.Path)
	for name := range v.tree.dirs[path.Dir(l.Path)].names {
		if !strings.EqualFold(name, base) {
			continue
		}

		other, err := v.find(dir+name, false)
		if err != nil {
			other = local{Path: dir + name}
		}
		found = append(found, other)
	}

	rows, err := v.index.spellings(l.Path)
	for _, f := range rows {
		if !f.hasApplied() || f.stamp == stampHidden { // any other path is on this disk, or was deleted here
			found = append(found, local{Path: f.head.Path, Kind: f.head.Kind})
		}
	}
	return found, err
}

// checkNewName fails if another computer could not hold a new path of a kind at l. It disregards
// the path vacated, which a rename frees.
func (v *view) checkNewName(l local, k kind, vacated string) error {
	occupants, err := v.occupants(l)
	for _, other := range occupants {
		switch {
		case other.Path == vacated:
		case other.Path != l.Path:
			return fmt.Errorf("%w (the other name is %s)", ErrCollision, escape.Quote(other.Path))
		case l.info == nil && other.Kind != k: // the file would become a conflict copy
			return fmt.Errorf("%w on another computer", ErrExists)
		}
	}
	return err
}

// findNumbered returns the first path without occupants among name and its numbered forms, and the
// occupants of the earlier paths.
func (v *view) findNumbered(name string) (l local, taken []local, err error) {
	candidate := name
	for n := 2; ; n++ {
		l, err = v.findTarget(candidate, false)
		if err != nil && l.info == nil && !errors.Is(err, ErrCollision) {
			return l, nil, err
		}

		occupants, err := v.occupants(l)
		if err != nil || len(occupants) == 0 && !l.collides {
			return l, taken, err
		}
		taken = append(taken, occupants...)
		candidate = numberedName(name, n)
	}
}
