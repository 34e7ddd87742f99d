package foldersync

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/fxamacker/cbor/v2"
)

// An entry is the magic, the format byte and a CBOR map; see docs/design/sync.md.
const (
	entryMagic  = "hearth-sync"
	entryFormat = 1
)

// entry packs chunks and versions. A version's chunks are in the same or earlier entries.
type entry struct {
	Chunks  [][]byte          `cbor:"1,keyasint,omitempty"`
	Records []cbor.RawMessage `cbor:"2,keyasint,omitempty"`
}

type kind uint8

const (
	kindNone kind = iota // deleted, or never created
	kindFile
	kindDir
)

type hash = [sha256.Size]byte

// chunk identifies a piece of a file.
type chunk struct {
	_    struct{} `cbor:",toarray"`
	Hash hash
	Size uint32
}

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
}

// encoding is deterministic, so that the index can compare records as bytes.
var encoding, _ = cbor.CoreDetEncOptions().EncMode() // the preset is valid

func encode[T entry | record](value T) []byte {
	data, err := encoding.Marshal(value)
	if err != nil {
		panic(err) // both types always encode
	}
	return data
}

func encodeEntry(e entry) []byte {
	return slices.Concat([]byte(entryMagic), []byte{entryFormat}, encode(e))
}

func decodeEntry(data []byte) (e entry, err error) {
	body, ok := bytes.CutPrefix(data, []byte(entryMagic))
	switch {
	case !ok || len(body) == 0:
		return e, ErrNotFolder
	case body[0] != entryFormat:
		return e, ErrNewerFormat
	}
	err = cbor.Unmarshal(body[1:], &e)
	return e, err
}

// decodeRecord decodes and validates a record.
func decodeRecord(data []byte) (r record, err error) {
	if err := cbor.Unmarshal(data, &r); err != nil {
		return r, fmt.Errorf("%w: %w", errInvalidVersion, err)
	}
	invalidChunk := func(c chunk) bool { return c.Size == 0 || c.Size > maxChunk }
	if r.Kind > kindDir || !r.Vector.after(nil) || slices.ContainsFunc(r.Chunks, invalidChunk) ||
		r.Kind != kindFile && (len(r.Chunks) > 0 || r.Executable) {
		return r, errInvalidVersion
	}
	return r, checkPath(r.Path)
}

func (r record) size() (n int64) {
	for _, c := range r.Chunks {
		n += int64(c.Size)
	}
	return n
}

func (r record) sameContent(other record) bool {
	return r.Kind == other.Kind && slices.Equal(r.Chunks, other.Chunks)
}

// matches reports whether the content and the executable bit are equal.
func (r record) matches(other record) bool {
	return r.sameContent(other) && r.Executable == other.Executable
}
