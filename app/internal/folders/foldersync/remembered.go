package foldersync

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"hearth/internal/base/durable"
	"hearth/relay/protocol"
)

// pathsFile, in the state directory, holds the marker's change time, the folder's path, its
// [fingerprint] and its former paths. NULs separate them, because a path need not be text.
//
// A file from release 0.8 has no fingerprint apart from the change time.
const (
	pathsFile         = "paths"
	fingerprintFormat = "fingerprint %d %d %d %d"
)

// Remembered describes a folder that has a state in a data folder.
type Remembered struct {
	Dir    string // empty if only an earlier release has synced it
	Stream string

	state       string
	device      uint64
	fingerprint fingerprint
	former      []string
}

// List returns the folders that have a state in a data folder.
func List(data string) (list []Remembered, err error) {
	entries, err := os.ReadDir(filepath.Join(data, statesDir))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		if r := readRemembered(filepath.Join(data, statesDir, e.Name())); r.exists() {
			list = append(list, r)
		}
	}
	return list, err
}

// IsRemembered reports whether [List] has the folder of a state directory. The state may be damaged.
func IsRemembered(state string) bool { return readRemembered(state).exists() }

func (r Remembered) exists() bool { return r.Dir != "" || r.Stream != "" }

// readRemembered leaves out what it cannot read. [Open] reports the errors.
func readRemembered(state string) Remembered {
	m, _ := readState(state)
	r := Remembered{Stream: m.Stream, state: state, device: m.Device}

	data, _ := durable.ReadFile(filepath.Join(state, pathsFile))
	fields := strings.Split(string(data), "\x00")
	if len(fields) < 2 {
		return r
	}

	r.fingerprint.changed, _ = strconv.ParseInt(fields[0], 10, 64)
	r.Dir = fields[1]
	for _, field := range fields[2:] {
		var saved fingerprint
		n, _ := fmt.Sscanf(field, fingerprintFormat, &saved.changed, &saved.inode, &saved.born, &saved.dated)
		if n < 3 { // 0.11 and earlier write no date
			r.former = append(r.former, field)
		} else {
			r.fingerprint = saved
		}
	}
	return r
}

// record saves dir as the folder's path. This one write moves the state to a new path.
func (r Remembered) record(dir string, current fingerprint) error {
	if r.Dir == dir && r.fingerprint == current {
		return nil
	}

	former := slices.DeleteFunc(append(r.former, r.Dir), func(old string) bool { return old == "" || old == dir })
	encoded := fmt.Sprintf(fingerprintFormat, current.changed, current.inode, current.born, current.dated)
	fields := append([]string{strconv.FormatInt(current.changed, 10), dir, encoded}, former...)
	return durable.WriteFile(filepath.Join(r.state, pathsFile), []byte(strings.Join(fields, "\x00")))
}

// hasLeft reports whether the folder's marker is gone from its path. If not, another folder with
// that marker is a copy.
func (r Remembered) hasLeft() bool {
	m, err := readMarker(r.Dir)
	replaced := err == nil && m.Device != r.device
	return errors.Is(err, ErrMissing) || isGone(err) || replaced
}

// StateDir returns the directory that holds the folder's state.
func (r Remembered) StateDir() string { return r.state }

// SyncedStream returns the name of the stream of a state directory, and its identity as of the last sync.
func SyncedStream(state string) (string, protocol.Identity, error) {
	x, m, err := openState(state, readRemembered(state).Dir)
	if err != nil {
		return "", protocol.Identity{}, err
	}
	defer x.Close()

	cursor, err := x.cursor()
	return m.Stream, cursor.Stream, err
}
