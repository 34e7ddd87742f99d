package backup

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// encode returns the content of the marker file.
func (m marker) encode(note string) ([]byte, error) {
	m.Note = note
	m.Checksum = ""
	data, err := json.Marshal(m)
	if err != nil {
		return nil, err
	}

	m.Checksum = fmt.Sprintf("%x", sha256.Sum256(data))
	data, err = json.MarshalIndent(m, "", "  ")
	return append(data, '\n'), err
}

// decodeMarker parses a marker file. A damaged marker has no entries, because any of them may be wrong.
func decodeMarker(data []byte) marker {
	if len(data) > maxMarkerSize {
		return marker{damaged: true}
	}

	var m marker
	err := json.Unmarshal(data, &m)
	if err != nil || !m.matchesChecksum(data) {
		return marker{damaged: true}
	}
	return m
}

// matchesChecksum checks the JSON that m was parsed from, so that it covers unknown fields too.
// Releases up to 0.6 write no checksum, and drop the hashes when they rewrite a marker.
func (m marker) matchesChecksum(data []byte) bool {
	if m.Checksum == "" {
		return !slices.ContainsFunc(m.Backups, func(e entry) bool { return e.SHA256 != "" })
	}

	var compact bytes.Buffer
	_ = json.Compact(&compact, data) // it is valid
	blanked := bytes.Replace(compact.Bytes(), []byte(m.Checksum), nil, 1)
	return fmt.Sprintf("%x", sha256.Sum256(blanked)) == m.Checksum
}

// reconcile compares the entries with the sizes of the files in their place. It drops the entries
// of deleted and renamed files, marks resized files as damaged, and notes the files without an entry.
func (m *marker) reconcile(sizes map[string]int64) {
	m.Backups = slices.DeleteFunc(m.Backups, func(e entry) bool {
		_, exists := sizes[e.Name]
		return !exists || !isBackupName(e.Name)
	})

	recorded := make(map[string]bool)
	for i := range m.Backups {
		e := &m.Backups[i]
		e.growth = sizes[e.Name] - e.Bytes
		e.Damaged = e.Damaged || e.growth != 0
		recorded[e.Name] = true
	}

	for name, size := range sizes {
		made, isBackup := parseBackupName(name)
		if !isBackup || recorded[name] {
			continue
		}

		_, hasList := sizes[name+listSuffix]
		encrypted := strings.HasSuffix(name, encryptedSuffix)
		m.unrecorded = append(m.unrecorded, Kept{Name: name, Made: made, Bytes: size, Encrypted: encrypted, Incremental: hasList, Unrecorded: true})
	}
	slices.SortFunc(m.unrecorded, func(a, b Kept) int {
		return cmp.Or(compareNames(a.Name, b.Name), cmp.Compare(a.Name, b.Name))
	})
}

// hasBackups reports whether any file has the name of a backup.
func hasBackups(sizes map[string]int64) bool {
	for name := range sizes {
		if isBackupName(name) {
			return true
		}
	}
	return false
}
