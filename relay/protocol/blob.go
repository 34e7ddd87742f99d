package protocol

import (
	"encoding/hex"
	"fmt"
)

// Limits of the blob routes (docs/protocol/blobs.md).
const (
	// MaxBlob is the size of the largest blob, in bytes.
	MaxBlob = 16 << 20

	// MaxPageBlobs is the maximum and default number of blobs per page.
	MaxPageBlobs = 10_000

	// MaxCheckBlobs is the maximum number of blobs per check.
	MaxCheckBlobs = 64
)

// BlobID names a blob. It is the SHA-256 hash of the content.
type BlobID [32]byte

// String returns the ID in lowercase hexadecimal.
func (id BlobID) String() string { return hex.EncodeToString(id[:]) }

// MarshalText returns the ID in lowercase hexadecimal.
func (id BlobID) MarshalText() ([]byte, error) { return []byte(id.String()), nil }

// UnmarshalText parses 64 lowercase hexadecimal digits.
func (id *BlobID) UnmarshalText(text []byte) error {
	if !decodeLowerHex(id[:], string(text)) {
		return fmt.Errorf("invalid blob ID %.80q: expected a SHA-256 hash in 64 lowercase hexadecimal digits", text)
	}
	return nil
}

// BlobStreams lists the streams that have blobs enabled, ordered by name.
type BlobStreams struct {
	Names []string `cbor:"0,keyasint"`
	Sizes []int64  `cbor:"1,keyasint,omitempty"` // for each name, the bytes of its blobs
}

// BlobPage is a page of a stream's blobs, ordered by ID.
type BlobPage struct {
	Blobs []BlobInfo `cbor:"0,keyasint"`
	More  bool       `cbor:"1,keyasint,omitempty"`
}

// BlobInfo describes a stored blob.
type BlobInfo struct {
	ID     BlobID `cbor:"0,keyasint"`
	Size   int64  `cbor:"1,keyasint"` // bytes
	Stored int64  `cbor:"2,keyasint"` // time of the latest put, in Unix milliseconds
}

// BlobCondition is the result of checking a blob.
type BlobCondition uint

// The conditions.
const (
	BlobIntact  BlobCondition = 1
	BlobCorrupt BlobCondition = 2
	BlobMissing BlobCondition = 3
	BlobUnknown BlobCondition = 4 // never stored, or deleted by the owner
)

// BlobCheck holds the conditions of the requested blobs, or of the first ones.
type BlobCheck struct {
	Conditions []BlobCondition `cbor:"0,keyasint"`
}
