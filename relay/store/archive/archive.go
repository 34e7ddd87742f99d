// Package archive reads and writes the streaming, self-verifying file format of exports
// and backups. The format is specified in docs/protocol/archive.md.
package archive

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"time"
	"unicode/utf8"

	"hearth/relay/protocol"
	"hearth/relay/store"
)

// magic starts an archive. The byte before the newline is the format version.
const magic = "HEARTH-ARCHIVE\x02\n"

// magicV3 starts an archive with blob records. Older releases cannot read it.
const magicV3 = "HEARTH-ARCHIVE\x03\n"

// magicV4 starts a compressed archive, with or without blob records.
const magicV4 = "HEARTH-ARCHIVE\x04\n"

// magicV5 starts a compressed archive with packs.
const magicV5 = "HEARTH-ARCHIVE\x05\n"

// magicV1 starts a version 1 archive, which has no type, command or automation records.
const magicV1 = "HEARTH-ARCHIVE\x01\n"

// Record kinds.
const (
	kindManifest   = 'M'
	kindFile       = 'F'
	kindType       = 'T'
	kindCommand    = 'C'
	kindPack       = 'P'
	kindStream     = 'S'
	kindBlob       = 'B'
	kindSegment    = 'R'
	kindBare       = 'L'
	kindAutomation = 'A'
	kindBlock      = 'Z'
	kindEnd        = 'E'
)

// maxRecord is the record size limit in bytes. It fits a segment with the largest
// possible entry, and the largest blob.
const maxRecord = protocol.MaxBody + 64<<10

// recordHeaderLen is the length of a record's kind and size.
const recordHeaderLen = 1 + 4

// Manifest describes the origin of an archive.
type Manifest struct {
	Made    time.Time `json:"made"`
	Relay   string    `json:"relay,omitempty"` // relay ID
	Version string    `json:"version,omitempty"`

	// Lacking lists the streams that were omitted because they are corrupt.
	Lacking []string `json:"lacking,omitempty"`

	// Blobs and BlobBytes count the blobs when the archive was started. If Blobs is 0, the
	// archive cannot hold any.
	Blobs     uint64 `json:"blobs,omitzero"`
	BlobBytes uint64 `json:"blob_bytes,omitzero"`

	// Incremental reports that the content of the blobs is in a folder beside the archive.
	Incremental bool `json:"incremental,omitzero"`

	// Compressed selects version 4. The file's size then says little about its entries, so
	// EntryBytes is the size of their data when the archive was started.
	Compressed bool   `json:"compressed,omitzero"`
	EntryBytes uint64 `json:"entry_bytes,omitzero"`

	// Packed selects version 5, in which a stream may have packs. It needs Compressed.
	Packed bool `json:"packed,omitzero"`
}

// magic returns the start of an archive with this manifest: the oldest version that can hold it.
// Each new version needs a new key in the manifest; see [Reader.refuseHeader].
func (m Manifest) magic() string {
	switch {
	case m.Compressed && m.Packed:
		return magicV5
	case m.Compressed:
		return magicV4
	case m.Blobs > 0:
		return magicV3
	default:
		return magic
	}
}

func appendHeader(dst []byte, kind byte, size int) []byte {
	return binary.BigEndian.AppendUint32(append(dst, kind), uint32(size))
}

// File is a small file from the relay's data folder.
type File struct {
	Name string
	Data []byte
}

// streamRecord is the JSON form of a stream.
type streamRecord struct {
	Space     string    `json:"space"`
	Name      string    `json:"name"`
	Kind      string    `json:"kind"`
	Identity  string    `json:"identity"`
	Epoch     uint32    `json:"epoch"`
	Head      uint64    `json:"head"`
	Link      string    `json:"link"`
	Bytes     uint64    `json:"bytes"`
	CreatedAt time.Time `json:"created_at"`
	WrittenAt time.Time `json:"written_at"`
	Blobs     bool      `json:"blobs,omitzero"` // blobs are enabled
}

var kindNames = map[store.Kind]string{store.Entries: "entries", store.Events: "events"}

