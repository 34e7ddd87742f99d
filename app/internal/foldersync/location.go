package foldersync

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"hearth/relay/durable"
)

// pathsFile, in the state directory, holds the marker's [fingerprint], the folder's path and its
// former paths. NULs separate them, because a path need not be text.
const pathsFile = "paths"

// Remembered describes a folder that has a state in a data folder.
type Remembered struct {
	Dir    string // empty if only an earlier release has synced it
	Stream string

	state       string
	device      uint64
	fingerprint string
	former      []string
}

// List returns the folders that have a state in a data folder.
func List(data string) (list []Remembered, err error) {
	entries, err := os.ReadDir(filepath.Join(data, statesDir))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		if r := readRemembered(filepath.Join(data, statesDir, e.Name())); r.Dir != "" || r.Stream != "" {
			list = append(list, r)
		}
	}
	return list, err
}

// readRemembered leaves out what it cannot read. [Open] reports the errors.
func readRemembered(state string) Remembered {
	m, _ := readState(state)
	r := Remembered{Stream: m.Stream, state: state, device: m.Device}

	data, _ := durable.ReadFile(filepath.Join(state, pathsFile))
	if fields := strings.Split(string(data), "\x00"); len(fields) >= 2 {
		r.fingerprint, r.Dir, r.former = fields[0], fields[1], fields[2:]
	}
	return r
}

// record saves dir as the folder's path. This one write moves the state to a new path.
func (r Remembered) record(dir string) error {
	current := fingerprint(dir)
	if r.Dir == dir && r.fingerprint == current {
		return nil
	}

	former := slices.DeleteFunc(append(r.former, r.Dir), func(old string) bool { return old == "" || old == dir })
	fields := append([]string{current, dir}, former...)
	return durable.WriteFile(filepath.Join(r.state, pathsFile), []byte(strings.Join(fields, "\x00")))
}

// fingerprint returns a value that survives a rename of dir, but not a copy. It is empty if
// the system has none.
func fingerprint(dir string) string {
	info, err := os.Lstat(filepath.Join(dir, markerName))
	if err != nil || changeTime(info) == 0 {
		return ""
	}
	return fmt.Sprint(changeTime(info))
}

// StateDir returns the directory in the data folder that holds the state of dir. It is named after
// the folder's first path, and stays when the folder moves, because it also identifies the key.
func StateDir(data, dir string) string {
	dir = Resolve(dir)
	list, _ := List(data) // Open reports the error
	if i := slices.IndexFunc(list, func(r Remembered) bool { return r.Dir == dir }); i >= 0 {
		return list[i].state
	}

	var unused Remembered
	for sum := sha256.Sum256([]byte(dir)); unused.state == "" || unused.Dir != ""; sum = sha256.Sum256(sum[:]) {
		unused = readRemembered(filepath.Join(data, statesDir, hex.EncodeToString(sum[:8])))
	}

	found, _ := readMarker(dir) // a new folder has none
	for _, r := range list {
		// The marker is compared first, because another folder's path may be on a share that hangs.
		sameMarker := r.Dir != "" && found.Device != 0 && r.device == found.Device
		if unused.Stream == "" && sameMarker && (r.hasLeft() || sameDir(r.Dir, dir)) {
			return r.state
		}
	}
	return unused.state
}

// sameDir reports whether two paths name one directory. On macOS, they can differ in case and
// Unicode form.
func sameDir(a, b string) bool {
	if a == b {
		return true
	}

	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(infoA, infoB)
}

// Rel returns the path of name within dir, however either is spelled, and whether it lies within.
// name need not exist.
func Rel(dir, name string) (rel string, ok bool) {
	dir = Resolve(dir)
	name = Resolve(name)
	for parent := name; ; parent = filepath.Dir(parent) {
		if sameDir(parent, dir) {
			rel, err := filepath.Rel(parent, name)
			return rel, err == nil
		}
		if parent == filepath.Dir(parent) {
			return "", false
		}
	}
}

// hasLeft reports whether the folder's marker is gone from its path. If not, another folder with
// that marker is a copy.
func (r Remembered) hasLeft() bool {
	m, err := readMarker(r.Dir)
	return errors.Is(err, ErrMissing) || isGone(err) || err == nil && m.Device != r.device
}

// Follow returns the path at which the folder that was at dir has last been synced. It records
// the path in a state that lacks it.
func Follow(data, dir string) string {
	if r := readRemembered(StateDir(data, dir)); r.Stream != "" {
		if r.Dir == "" {
			_ = r.record(Resolve(dir)) // Open tries again
		}
		return dir
	}

	list, _ := List(data) // Open reports the error
	for _, r := range list {
		if slices.Contains(r.former, dir) {
			return r.Dir
		}
	}
	return dir
}

// relocate records the folder's path.
func (f *Folder) relocate() error {
	dir := f.options.Dir
	r := readRemembered(f.state)
	renamed := r.fingerprint != "" && r.fingerprint == fingerprint(dir)
	if r.Dir != "" && r.Dir != dir && !renamed {
		if err := f.dropOutdatedBases(); err != nil {
			return err
		}
	}
	return r.record(dir)
}

// dropOutdatedBases treats missing and older files as in a join. A folder that
// has not just been renamed may be an incomplete move, or a backup of a disk that is not mounted.
func (f *Folder) dropOutdatedBases() error {
	t, err := openTree(f.options.Dir, f.db.sizeLimit(), nil)
	if err != nil {
		return err
	}
	defer t.root.Close()

	known, err := f.db.stamps(".")
	if err != nil {
		return err
	}

	var outdated []string
	for name := range known {
		file, err := f.db.file(name)
		if err != nil {
			return err
		}

		at, _ := t.lookup(name) // an unreadable path counts as missing
		if at.info == nil || at.isFile() && time.Unix(0, file.base.Modified).Sub(at.info.ModTime()) > timestampTick {
			outdated = append(outdated, name)
		}
	}

	if err := f.db.rejoin(); err != nil {
		return err
	}
	return f.db.dropBases(outdated)
}

// CheckNesting returns [ErrNested] if dir has no state yet and lies within or around a synced
// folder of any data folder, or if it has been moved into one. dir need not exist.
func CheckNesting(data, dir string) error {
	dir = Resolve(dir)
	own := readRemembered(StateDir(data, dir))
	if own.Dir == dir || own.Dir == "" && own.Stream != "" {
		return nil // earlier releases allowed it
	}

	for child := dir; child != filepath.Dir(child); child = filepath.Dir(child) {
		if m, _ := readMarker(filepath.Dir(child)); m.Stream != "" {
			return fmt.Errorf("%w: %s is already synced", ErrNested, filepath.Dir(child))
		}
	}
	if own.Stream != "" {
		return nil
	}

	return filepath.WalkDir(dir, func(name string, _ fs.DirEntry, _ error) error { // a sync reports what is unreadable
		if filepath.Base(name) == markerName && filepath.Dir(name) != dir {
			return fmt.Errorf("%w: %s is already synced, or is a copy with a leftover %s", ErrNested, filepath.Dir(name), markerName)
		}
		return nil
	})
}
