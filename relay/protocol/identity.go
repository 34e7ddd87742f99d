package protocol

import (
	"encoding/hex"
	"fmt"
)

// Identity distinguishes streams that have had the same name. It is generated randomly
// when a stream is created.
type Identity [16]byte

// String returns the identity in lowercase hexadecimal.
func (i Identity) String() string { return hex.EncodeToString(i[:]) }

// ParseIdentity parses 32 lowercase hexadecimal digits.
func ParseIdentity(text string) (i Identity, err error) {
	if !decodeLowerHex(i[:], text) {
		return Identity{}, fmt.Errorf("invalid stream identity %.80q: expected 32 lowercase hexadecimal digits", text)
	}
	return i, nil
}

// Link is the SHA-256 hash that chains an entry to its predecessors.
type Link [32]byte

// String returns the link in lowercase hexadecimal.
func (l Link) String() string { return hex.EncodeToString(l[:]) }
