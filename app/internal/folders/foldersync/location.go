package foldersync

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"

	"hearth/relay/datafolder"
)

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
		if unused.Stream != "" || !sameMarker {
			continue
		}
		if r.hasLeft() || sameDir(r.Dir, dir) {
			return r.state
		}
	}
	return unused.state
}

// sameDir reports whether two paths name one directory. On macOS, they can differ in case and
// Unicode form.
func sameDir(a, b string) bool { return a == b || datafolder.SameFile(a, b) }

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

// Follow returns the path at which the folder that was at dir has last been synced. It records
// the path in a state that lacks it.
func Follow(data, dir string) string {
	if r := readRemembered(StateDir(data, dir)); r.Stream != "" {
		if r.Dir == "" {
			current, _ := readFingerprint(dir) // Open tries again
			_ = r.record(Resolve(dir), current)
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

	return filepath.WalkDir(dir, func(name string, entry fs.DirEntry, _ error) error { // a sync reports what is unreadable
		if name != dir && classifyNAS(entry.Name(), entry.IsDir()) != nil { // snapshots and bins hold copies of markers
			return fs.SkipDir
		}
		if filepath.Base(name) == markerName && filepath.Dir(name) != dir {
			return fmt.Errorf("%w: %s is already synced, or is a copy with a leftover %s", ErrNested, filepath.Dir(name), markerName)
		}
		return nil
	})
}
