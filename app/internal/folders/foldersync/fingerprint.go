package foldersync

import (
	"os"
	"time"
)

// fingerprint distinguishes a folder from its copy. A field is 0 if it is unknown.
//
// No field is enough alone. The marker's change time also moves with chmod or a new hard link.
// A copy can reuse the inode of a deleted directory, and on macOS it can keep the birth time.
type fingerprint struct {
	changed int64  // the marker's change time, in Unix nanoseconds
	inode   uint64 // the directory's inode
	born    int64  // the directory's birth time, in Unix nanoseconds
	dated   int64  // the marker's modification time, in Unix nanoseconds; see [Folder.dateMarker]
}

func readFingerprint(dir string) (fingerprint, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return fingerprint{}, err
	}
	defer root.Close()
	return fingerprintOf(root)
}

func fingerprintOf(root *os.Root) (fingerprint, error) {
	info, err := root.Lstat(markerName)
	if err != nil {
		return fingerprint{}, err
	}

	file, err := root.Open(".")
	if err != nil {
		return fingerprint{}, err
	}
	defer file.Close()

	inode, born := identifyDir(file)
	return fingerprint{changed: changeTime(info), inode: inode, born: born, dated: info.ModTime().UnixNano()}, nil
}

// isSame reports whether p has the marker or the directory of old.
func (p fingerprint) isSame(old fingerprint) bool {
	sameMarker := p.changed != 0 && p.changed == old.changed
	sameBirth := p.born != 0 && p.born == old.born
	return sameMarker || sameBirth && p.inode == old.inode
}

// hasStableDates reports whether the marker keeps its date. On FAT, dates follow the time zone.
func (p fingerprint) hasStableDates() bool { return p.inode != 0 || p.born != 0 }

// isRestored reports whether p describes the directory of old, with a marker from an earlier time.
// A newer marker means nothing, because many programs date the files that they write. Dates are
// compared in whole units, because a program such as cpio -a rounds down the dates of the files that it reads.
func (p fingerprint) isRestored(old fingerprint, unit time.Duration) bool {
	isOlder := p.dated/int64(unit) < old.dated/int64(unit)
	return p.hasStableDates() && old.dated != 0 && isOlder && !p.isCopy(old)
}

// isCopy reports whether p certainly describes another directory than old.
func (p fingerprint) isCopy(old fingerprint) bool {
	otherInode := p.inode != 0 && old.inode != 0 && p.inode != old.inode
	otherBirth := p.born != 0 && old.born != 0 && p.born != old.born
	if otherInode && otherBirth { // a copy with hard links shares the marker
		return true
	}
	return (otherInode || otherBirth) && !p.isSame(old)
}
