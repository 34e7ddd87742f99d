package foldersync

import (
	"cmp"
	"io/fs"
	"slices"
)

// privacy says whether only the owner may use a path. No other permission travels.
type privacy uint8

const (
	privacyUnknown privacy = iota // from a disk without modes, or an earlier release
	private
	public
)

func isPrivate(info fs.FileInfo) bool { return info != nil && info.Mode()&0o077 == 0 }

// restrict returns mode without the permissions that p forbids.
func (p privacy) restrict(mode fs.FileMode) fs.FileMode {
	if p == private {
		return mode &^ 0o077
	}
	return mode
}

// privacyOf returns the privacy of r. If r has none, it takes the last one of its path, of the
// file of which it is a conflict copy, or of a file from which it may have been renamed.
func privacyOf(x *index, r record) (privacy, error) {
	found := r.Privacy
	names := slices.Compact([]string{r.Path, conflictOriginal(r.Path)})
	for i := 0; found == privacyUnknown && i < len(names); i++ {
		var first []chunk
		err := x.versions(names[i], func(v record, _ uint64) error {
			found = cmp.Or(v.Privacy, found)
			if first == nil {
				first = v.Chunks
			}
			return nil
		})
		if err != nil {
			return found, err
		}

		if i == 0 && found == privacyUnknown && first != nil {
			others, err := x.pathsUsing(first[0].Hash, maxCandidates)
			if err != nil {
				return found, err
			}
			names = append(names, slices.DeleteFunc(others, func(name string) bool { return name == r.Path })...)
		}
	}
	return found, nil
}