func recordOf(s store.Stream) streamRecord {
	return streamRecord{
		Space:     s.Space,
		Name:      s.Name,
		Kind:      kindNames[s.Kind],
		Identity:  s.Identity.String(),
		Epoch:     s.Epoch,
		Head:      s.Head,
		Link:      s.Link.String(),
		Bytes:     s.Bytes,
		CreatedAt: s.CreatedAt,
		WrittenAt: s.WrittenAt,
	}
}

// stream validates the record and converts it.
func (r streamRecord) stream() (store.Stream, error) {
	s := store.Stream{
		Space: r.Space, Name: r.Name, Epoch: r.Epoch, Head: r.Head, Bytes: r.Bytes,
		CreatedAt: r.CreatedAt, WrittenAt: r.WrittenAt,
	}
	if _, err := protocol.ParseName(r.Space); err != nil {
		return s, fmt.Errorf("invalid space name %.80q", r.Space)
	}
	if _, err := protocol.ParseName(r.Name); err != nil && r.Name != systemStream {
		return s, fmt.Errorf("invalid stream name %.80q", r.Name)
	}
	if !validTime(r.CreatedAt) || !validTime(r.WrittenAt) {
		return s, fmt.Errorf("stream %q has an invalid timestamp", r.Name)
	}
	switch r.Kind {
	case kindNames[store.Entries]:
	case kindNames[store.Events]:
		s.Kind = store.Events
	default:
		return s, fmt.Errorf("stream %q has unknown kind %.20q", r.Name, r.Kind)
	}
	if r.Blobs && s.Kind != store.Entries {
		return s, fmt.Errorf("event stream %q has blobs enabled", r.Name)
	}
	if !unhex(s.Identity[:], r.Identity) || !unhex(s.Link[:], r.Link) || r.Head == 0 {
		return s, fmt.Errorf("stream %q has an invalid identity, link or head", r.Name)
	}
	return s, nil
}

// systemStream holds system events. It is the only stream whose name is not valid in v1.
const systemStream = "_relay"

// validTime reports whether t is in the years 1970 to 9999. JSON timestamps need a
// four-digit year (RFC 3339, section 1).
func validTime(t time.Time) bool { return t.Unix() >= 0 && t.UTC().Year() <= 9999 }

func unhex(dst []byte, text string) bool {
	if len(text) != hex.EncodedLen(len(dst)) {
		return false
	}
	_, err := hex.Decode(dst, []byte(text))
	return err == nil
}

// segmentHeaderLen covers a segment's first position, entry count, data size, Unix
// milliseconds and writer ID length.
const segmentHeaderLen = 8 + 8 + 8 + 8 + 1

// maxFileName is the longest name that fits the one-byte length prefix.
const maxFileName = 255

func appendSegment(dst []byte, r store.Segment) []byte {
	dst = binary.BigEndian.AppendUint64(dst, r.First)
	dst = binary.BigEndian.AppendUint64(dst, uint64(r.Count))
	dst = binary.BigEndian.AppendUint64(dst, uint64(r.Bytes))
	dst = binary.BigEndian.AppendUint64(dst, uint64(r.WrittenAt.UnixMilli()))
	dst = append(dst, byte(len(r.Writer)))
	dst = append(dst, r.Writer...)
	return append(dst, r.Wire...)
}

// parseSegment decodes a segment record. The result aliases b.
func parseSegment(b []byte) (store.Segment, bool) {
	if len(b) < segmentHeaderLen || len(b) < segmentHeaderLen+int(b[segmentHeaderLen-1]) {
		return store.Segment{}, false
	}
	wire := segmentHeaderLen + int(b[segmentHeaderLen-1])
	r := store.Segment{
		First:     binary.BigEndian.Uint64(b),
		Count:     int(binary.BigEndian.Uint64(b[8:])),
		Bytes:     int(binary.BigEndian.Uint64(b[16:])),
		WrittenAt: time.UnixMilli(int64(binary.BigEndian.Uint64(b[24:]))).UTC(),
		Writer:    string(b[segmentHeaderLen:wire]),
		Wire:      b[wire:],
	}
	return r, r.Count > 0 && r.Bytes >= 0 && validTime(r.WrittenAt) && utf8.ValidString(r.Writer)
}
