package foldersync

import (
	"crypto/sha256"
	"fmt"
	"iter"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
)

// smallFile is the size in bytes up to which a round moves a file's content itself.
const smallFile = 256 << 10

type kind uint8

const (
	kindNone kind = iota // deleted, or never created
	kindFile
	kindDir
)

// record is one version of a path. The zero record precedes all others.
type record struct {
	Path       string  `cbor:"1,keyasint"`
	Kind       kind    `cbor:"2,keyasint"`
	Vector     vector  `cbor:"3,keyasint"`
	Chunks     []chunk `cbor:"4,keyasint,omitempty"`
	Executable bool    `cbor:"5,keyasint,omitempty"`
	Modified   int64   `cbor:"6,keyasint,omitempty"` // Unix nanoseconds
	Synced     int64   `cbor:"7,keyasint"`           // Unix seconds
	Computer   string  `cbor:"8,keyasint"`

	Privacy privacy `cbor:"10,keyasint,omitempty"`

	Run      uint16 `cbor:"11,keyasint,omitempty"` // random for each start of a sync; 0 from earlier releases
	Previous uint64 `cbor:"12,keyasint,omitempty"` // the author's counter in the versions that this one replaces
	Restored bool   `cbor:"13,keyasint,omitempty"` // by a [Rewind]
	Outgrown bool   `cbor:"14,keyasint,omitempty"` // the author has newer content, which is too large to send

	// Lost is the content ID of the version that this one replaces, if the relay had lost that content.
	Lost *hash `cbor:"15,keyasint,omitempty"`

	// Lists replaces a long Chunks, in an entry only. It names parts of the list by their hash.
	Lists []hash `cbor:"9,keyasint,omitempty"`
}

// decodeRecord decodes and validates a record. list returns a part of a chunk list, or nil.
func decodeRecord(data []byte, f format, list func(hash) []chunk) (r record, err error) {
	if err := decoding.Unmarshal(data, &r); err != nil {
		return r, fmt.Errorf("%w: %w", errInvalidVersion, err)
	}

	for _, id := range r.Lists {
		part := list(id)
		if part == nil || len(r.Chunks)+len(part) > maxChunks {
			return r, errInvalidVersion
		}
		r.Chunks = append(r.Chunks, part...)
	}
	r.Lists = nil

	invalidChunk := func(c chunk) bool {
		tooLarge := c.Size > maxChunk2 || f == format1 && c.Size > maxChunk1
		return c.Size == 0 || tooLarge
	}
	hasFileFields := len(r.Chunks) > 0 || r.Executable
	invalidKind := r.Kind > kindDir || r.Kind != kindFile && hasFileFields
	if invalidKind || !r.Vector.after(nil) || slices.ContainsFunc(r.Chunks, invalidChunk) {
		return r, errInvalidVersion
	}
	return r, checkPath(r.Path)
}

// newRun returns a value for [record.Run].
func newRun() uint16 { return 1 + rand.N[uint16](math.MaxUint16) }

// mark returns the record that reports a chmod before r, a version by device. It replaces the same
// versions as r, and r replaces it.
func (r record) mark(p privacy, device uint64) record {
	r.Vector = maps.Clone(r.Vector)
	r.Vector[device]--
	r.Privacy = p
	return r
}

func (r record) author() author { return author{r.Computer, r.Run} }

// id identifies the version in every stream that holds it.
func (r record) id() hash { return sha256.Sum256(encode(r)) }

// contentID identifies the content of a file.
func (r record) contentID() hash { return sha256.Sum256(encode(r.Chunks)) }

func (r record) size() (n int64) {
	for _, c := range r.Chunks {
		n += int64(c.Size)
	}
	return n
}

// extents iterates over the chunks with their offsets in the file.
func (r record) extents() iter.Seq2[int64, chunk] {
	return func(yield func(int64, chunk) bool) {
		var offset int64
		for _, c := range r.Chunks {
			if !yield(offset, c) {
				return
			}
			offset += int64(c.Size)
		}
	}
}

// hasAncestors reports whether r replaces an earlier version.
func (r record) hasAncestors() bool { return r.Previous != 0 || len(r.Vector) > 1 }

// replacesLost reports whether r has replaced the content of file while the relay could not return it.
func (r record) replacesLost(file record) bool {
	namesLoss := r.Lost != nil && !r.Restored
	return namesLoss && file.Kind == kindFile && *r.Lost == file.contentID()
}

// hasOldChunks reports whether the chunker of format 2 would split the content differently.
func (r record) hasOldChunks() bool { return len(r.Chunks) > 1 && r.Chunks[0].Size <= maxChunk1 }

func (r record) sameContent(other record) bool {
	return r.Kind == other.Kind && slices.Equal(r.Chunks, other.Chunks)
}

// matches reports whether the content and the executable bit are equal.
func (r record) matches(other record) bool {
	return r.sameContent(other) && r.Executable == other.Executable
}

func (r record) purge() purge { return purge{Version: r.id(), Content: r.contentID(), Size: r.size()} }

// edgeChunks identifies the first and the last chunk of a file. An edit rarely changes both.
func edgeChunks(r record) []int64 {
	if len(r.Chunks) == 0 {
		return nil
	}
	return []int64{prefix(r.Chunks[0].Hash), prefix(r.Chunks[len(r.Chunks)-1].Hash)}
}
