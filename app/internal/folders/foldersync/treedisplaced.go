package foldersync

import (
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
)

// Hearth cannot tell whether a program has another account's file open. So a sync that replaces or
// deletes such a file moves it into displacedDir, where the program's writes still reach it. A
// sweep turns a displaced file that has changed into a conflict copy, and deletes the others in time.
//
// The directory holds all state. A displaced file lies in a directory that has the file's former path,
// and its name says what the file was. One rename therefore stores both.

const (
	// displacedDir is at the folder's top. All releases reserve its prefix, and delete it only if it is empty.
	displacedDir = tempPrefix + "displaced"

	// displacedTime is how long a displaced file stays. Most programs write or close a file within a day.
	displacedTime = 24 * time.Hour

	// maxDisplaced limits the bytes of all displaced files. Each file counts as at least minDisplacedCost
	// bytes, so that a sweep visits at most 4,096.
	maxDisplaced     = 1 << 30
	minDisplacedCost = 256 << 10

	displacedFormat = "%d_%d_%d_%x"
)

// displacedFile describes a file at the time when it was displaced.
type displacedFile struct {
	path     string
	since    int64 // Unix nanoseconds
	size     int64
	modified int64 // Unix nanoseconds; 0 if the date could hide a write
	content  hash

	info fs.FileInfo // of the file now
}

func (d displacedFile) disk() string {
	return path.Join(displacedDir, d.path, fmt.Sprintf(displacedFormat, d.since, d.size, d.modified, d.content[:]))
}

// parseDisplaced is the inverse of [displacedFile.disk].
func parseDisplaced(disk string) (d displacedFile, ok bool) {
	var content []byte
	_, err := fmt.Sscanf(path.Base(disk), displacedFormat, &d.since, &d.size, &d.modified, &content)
	copy(d.content[:], content)
	d.path = strings.TrimPrefix(path.Dir(disk), displacedDir+"/")
	return d, err == nil && d.disk() == disk
}

func displacedCost(size int64) int64 { return max(size, minDisplacedCost) }

// prepareDisplacing reports whether the file l is to be displaced, and then creates displacedDir.
// The writes to a file with other hard links reach those links. A file with a recent write needs no
// room, because the sweep after the round gives up older files first.
func (t *tree) prepareDisplacing(l local) bool {
	isWanted := displacedCost(l.info.Size()) <= t.displacedRoom || time.Since(l.info.ModTime()) < displacedTime
	if t.displacesNone || !isWanted || hasOtherLinks(l.info) || !t.hidesWriters(l.location) {
		return false
	}

	err := t.root.Mkdir(displacedDir, 0o700)
	if t.secureDisplaced() {
		return true
	}

	if err == nil {
		_ = t.root.Remove(displacedDir) // it is empty
	}
	t.displacesNone = true
	return false
}

// secureDisplaced reports whether displacedDir exists, and is closed to all other accounts. Its files may
// come from closed directories, and Hearth cannot change their modes. It undoes a recursive chmod.
func (t *tree) secureDisplaced() bool {
	info, err := t.root.Lstat(displacedDir)
	if err != nil || !info.IsDir() || !isOwn(info) {
		return false
	}

	if info.Mode().Perm() != 0o700 {
		_ = t.root.Chmod(displacedDir, 0o700) // the mode shows whether it has worked
		info, err = t.root.Lstat(displacedDir)
	}
	return err == nil && info.Mode().Perm() == 0o700
}

// displace moves spare, which is the unchanged file l, into displacedDir.
func (t *tree) displace(l local, spare string) error {
	d := displacedFile{path: l.Path, since: time.Now().UnixNano(), size: l.info.Size(), content: l.contentID()}
	if l.stamp != stampUnknown {
		d.modified = l.info.ModTime().UnixNano()
	}

	if l.size() != d.size { // a phone's change has not read the file
		info, err := t.root.Lstat(spare)
		if err == nil && info.ModTime().Equal(l.info.ModTime()) {
			d.content = t.contentAt(location{disk: spare, info: info})
		}
	}

	if err := t.root.MkdirAll(path.Dir(d.disk()), 0o700); err != nil {
		return err
	}
	t.displacedRoom -= displacedCost(d.size)
	return t.rename(spare, d.disk())
}

// contentAt returns the content ID of a file, or zero if the file is unreadable or changing.
func (t *tree) contentAt(at location) hash {
	chunks, err := t.split(local{Kind: kindFile, location: at}, nil)
	if err != nil {
		return hash{}
	}
	return record{Chunks: chunks}.contentID()
}

