package foldersync

import (
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"hearth/internal/data/appstate"
	"hearth/relay/datafolder"
)

// Limits in bytes. Earlier releases read no larger marker.
const (
	maxMarkerSize = 4096
	maxOwnerSize  = maxMarkerSize / 2
)

// marker ties a folder to its state. A missing file counts as deleted only while both
// hold the same marker.
type marker struct {
	Stream string
	Device uint64 // random; identifies this copy in version vectors
}

// markerFile is the marker in a folder. A copy of the data folder has the same marker and a lock of
// its own, so only the folder can say which of the two syncs it.
type markerFile struct {
	Stream string `json:"stream"`
	Device uint64 `json:"device,string"`
	Owner  []byte `json:"owner,omitempty"` // the path of that data folder, which need not be text; 0.7 and earlier write none
}

func (m markerFile) marker() marker { return marker{Stream: m.Stream, Device: m.Device} }

// readMarker reads a folder's marker. It returns the zero marker for invalid content.
func readMarker(dir string) (marker, error) {
	file, err := readMarkerFile(dir)
	return file.marker(), err
}

func readMarkerFile(dir string) (m markerFile, err error) {
	data, err := readSmallFile(filepath.Join(dir, markerName), maxMarkerSize)
	if errors.Is(err, fs.ErrNotExist) {
		return m, fmt.Errorf("%w: %s has no %s", ErrMissing, dir, markerName)
	}
	if err == nil && json.Unmarshal(data, &m) != nil {
		m = markerFile{}
	}
	return m, err
}

// checkOwner returns [ErrCopy] while another data folder has the same state, and owns the marker.
// If the owner has gone, an original comes before its copy. Otherwise the data folder was moved.
func (m markerFile) checkOwner(state string) error {
	data := filepath.Dir(filepath.Dir(state))
	if sameDir(string(m.Owner), data) {
		return nil
	}

	for _, other := range []string{string(m.Owner), datafolder.Original(data)} {
		if other == "" {
			continue
		}

		otherState := filepath.Join(other, statesDir, filepath.Base(state))
		saved, err := readState(otherState)
		if err == nil && saved.Device == m.Device && !datafolder.IsView(state, otherState) {
			return fmt.Errorf("%w: %s", ErrCopy, other)
		}
	}
	return nil
}

// ownerPath returns the [markerFile.Owner] for a data folder.
func ownerPath(data string) string {
	if path := Resolve(data); len(path) <= maxOwnerSize {
		return path
	}
	return ""
}

// savedMarker is the copy of a marker in the state directory. Without the checksum, a damaged name
// would pass for an interrupted move, and replace the intact name in the folder.
type savedMarker struct {
	Stream   string `json:"stream"`
	Device   uint64 `json:"device,string"`
	Checksum uint32 `json:"stream_crc32,omitzero"` // 0.6 and earlier write none

	Mounts []string `json:"mounts,omitempty"` // see [tree.loadMounts]; 0.11 and earlier write none
}

func (m marker) checksum() uint32 { return crc32.ChecksumIEEE([]byte(m.Stream)) }

// save puts the copy of m in a state directory. It keeps the mount points.
func (m marker) save(state string) error {
	old := appstate.ReadOptional[savedMarker](state, markerCopy, nil)
	return appstate.WriteJSON(state, markerCopy, savedMarker{Stream: m.Stream, Device: m.Device, Checksum: m.checksum(), Mounts: old.Mounts})
}

// readState returns the marker that a state directory expects, or [ErrNotSynced].
func readState(state string) (marker, error) {
	var saved savedMarker
	found, err := appstate.ReadRequired(state, markerCopy, &saved)
	m := marker{Stream: saved.Stream, Device: saved.Device}
	switch {
	case err != nil:
		return m, fmt.Errorf("%w: %w", ErrState, err)
	case !found:
		return marker{}, ErrNotSynced
	case saved.Checksum != 0 && saved.Checksum != m.checksum():
		return marker{}, fmt.Errorf("%w: %s is %w", ErrState, filepath.Join(state, markerCopy), appstate.ErrCorrupt)
	}
	return m, nil
}

// write puts m in a folder. It does not follow a link in the marker's place. It keeps the date
// of the earlier marker, which may show a restore.
func (m marker) write(dir, owner string) error {
	name := filepath.Join(dir, markerName)
	old, missing := os.Lstat(name)
	if missing == nil && !old.Mode().IsRegular() {
		if err := appstate.Remove(name); err != nil {
			return err
		}
	}

	if err := appstate.WriteJSON(dir, markerName, markerFile{Stream: m.Stream, Device: m.Device, Owner: []byte(owner)}); err != nil {
		return err
	}
	if missing == nil {
		_ = os.Chtimes(name, time.Time{}, old.ModTime()) // some shares refuse that
	}
	return nil
}

// SavedStream returns the stream that a state directory names, or "" if it has none.
func SavedStream(state string) string {
	m, _ := readState(state) // Open reports the error
	return m.Stream
}

// check verifies that dir is still the folder that m describes, and that state may change it.
func (m marker) check(state, dir string) error {
	found, err := readMarkerFile(dir)
	if err != nil {
		return err
	}
	if found.marker() != m {
		return markerChanged(dir)
	}
	return found.checkOwner(state)
}

func markerChanged(dir string) error {
	return fmt.Errorf("%w, or it was replaced: %s has changed", ErrInUse, filepath.Join(dir, markerName))
}
