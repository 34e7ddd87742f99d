package foldersync

import (
	"context"
	"slices"
)

// identifyUnseen records the inodes that the index lacks, above all after an upgrade, so that the
// next chmod is seen. It reads no content, and changes no mode.
func (s *scanner) identifyUnseen(ctx context.Context, device uint64) error {
	if !s.disk.modes {
		return nil
	}

	names, err := s.log.index.unseen()
	if err != nil {
		return err
	}

	for part := range slices.Chunk(names, roundFiles) {
		rows := make([]fileState, len(part))
		for i, name := range part {
			if rows[i], err = s.identify(name, device); err != nil {
				return err
			}
		}

		if err := s.log.index.saveBases(rows); err != nil {
			return err
		}
		if err := ctx.Err(); err != nil {
			return err
		}
	}
	return nil
}

// identify returns the row of a path with its inode, which is unknown if the path has changed since.
func (s *scanner) identify(name string, device uint64) (fileState, error) {
	f, err := s.log.index.file(name)
	if err != nil {
		return f, err
	}

	taken, err := loggedRestriction(s.log.index, f.base, device)
	if err != nil {
		return f, err
	}
	f.taken |= taken & f.access.mask()

	f.inode = inodeUnknown
	l, _ := s.tree.stat(name) // its merge reports a failure
	if l.Kind == kindNone || stampOf(l.info) != f.stamp {
		return f, nil
	}

	f.inode = s.tree.identify(l.location)
	if f.access == privacyUnknown && !isPrivate(l.info) {
		f.rights = f.assume(l.access, f.base.Privacy)
	}
	return f, nil
}
