package foldersync

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"strings"

	"golang.org/x/text/unicode/norm"

	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
)

// A Condition reports whether a change may go ahead. etag is that of the current file, or "" if
// there is none. A nil Condition allows any change.
type Condition func(etag string) bool

func (c Condition) check(l local) error {
	var etag string
	if l.info != nil {
		etag = newInfo(l.Path, l.info).ETag
	}

	if c != nil && !c(etag) {
		return ErrPrecondition
	}
	return nil
}

// lockName keeps two requests from creating one name in different letter cases at once.
func (s *Served) lockName(name string) (unlock func()) {
	folded := strings.ToLower(norm.NFC.String(name))
	mu := &s.nameLocks[byte(crc32.ChecksumIEEE([]byte(folded)))]
	mu.Lock()
	return mu.Unlock
}

// Mkdir creates a directory.
func (s *Served) Mkdir(name string) error {
	defer s.lockName(name)()

	return s.withView(name, func(v *view, name string) error {
		l, err := v.findTarget(name, true)
		if err != nil {
			return err
		}
		if l.info != nil {
			return ErrExists
		}
		if err := v.checkNewName(l, kindDir, ""); err != nil {
			return err
		}
		return v.change(context.Background(), nil, func() error { return v.tree.mkdir(l) })
	})
}

// Remove deletes a file or a whole directory. Content that the history lacks stays as a conflict
// copy, and so does its directory. A file also stays if seen has another version of it,
// because some apps delete a file before they save it.
func (s *Served) Remove(ctx context.Context, name string, c Condition, seen *Seen) error {
	return s.withView(name, func(v *view, name string) error {
		_, files, err := v.findSource(name, c)
		if err != nil {
			return err
		}
		return v.remove(ctx, files, seen)
	})
}

// Rename moves a file or directory with one rename, and reports whether to was free. Only a file
// replaces a file, whose content stays as a conflict copy if the history lacks it, or if seen has
// another version.
func (s *Served) Rename(ctx context.Context, from, to string, source, target Condition, seen *Seen) (created bool, err error) {
	defer s.lockName(to)()

	to = norm.NFC.String(to)
	err = s.withView(from, func(v *view, from string) error {
		old, files, err := v.findSource(from, source)
		if err != nil {
			return err
		}
		if within(to, from) {
			return fmt.Errorf("%w: it cannot move into itself", ErrForbidden)
		}

		next, err := v.findTarget(to, old.Kind == kindDir)
		changesCase := errors.Is(err, ErrCollision) && strings.EqualFold(from, to)
		if err != nil && !changesCase {
			return err
		}
		if err := v.checkNewName(next, old.Kind, from); err != nil {
			return err
		}
		if err := target.check(next); err != nil {
			return err
		}

		created = next.info == nil
		if !created && (old.Kind == kindDir || next.Kind == kindDir) {
			return ErrIsDir
		}

		for _, l := range files {
			name := to + strings.TrimPrefix(l.Path, from)
			if err := v.checkName(name, l.Kind == kindDir); err != nil {
				return fmt.Errorf("%w: %s would not sync: %s", ErrForbidden, escape.Quote(name), cause.Text(err))
			}
		}

		if changesCase {
			err = v.changeCase(ctx, old, next)
		} else {
			err = v.replace(ctx, old, next, seen)
		}
		if err != nil {
			return err
		}

		for _, l := range files {
			seen.rename(s.dir, l.Path, to+strings.TrimPrefix(l.Path, from))
		}
		return nil
	})
	return created, err
}
