package foldersync

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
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
//
// A driver can ignore the flags of a rename and report success. An exchange then overwrites one of
// the two files. So only known file systems are trusted with flags, and a name is deleted only after
// its successor has been seen.

// renameMode selects a kind of rename that not every file system has.
type renameMode int

const (
	renameExchange  renameMode = iota // the two files swap their names
	renameExclusive                   // the new name must be free
)

func isUnsupported(err error) bool { return isAny(err, errors.ErrUnsupported, syscall.EINVAL) }

// isTrusted reports whether the directory of a path on disk is on a file system that is known to obey
// or refuse the flags of a rename, and to fill holes with zeros.
func (t *tree) isTrusted(disk string) bool {
	dir := path.Dir(disk)
	trusted, known := t.trusted[dir]
	if !known {
		trusted = isTrustedDir(t.root, dir)
		t.trusted[dir] = trusted
	}
	return trusted
}

// holds reports whether a path on disk has the file that want describes under another name. FUSE
// drivers may number each name's inode differently.
func (t *tree) holds(disk string, want fs.FileInfo) bool {
	info, err := t.root.Lstat(disk)
	if err != nil || info.Mode().Type() != want.Mode().Type() {
		return false
	}
	return os.SameFile(info, want) || info.Size() == want.Size() && info.ModTime().Equal(want.ModTime())
}

// replace renames from to the path of target, which the caller has just checked. A save since that
// check becomes a conflict copy. If the path was free and is taken now, replace fails with errChanged.
func (t *tree) replace(from string, target local) error {
	t.afterCheck(target.Path)
	t.changed[path.Dir(from)] = true
	t.changed[path.Dir(target.disk)] = true
	if target.info == nil {
		return t.renameToFree(from, target.disk)
	}

	arriving, err := t.root.Lstat(from)
	if err != nil {
		return err
	}

	spare := tempName(target.disk)
	release := pinTemp(spare)

	displaces := t.prepareDisplacing(target)
	spare, err = t.renameOver(from, target, spare, displaces)
	if spare == "" {
		release()
		return err
	}

	if !t.holds(target.disk, arriving) {
		return t.putBack(target, spare, release)
	}

	if !t.wasSaved(target, spare) {
		t.dropSpare(target, spare, displaces)
		release()
		return nil
	}

	if err := t.keepSpare(target, spare); err != nil {
		// Even a full disk has room for the old name. A download or an upload can be repeated, but the save cannot.
		if !isReserved(path.Base(from)) || t.root.Rename(spare, target.disk) != nil {
			return err // the spare stays pinned
		}
		release()
		return errChanged
	}
	release()
	return nil
}

// renameOver renames from over target, and tries to keep the old file at spare. It returns the
// path of that file, or "" after a failure and if the file system cannot keep the file.
func (t *tree) renameOver(from string, target local, spare string, displaces bool) (string, error) {
	err := errors.ErrUnsupported
	if t.isTrusted(target.disk) {
		// In this order, a watcher's last event for the target is the arrival of a file.
		err = t.renameAs(t.root, target.disk, from, renameExchange)
	}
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

	// Linux may refuse a link to another account's file. The path is then free for an instant.
	if displaces && isUnsupported(err) && t.root.Rename(target.disk, spare) == nil {
		_ = t.renameToFree(from, target.disk) // replace looks whether the file has arrived
		return spare, nil
	}
	return "", t.root.Rename(from, target.disk)
}

// renameToFree is like a rename, but fails with errChanged if the new name is taken.
func (t *tree) renameToFree(from, to string) error {
	if t.isTrusted(to) && t.renameAs(t.root, from, to, renameExclusive) == nil {
		return nil
	}

	// A user's file takes no link, because the removal could delete a save.
	if isReserved(path.Base(from)) {
		err := t.moveByLink(from, to)
		if err == nil {
			return nil
		}
		if errors.Is(err, fs.ErrExist) {
			return errChanged
		}
	}

	if _, err := t.root.Lstat(to); err == nil {
		return errChanged
	}

	// Even if the driver ignores the flag, the kernel refuses a name that a program here has just taken.
	switch err := t.renameAs(t.root, from, to, renameExclusive); {
	case err == nil:
		return nil
	case errors.Is(err, fs.ErrExist):
		return errChanged
	}
	return t.root.Rename(from, to)
}

// moveByLink renames a temporary file with a hard link, which fails if the new name is taken.
func (t *tree) moveByLink(from, to string) error {
	info, err := t.root.Lstat(from)
	if err != nil {
		return err
	}
	if err := t.root.Link(from, to); err != nil {
		return err
	}
	if !t.holds(to, info) {
		return errChanged
	}

	_ = t.root.Remove(from) // a later scan deletes a leftover
	return nil
}

// unlink deletes a file that the caller has just checked. After a save since that check, it puts
// the file back and fails with errChanged.
func (t *tree) unlink(l local) error {
	displaces := t.prepareDisplacing(l)
	t.afterCheck(l.Path)
	spare := tempName(l.disk)
	release := pinTemp(spare)

	if t.rename(l.disk, spare) != nil { // a full disk may have no room for the name
		release()
		if err := t.checkStamp(l); err != nil {
			return err
		}
		return t.root.Remove(l.disk)
	}

	if !t.wasSaved(l, spare) {
		t.dropSpare(l, spare, displaces)
		release()
		return nil
	}
	return t.putBack(l, spare, release)
}

// putBack gives spare the name of l again, or else makes it a conflict copy. It then calls release,
// and fails with errChanged.
func (t *tree) putBack(l local, spare string, release func()) error {
	if t.renameToFree(spare, l.disk) != nil {
		if err := t.keepSpare(l, spare); err != nil {
			return err // the spare stays pinned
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

// dropSpare displaces or deletes spare, which is the unchanged file l. A full disk, or a mount point
// between the file and the folder's top, prevents displacing.
func (t *tree) dropSpare(l local, spare string, displaces bool) {
	if !displaces || t.displace(l, spare) != nil {
		_ = t.root.Remove(spare) // a later scan deletes a leftover
	}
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
