package foldersync

import (
	"cmp"
	"io/fs"
	"path"
	"slices"
)

// privacy says which accounts may use a path. No other permission travels.
type privacy uint8

// The levels.
const (
	privacyUnknown privacy = iota // from a disk without modes, or an earlier release
	private                       // only the owner, and those whom an ACL names
	public                        // every account
	closed                        // the owner and the group
)

// The marks report a chmod. A mark is a record of its own, in one entry with the version that follows
// it; see [record.mark]. So a head always has a level, which every release from 0.13 on obeys, and no
// later version or restore repeats the mark.
const (
	chmodClosed privacy = iota + closed + 1
	chmodPrivate
	chmodOpenedToGroup
	chmodOpenedToAll
)

// The marks by the level after the chmod.
var (
	closingMarks = [...]privacy{private: chmodPrivate, closed: chmodClosed}
	openingMarks = [...]privacy{public: chmodOpenedToAll, closed: chmodOpenedToGroup}
)

func (p privacy) isMark() bool { return p.level() != p }

func (p privacy) opens() bool { return p == chmodOpenedToGroup || p == chmodOpenedToAll }

// level returns the level after the chmod of a mark, and any other value as it is.
func (p privacy) level() privacy {
	switch p {
	case chmodPrivate:
		return private
	case chmodClosed, chmodOpenedToGroup:
		return closed
	case chmodOpenedToAll:
		return public
	default:
		return p
	}
}

func isPrivate(info fs.FileInfo) bool { return info != nil && info.Mode()&0o077 == 0 }

// modePrivacy returns the privacy that the mode of a path shows.
func modePrivacy(info fs.FileInfo) privacy {
	switch {
	case info == nil:
		return privacyUnknown
	case isPrivate(info):
		return private
	case info.Mode()&0o007 == 0:
		return closed
	}
	return public
}

// mask returns the permissions that a level forbids.
func (p privacy) mask() fs.FileMode {
	switch p {
	case private:
		return 0o077
	case closed:
		return 0o007
	default:
		return 0
	}
}

// maskLevel returns the most open level that forbids all of mask.
func maskLevel(mask fs.FileMode) privacy {
	switch {
	case mask&0o070 != 0:
		return private
	case mask != 0:
		return closed
	}
	return public
}

// restrict returns mode without the permissions that p forbids.
func (p privacy) restrict(mode fs.FileMode) fs.FileMode { return mode &^ p.mask() }

// exceeds reports whether p forbids more than other.
func (p privacy) exceeds(other privacy) bool { return p.mask() > other.mask() }

// orStricter returns other if it forbids more than p, and otherwise p.
func (p privacy) orStricter(other privacy) privacy {
	if other.exceeds(p) {
		return other
	}
	return p
}

// lostDirs has the privacy of a round's missing directories on a disk without modes, where any new
// directory may be a new name.
type lostDirs struct {
	ofNewDirs privacy
	carried   map[string]privacy // by the base name, which a closed directory keeps when its parent moves
}

func (d *lostDirs) add(name string, p privacy, isParentMissing bool) {
	switch {
	case p == closed && isParentMissing:
		if d.carried == nil {
			d.carried = make(map[string]privacy)
		}
		d.carried[path.Base(name)] = p
	case p.exceeds(d.ofNewDirs):
		d.ofNewDirs = p
	}
}

// privacy returns the privacy of a new directory.
func (d *lostDirs) privacy(name string) privacy {
	return d.ofNewDirs.orStricter(d.carried[path.Base(name)])
}

// privacyOf returns the privacy with which the path of r is created. A conflict copy of a closed
// file is closed too, although its author's file may be open.
func privacyOf(x *index, r record) (privacy, error) {
	own, err := lastPrivacy(x, r)
	name := conflictOriginal(r.Path)
	if err != nil || name == r.Path || !closed.exceeds(own) {
		return own, err
	}

	original, err := x.file(name)
	if err != nil || original.head.Vector == nil {
		return own, err
	}

	inherited, err := lastPrivacy(x, original.head)
	if inherited == closed {
		return closed, err
	}
	return own, err
}

// lastPrivacy returns the privacy of r. If r has none, it takes the last one of its path, of the
// file of which it is a conflict copy, or of a file from which it may have been renamed.
func lastPrivacy(x *index, r record) (privacy, error) {
	found := r.Privacy
	names := slices.Compact([]string{r.Path, conflictOriginal(r.Path)})
	for i := 0; found == privacyUnknown && i < len(names); i++ {
		var first []chunk
		err := x.versions(names[i], func(v record, _ uint64) error {
			found = cmp.Or(v.Privacy.level(), found)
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