// sweep turns the displaced files that have changed into conflict copies from computer, and adds these
// to t.kept. It deletes the other files if they are expired, unwanted or beyond maxDisplaced, and
// reports whether it has deleted any. A file that cannot become a conflict copy stays, and fail gets its path.
func (t *tree) sweep(computer string, isUnwanted func(displacedFile) bool, fail func(name string, err error)) (freed bool) {
	if !t.secureDisplaced() {
		return false
	}

	// The file with the latest write is the likeliest to be open.
	files, dirs := t.listDisplaced()
	slices.SortFunc(files, func(a, b displacedFile) int { return b.info.ModTime().Compare(a.info.ModTime()) })

	room := int64(maxDisplaced)
	for _, d := range files {
		isExpired := time.Since(time.Unix(0, d.since)).Abs() > displacedTime
		stays := !isExpired && displacedCost(d.size) <= room && !isUnwanted(d)

		switch {
		case t.hasChanged(d, !stays):
			if err := t.keepDisplaced(d, computer); err != nil {
				fail(d.path, err)
			}
		case stays:
			room -= displacedCost(d.size)
			t.noteDate(d)
		case t.root.Remove(d.disk()) == nil:
			freed = true
		}
	}

	if freed || len(t.kept) > 0 || len(files) == 0 {
		defer t.lock()()
		for _, dir := range slices.Backward(dirs) {
			_ = t.root.Remove(dir) // it stays unless it is empty
		}
	}
	return freed
}

// listDisplaced returns the displaced files, and the directories on disk with parents first.
func (t *tree) listDisplaced() (files []displacedFile, dirs []string) {
	_ = fs.WalkDir(t.root.FS(), displacedDir, func(disk string, entry fs.DirEntry, unreadable error) error {
		if unreadable != nil {
			return nil //nolint:nilerr // its files stay
		}

		d, ok := parseDisplaced(disk)
		switch {
		case entry.IsDir():
			dirs = append(dirs, disk)
		case ok && entry.Type().IsRegular():
			if d.info, _ = entry.Info(); d.info != nil {
				files = append(files, d)
			}
		}
		return nil
	})
	return files, dirs
}

// hasChanged reports whether a displaced file may differ from what it was. A write can leave the date as
// it is, so the last check before a deletion reads the content in any case.
func (t *tree) hasChanged(d displacedFile, isLast bool) bool {
	if d.info.Size() != d.size {
		return true
	}
	if !isLast && d.info.ModTime().UnixNano() == d.modified {
		return false
	}

	content := t.contentAt(location{disk: d.disk(), info: d.info})
	return content == hash{} || content != d.content
}

// noteDate records the date of an unchanged file, so that the next sweep need not read the file.
func (t *tree) noteDate(d displacedFile) {
	dated := d
	dated.modified = d.info.ModTime().UnixNano()
	if dated.modified != d.modified && reliableStamp(d.info) != stampUnknown {
		_ = t.root.Rename(d.disk(), dated.disk()) // otherwise the next sweep reads it again
	}
}

// keepDisplaced turns a displaced file into a conflict copy. A program that has it open then writes to that copy.
func (t *tree) keepDisplaced(d displacedFile, computer string) error {
	defer t.lock()()

	version := record{Computer: cmp.Or(computer, Options{}.computer()), Modified: time.Now().UnixNano()}
	dir, err := t.directoryFor(path.Dir(d.path), version)
	if err != nil {
		return fmt.Errorf("a program has written to an earlier version, whose directory cannot be created (%s); move %s to keep it",
			cause.Text(err), escape.Quote(d.disk()))
	}
	return t.keepSpare(local{Path: path.Join(dir, path.Base(d.path)), Computer: computer}, d.disk())
}

// directoryFor returns the directory name if it exists, and otherwise creates a substitute and adds
// that to t.kept. The substitute is private, as the missing directory may have been. Its topmost part is
// named like a conflict copy of version, or it would close a directory that returns under the old name.
func (t *tree) directoryFor(name string, version record) (string, error) {
	if dir, err := t.directory(name); dir != nil || err != nil {
		return name, err
	}

	parent, err := t.directoryFor(path.Dir(name), version)
	if err != nil {
		return "", err
	}

	substitute := path.Join(parent, path.Base(name))
	if substitute == name {
		version.Path = name
		substitute = conflictName(version, 1)
	}

	at, err := t.lookup(substitute)
	if err != nil || isPrivate(at.info) && at.info.IsDir() { // from an earlier file
		return substitute, err
	}

	t.kept = append(t.kept, substitute)
	return substitute, t.mkdir(local{Path: substitute, Privacy: private, location: at})
}
