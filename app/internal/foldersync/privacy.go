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

// privacy returns the privacy of r. If r has none, it takes the last one of its path, of the
// file of which it is a conflict copy, or of a file from which it may have been renamed.
func (x *index) privacy(r record) (privacy, error) {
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

// applyPrivacy makes l private if its new head has become private. Nothing does the reverse.
func (r *round) applyPrivacy(l local, f fileState) (local, error) {
	if !r.disk.modes || l.Kind == kindNone || l.Kind != f.head.Kind || isPrivate(l.info) ||
		f.base.Privacy == private || f.base.Privacy == f.head.Privacy || f.base.Vector.includes(f.head.Vector) {
		return l, nil
	}

	if p, err := r.index.privacy(f.head); p != private {
		return l, err
	}
	_ = r.tree.root.Chmod(l.disk, private.restrict(l.info.Mode())) // only its owner may
	return r.tree.stat(l.Path)
}

// withModes completes l with its privacy and executable bit. Only a change of either counts,
// because the umask and the disk also decide them.
func (r *round) withModes(l local, f fileState) local {
	newer := f.head
	if f.base.Vector.includes(f.head.Vector) || f.head.Kind != l.Kind {
		newer = f.base
	}

	known := f.base.Kind == l.Kind
	unchanged := !known || isPrivate(l.info) == f.private || f.upgraded && f.stamp == stampUnknown
	switch {
	case l.Kind == kindNone:
	case newer.Kind == l.Kind && (unchanged || !r.disk.modes):
		l.Privacy = newer.Privacy
	case r.disk.modes && isPrivate(l.info), l.Kind == kindDir && r.renames.losesPrivateDir:
		l.Privacy = private
	case r.disk.modes:
		l.Privacy = public
	}

	if !r.disk.modes {
		l.Executable = l.Kind == kindFile && newer.Executable
	} else if known && l.Executable == f.executable {
		l.Executable = f.base.Executable
	}
	return l
}

// notePrivacy records whether info, the successor of l, is private. If l has become private
// but the new base has not, it leaves that change for the next scan to find.
func (f fileState) notePrivacy(l local, info fs.FileInfo) fileState {
	f.private = isPrivate(info)
	if f.private && l.info != nil && l.Privacy == private && f.base.Privacy != private {
		f.private = false
		f.stamp = stampUnknown
	}
	return f
}
