package foldersync

import "io/fs"

// Permissions follow three laws.
//
//  1. A new path arrives as closed as its original. A rename keeps its version's level, and arriving
//     content keeps the mode of the existing file.
//  2. An existing copy is closed only by a chmod that a computer has seen on one inode, or by a
//     version that has become private. A media or web server may depend on the copy.
//  3. A path opens only by a chmod on a computer that has restricted it. A copy then gets back what
//     Hearth has withheld from it, and never what its own user has taken.
//
// In doubt, an existing copy keeps its mode.

// rights is what a computer knows about the permissions of its copy of a path.
type rights struct {
	access   privacy // see [tree.access]; unknown if a release up to 0.12 has found it not private
	inode    inodeID
	taken    fs.FileMode // what this computer has restricted, and so may open again
	withheld fs.FileMode // what Hearth has kept from this copy because of another computer

	// change is the last change of access here, while the log may lack it. It is a mark after a chmod.
	change privacy
	isSent bool // the base carries change
}

// inodeID tells a chmod from a replaced file.
type inodeID int64

const (
	inodeUnseen  inodeID = iota // see [scanner.identifyUnseen]
	inodeUnknown                // it equals no inode
)

// observe returns the rights of a copy that has been found with an access and an inode. level is
// the path's privacy in the log.
func (r rights) observe(access privacy, inode inodeID, level privacy) rights {
	isChmod := inode != inodeUnknown && inode == r.inode
	before := r.access.mask()
	now := access.mask()
	logged := r.levelAfter(level).mask()

	r.access = access
	r.inode = inode
	if now == before {
		return r
	}
	r.withheld = 0

	switch {
	case now > before:
		r.taken |= now &^ (before & logged)
		r.change = access
		if isChmod || access == private && logged == now { // only a mark shows that it is private again
			r.change = closingMarks[access]
		}
		r.isSent = false
	case isChmod:
		released := r.taken &^ now
		opened := maskLevel(logged &^ released)
		r.taken &= opened.mask() | now
		if released&^opened.mask() != 0 {
			r.change = openingMarks[opened]
			r.isSent = false
		}
	}
	return r
}

// assume returns the rights of a copy whose earlier access is unknown, at a join or after an upgrade.
// Neither may send a version or change another copy. So if the copy is more closed than the log
// says, only its next version is closed, and not even private.
func (r rights) assume(access, level privacy) rights {
	r.access = access
	r.taken |= closed.mask() & access.mask() &^ level.mask()
	return r
}

// levelAfter returns the privacy of a path once the log, in which it has level, also has the change.
func (r rights) levelAfter(level privacy) privacy {
	if r.change.opens() {
		return r.change.level()
	}
	return level.orStricter(r.change.level())
}

// isPending reports whether the change needs a new version.
func (r rights) isPending() bool { return r.change != privacyUnknown && !r.isSent }

// modeChange is what a head does to the mode of an existing copy, or of that copy's successor.
type modeChange struct {
	limit privacy
	grant fs.FileMode
}

// apply returns the new mode. It grants other accounts no more than the owner has.
func (c modeChange) apply(mode fs.FileMode) fs.FileMode {
	owner := mode & 0o700
	granted := c.grant & (owner>>3 | owner>>6)
	return c.limit.restrict(mode | granted)
}

// loggedRestriction returns what the log shows that device has restricted of the path of last. It
// stands in for [rights.taken] if no row has that, and takes a rename for a restriction.
func loggedRestriction(x *index, last record, device uint64) (taken fs.FileMode, err error) {
	if !last.Privacy.exceeds(public) || last.Vector[device] == 0 {
		return 0, nil
	}

	var previous record
	err = x.versions(last.Path, func(v record, _ uint64) error {
		if !last.Vector.includes(v.Vector) {
			return nil
		}

		mask := v.Privacy.level().mask()
		if v.Vector[device] > previous.Vector[device] {
			taken |= mask &^ previous.Privacy.level().mask()
		}
		taken &= mask
		previous = v
		return nil
	})
	return taken, err
}
