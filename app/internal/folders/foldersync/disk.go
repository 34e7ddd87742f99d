package foldersync

import (
	"runtime"
	"time"
)

// disk describes the file system of a folder.
type disk struct {
	modes       bool // it stores permissions
	changeTimes bool // every write changes a stamp

	probed   bool
	rehashed time.Time
}

// probe finds out with a temporary file what the file system stores. The type would not tell
// for FUSE and shares. On a folder that it cannot write to, it assumes what the system usually has.
func (d *disk) probe(t *tree) {
	if d.probed || runtime.GOOS == "windows" {
		return
	}
	*d = disk{modes: true, changeTimes: true}

	name := tempName(".")
	defer t.root.Remove(name) //nolint:errcheck // a later scan deletes it
	if t.root.WriteFile(name, nil, 0o600) != nil {
		return
	}

	const mode = 0o641 // no mount option gives it to all files
	_ = t.root.Chmod(name, mode)
	setModified(t.root, name, time.Now().Add(-time.Hour).UnixNano())
	if info, err := t.root.Lstat(name); err == nil {
		d.probed = true
		d.modes = info.Mode().Perm() == mode
		d.changeTimes = d.modes && changeTime(info) != info.ModTime().UnixNano() // Linux only caches those of FAT
	}
}
