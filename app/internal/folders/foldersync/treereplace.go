package foldersync

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"syscall"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
)

// A program can save a file between the last check and the rename or removal, because no file system
// has a conditional rename. So the old file first becomes a spare, with a temporary name under which
// no program looks for it. The spare is deleted only if it is still unchanged and closed.

// renameMode selects a kind of rename that not every file system has.
type renameMode int

const (
	renameExchange  renameMode = iota // the two files swap their names
	renameExclusive                   // the new name must be free
)

func isUnsupported(err error) bool { return isAny(err, errors.ErrUnsupported, syscall.EINVAL) }

// replace renames from to the path of target, which the caller has just checked. A save since that
// check becomes a conflict copy. If the path was free and is taken now, replace fails with errChanged.
func (t *tree) replace(from string, target local) error {
	t.afterCheck(target.Path)
	t.changed[path.Dir(from)] = true
	t.changed[path.Dir(target.disk)] = true
	if target.info == nil {
		return t.renameToFree(from, target.disk)
	}

	spare := tempName(target.disk)
	release := holdTemp(spare)

	spare, err := t.renameOver(from, target, spare)
	if spare == "" {
		release()
		return err
	}

	if !t.wasSaved(target, spare) {
		_ = t.root.Remove(spare) // a later scan deletes a leftover
		release()
		return nil
	}

	if err := t.keepSpare(target, spare); err != nil {
		// Even a full disk has room for the old name. A download or an upload can be repeated, but the save cannot.
		if !isReserved(path.Base(from)) || t.root.Rename(spare, target.disk) != nil {
			return err // the spare stays held
		}
		release()
		return errChanged
	}
	release()
	return nil
}

// renameOver renames from over target, and tries to keep the old file at spare. It returns the
// path of that file, or "" after a failure and if the file system cannot keep the file.
func (t *tree) renameOver(from string, target local, spare string) (string, error) {
	// In this order, a watcher's last event for the target is the arrival of a file.
	err := t.renameAs(t.root, target.disk, from, renameExchange)
	if err == nil {
		if t.root.Rename(from, spare) != nil { // a full disk may have no room for the name
			spare = from
		}
		return spare, nil
	}

	// A link keeps a write to the old file, but not a file that a program renames over it.
	if isUnsupported(err) && t.root.Link(target.disk, spare) == nil {
		if err := t.root.Rename(from, target.disk); err != nil {
			_ = t.root.Remove(spare) // the old file still has its name
			return "", err
		}
		return spare, nil
	}

	if err := t.checkStamp(target); err != nil { // the attempts have taken time
		return "", err
	}
	return "", t.root.Rename(from, target.disk)
}

// renameToFree is like a rename, but fails with errChanged if the new name is taken.
func (t *tree) renameToFree(from, to string) error {
	err := t.renameAs(t.root, from, to, renameExclusive)
	if err == nil {
		return nil
	}

	// A user's file takes no link, because the removal could delete a save.
	if isUnsupported(err) && isReserved(path.Base(from)) && t.root.Link(from, to) == nil {
		_ = t.root.Remove(from) // a later scan deletes a leftover
		return nil
	}

	_, missing := t.root.Lstat(to)
	if missing == nil || errors.Is(err, fs.ErrExist) {
		return errChanged
	}
	return t.root.Rename(from, to)
}

// unlink deletes a file that the caller has just checked. After a save since that check, it puts
// the file back and fails with errChanged.
func (t *tree) unlink(l local) error {
	t.afterCheck(l.Path)
	spare := tempName(l.disk)
	release := holdTemp(spare)

	if t.rename(l.disk, spare) != nil { // a full disk may have no room for the name
		release()
		if err := t.checkStamp(l); err != nil {
			return err
		}
		return t.root.Remove(l.disk)
	}

	if !t.wasSaved(l, spare) {
		_ = t.root.Remove(spare) // a later scan deletes a leftover
		release()
		return nil
	}

	if t.renameToFree(spare, l.disk) != nil {
		if err := t.keepSpare(l, spare); err != nil {
			return err // the spare stays held
		}
	}
	release()
	return errChanged
}

// wasSaved reports whether spare, which was at the path of l, is open for writing or may differ from l.
func (t *tree) wasSaved(l local, spare string) bool {
	// This comes first, because a program closes a file after it has written.
	isOpen := t.isOpenForWriting(location{disk: spare, info: l.info})

	info, err := t.root.Lstat(spare)
	switch {
	case err != nil:
		return !isGone(err)
	case isOpen || !isRegular(info) || info.Size() != l.info.Size():
		return true
	case l.stamp != stampUnknown && info.ModTime().Equal(l.info.ModTime()):
		return false
	}

	// A recent date can hide a write, and some FAT drivers date a renamed file.
	l.location = location{disk: spare, info: info}
	chunks, err := t.split(l, nil)
	return err != nil || !slices.Equal(chunks, l.Chunks)
}

// keepSpare turns spare into a conflict copy of l.
func (t *tree) keepSpare(l local, spare string) error {
	computer := cmp.Or(l.Computer, Options{}.computer())
	to, err := t.conflictCopy(record{Path: l.Path, Computer: computer, Modified: time.Now().UnixNano()})
	if err == nil {
		err = t.renameToFree(spare, to.disk)
	}
	if err != nil {
		return fmt.Errorf("a program has just saved it, but that version cannot become a conflict copy (%s); rename %s now to keep it",
			cause.Text(err), escape.Quote(spare))
	}

	t.kept = append(t.kept, to.Path)
	return nil
}
