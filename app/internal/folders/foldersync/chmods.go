package foldersync

import "cmp"

// chmods is what the log asks of the mode of an existing copy.
type chmods struct {
	closedTo, openedTo privacy
	author             string // of closedTo

	unseen   privacy // the level of this computer's chmod, if the author of a rename had not seen it
	oldLevel privacy // the last level at the copy's own path
}

// readChmods finds what head asks of l, a copy with its rights and with the row f. head is that of
// f, or a version at a new name of l. A path's history can be long, so readChmods reads it only if a
// mark could change the copy.
func readChmods(x *index, l local, f fileState, head record) (c chmods, err error) {
	level := head.Privacy
	if level == privacyUnknown && f.base.Privacy != privacyUnknown {
		if level, err = lastPrivacy(x, head); err != nil {
			return c, err
		}
	}

	isRename := head.Path != f.head.Path
	own := maskLevel(l.taken & f.base.Privacy.mask() & l.access.mask())
	dropsOwn := isRename && own.exceeds(level)
	mayClose := level.exceeds(l.access) || level.exceeds(f.access)
	mayOpen := level.restrict(l.withheld) != 0
	if !dropsOwn && !mayClose && !mayOpen {
		return c, nil
	}

	c.oldLevel = f.base.Privacy
	if err := c.addMarks(x, f.base, f.head); err != nil {
		return c, err
	}

	// A rename keeps the level. So a stricter level at a new name is that of a chmod, or of another original.
	isStricterName := isRename && level.exceeds(c.oldLevel)
	if isRename {
		if err := c.addMarks(x, record{}, head); err != nil {
			return c, err
		}
	}

	if isStricterName || level == private && f.base.Privacy != private {
		c.close(level, head.Computer)
	}
	if owed := maskLevel(f.withheld); owed.exceeds(f.access) { // an earlier attempt has failed
		c.close(owed, "")
	}
	if dropsOwn && c.openedTo == privacyUnknown {
		var earlier chmods
		if err := earlier.addMarks(x, record{}, f.base); err != nil {
			return c, err
		}
		if !own.exceeds(earlier.closedTo) {
			c.unseen = own
		}
	}

	// A later version without a mark may have changed the level again. In doubt, the copy keeps its mode.
	if c.closedTo.exceeds(level) {
		c.closedTo = level
	}
	if c.openedTo != privacyUnknown {
		c.openedTo = c.openedTo.orStricter(level)
	}
	return c, nil
}

// addMarks adds the marks that head includes and base does not.
func (c *chmods) addMarks(x *index, base, head record) error {
	return x.versions(head.Path, func(v record, _ uint64) error {
		level := v.Privacy.level()
		switch {
		case !head.Vector.includes(v.Vector) || base.Vector.includes(v.Vector):
		case v.Privacy.opens():
			c.openedTo = level
			if c.closedTo.exceeds(level) {
				c.closedTo = level
			}
		case v.Privacy.isMark():
			c.close(level, v.Computer)
		default:
			c.oldLevel = cmp.Or(level, c.oldLevel)
		}
		return nil
	})
}

func (c *chmods) close(level privacy, author string) {
	if level.exceeds(c.closedTo) {
		c.closedTo = level
		c.author = author
	}
}
