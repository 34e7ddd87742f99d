package foldersync

import (
	"maps"
	"runtime"
	"slices"
	"time"

	"hearth/app/internal/appstate"
)

const (
	rehashFile = "rehash.json"

	// Rehashing reads rehashBytes per rehashInterval on average. A file counts as at least
	// minRehash bytes.
	rehashInterval = time.Hour
	rehashBytes    = 1 << 30
	minRehash      = 128 << 10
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

// rehashState is where rehashing continues.
type rehashState struct {
	After string    `json:"after"` // the last path
	Paid  time.Time `json:"paid"`  // the time up to which the budget is spent
}

// rehash adds the next files in turn to the work of a full scan, on a disk where an edit can
// keep the stamp. It does so in a folder's first pass, and then once per rehashInterval.
func (d *disk) rehash(q *queue, x *index, state string) error {
	now := time.Now()
	if d.changeTimes || !q.dirty["."] || now.Sub(d.rehashed) < rehashInterval {
		return nil
	}
	d.rehashed = now

	var s rehashState
	_ = appstate.ReadJSON(state, rehashFile, &s) // without it, rehashing starts over
	const longest = MaxFileSizeLimit / rehashBytes * rehashInterval
	if debt := s.Paid.Sub(now); debt < -rehashInterval || debt > longest { // the latter after a clock change
		s.Paid = now.Add(-rehashInterval)
	}

	stamps, err := x.stamps(".")
	if err != nil {
		return err
	}

	names := slices.Sorted(maps.Keys(stamps))
	next, _ := slices.BinarySearch(names, s.After+"\x00")
	for _, name := range slices.Concat(names[next:], names[:next]) {
		if !s.Paid.Before(now) {
			break
		}
		if stamps[name].isDir() || stamps[name] == stampHidden {
			continue
		}

		f, err := x.file(name)
		if err != nil {
			return err
		}
		q.work[name] = task{}
		s.After = name
		s.Paid = s.Paid.Add(time.Duration(max(f.base.size(), minRehash)) * (rehashInterval / rehashBytes))
	}

	_ = appstate.WriteJSON(state, rehashFile, s) // a full disk must not stop the sync
	return nil
}
