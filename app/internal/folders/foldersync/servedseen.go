package foldersync

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"slices"
	"sync"

	"golang.org/x/text/unicode/norm"
)

// maxSeen is the number of paths in one generation of a [Seen]. Both together take about 2 MB.
const maxSeen = 25_000

// seenEntrySize is the size in bytes of a stored path: its key, size and modification time.
const seenEntrySize = 24

// Seen remembers the version of each file that one app last downloaded or saved. Few apps send
// If-Match, so nothing else shows that a save would replace another device's edit.
//
// It holds at least the last maxSeen paths, and is safe for concurrent use. A nil Seen holds none.
type Seen struct {
	mu            sync.Mutex
	recent, older map[uint64]seenVersion // by seenKey
	changed       bool                   // it has changed since the last TakeChanged
}

// seenVersion identifies a version. The ETag does not, because a rename or a chmod changes it.
// The zero value is an unknown version.
type seenVersion struct {
	size     int64
	modified int64 // Unix nanoseconds
}

func seenVersionOf(info Info) seenVersion {
	return seenVersion{size: info.Size, modified: info.Modified.UnixNano()}
}

// seenKey is stored, so it must not change.
func seenKey(dir, name string) uint64 {
	sum := sha256.Sum256([]byte(dir + "\x00" + norm.NFC.String(name)))
	return binary.BigEndian.Uint64(sum[:])
}

// Add records that the app has the version info of a file.
func (s *Seen) Add(folder *Served, name string, info Info) {
	s.set(folder.dir, name, seenVersionOf(info))
}

// isOutdated reports whether the app has another version of a file than current.
func (s *Seen) isOutdated(dir, name string, current Info) bool {
	version := s.get(dir, name)
	return version != seenVersion{} && version != seenVersionOf(current)
}

func (s *Seen) get(dir, name string) seenVersion {
	if s == nil {
		return seenVersion{}
	}
	s.mu.Lock()
	defer s.mu.Unlock()

	key := seenKey(dir, name)
	if version, ok := s.recent[key]; ok {
		return version
	}
	return s.older[key]
}

func (s *Seen) set(dir, name string, version seenVersion) {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()

	key := seenKey(dir, name)
	if known, ok := s.recent[key]; ok && known == version {
		return
	}

	if s.recent == nil || len(s.recent) >= maxSeen {
		s.older = s.recent
		s.recent = make(map[uint64]seenVersion)
	}
	s.recent[key] = version
	s.changed = true
}

// rename passes the version at from on to the path to. The path from keeps it too, because the app
// has not seen a later file there.
func (s *Seen) rename(dir, from, to string) {
	version := s.get(dir, from)
	if version != s.get(dir, to) { // unknown files must not displace known files
		s.set(dir, to, version)
	}
}

// TakeChanged reports whether s has changed since the last call.
func (s *Seen) TakeChanged() bool {
	s.mu.Lock()
	defer s.mu.Unlock()

	changed := s.changed
	s.changed = false
	return changed
}

// storedSeen has the generations of a [Seen] as arrays of entries, which are smaller than JSON objects.
type storedSeen struct {
	Recent []byte `json:"recent"`
	Older  []byte `json:"older"`
}

// MarshalJSON implements [json.Marshaler].
func (s *Seen) MarshalJSON() ([]byte, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return json.Marshal(storedSeen{Recent: encodeSeen(s.recent), Older: encodeSeen(s.older)})
}

// UnmarshalJSON implements [json.Unmarshaler].
func (s *Seen) UnmarshalJSON(data []byte) error {
	var stored storedSeen
	if err := json.Unmarshal(data, &stored); err != nil {
		return err
	}
	if len(stored.Recent)%seenEntrySize != 0 || len(stored.Older)%seenEntrySize != 0 {
		return fmt.Errorf("the seen versions are no multiple of %d bytes", seenEntrySize)
	}

	s.mu.Lock()
	defer s.mu.Unlock()

	s.recent = decodeSeen(stored.Recent)
	s.older = decodeSeen(stored.Older)
	return nil
}

func encodeSeen(versions map[uint64]seenVersion) []byte {
	data := make([]byte, 0, len(versions)*seenEntrySize)
	for key, v := range versions {
		data = binary.BigEndian.AppendUint64(data, key)
		data = binary.BigEndian.AppendUint64(data, uint64(v.size))
		data = binary.BigEndian.AppendUint64(data, uint64(v.modified))
	}
	return data
}

func decodeSeen(data []byte) map[uint64]seenVersion {
	versions := make(map[uint64]seenVersion)
	for entry := range slices.Chunk(data, seenEntrySize) {
		versions[binary.BigEndian.Uint64(entry)] = seenVersion{
			size:     int64(binary.BigEndian.Uint64(entry[8:])),
			modified: int64(binary.BigEndian.Uint64(entry[16:])),
		}
	}
	return versions
}
