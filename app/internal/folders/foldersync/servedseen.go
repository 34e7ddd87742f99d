package foldersync

import (
	"hash/maphash"
	"sync"

	"golang.org/x/text/unicode/norm"
)

// maxSeen is the number of paths in one generation of a [Seen]. Both together take about 2 MB.
const maxSeen = 25_000

var seenSeed = maphash.MakeSeed()

// Seen remembers the version of each file that one app last downloaded or saved. Few apps send
// If-Match, so nothing else shows that a save would replace another device's edit.
//
// It holds at least the last maxSeen paths, and is safe for concurrent use. A nil Seen holds none.
type Seen struct {
	mu            sync.Mutex
	recent, older map[uint64]seenVersion // by seenKey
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

func seenKey(dir, name string) uint64 {
	return maphash.String(seenSeed, dir+"\x00"+norm.NFC.String(name))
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

	if s.recent == nil || len(s.recent) >= maxSeen {
		s.older = s.recent
		s.recent = make(map[uint64]seenVersion)
	}
	s.recent[seenKey(dir, name)] = version
}

// rename passes the version at from on to the path to. The path from keeps it too, because the app
// has not seen a later file there.
func (s *Seen) rename(dir, from, to string) {
	version := s.get(dir, from)
	if version != s.get(dir, to) { // unknown files must not displace known files
		s.set(dir, to, version)
	}
}
