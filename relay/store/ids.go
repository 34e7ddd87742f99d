package store

import (
	"crypto/sha256"
	"encoding/hex"
	"strconv"
	"strings"
	"unicode/utf8"
)

// MaxID is the maximum length of an event ID in bytes, four times what common ID schemes
// need.
const MaxID = 256

// ValidID reports whether id is a valid event ID: 1 to MaxID bytes of UTF-8 without NUL.
func ValidID(id string) bool {
	return id != "" && len(id) <= MaxID && utf8.ValidString(id) && strings.IndexByte(id, 0) < 0
}

// IDKey returns the dedup index key of an event ID. IDs that encode their event's
// position are not indexed.
func IDKey(id string) [32]byte { return sha256.Sum256([]byte(id)) }

// generatedPrefix starts a generated ID. A Mark and a position follow.
const generatedPrefix = "evt_"

// Mark is the random, per-writer part of generated event IDs.
type Mark [6]byte

// AppendID appends the generated ID of the event at seq. The ID encodes the position, so
// a lookup needs no index.
func (m Mark) AppendID(dst []byte, seq uint64) []byte {
	dst = hex.AppendEncode(append(dst, generatedPrefix...), m[:])
	return strconv.AppendUint(append(dst, '_'), seq, 10)
}

// ParseGeneratedID returns the position and mark of an ID in the generated format. The
// position is only a hint, because clients may also choose IDs in this format.
func ParseGeneratedID(id string) (seq uint64, m Mark, ok bool) {
	const seqOffset = len(generatedPrefix) + 2*len(Mark{}) + 1
	if len(id) <= seqOffset || id[:len(generatedPrefix)] != generatedPrefix || id[seqOffset-1] != '_' || id[seqOffset] == '0' {
		return 0, m, false
	}
	for i := range m {
		high, low := hexDigit(id[len(generatedPrefix)+2*i]), hexDigit(id[len(generatedPrefix)+2*i+1])
		if high > 0xf || low > 0xf {
			return 0, m, false
		}
		m[i] = high<<4 | low
	}
	for _, digit := range []byte(id[seqOffset:]) {
		if digit < '0' || digit > '9' {
			return 0, m, false
		}
	}
	seq, err := strconv.ParseUint(id[seqOffset:], 10, 64)
	return seq, m, err == nil
}

// EncodesPosition reports whether id is in the generated format and encodes seq.
func EncodesPosition(id string, seq uint64) bool {
	at, _, ok := ParseGeneratedID(id)
	return ok && at == seq
}

// hexDigit returns the value of a lowercase hexadecimal digit, or 0xff.
func hexDigit(c byte) byte {
	switch {
	case '0' <= c && c <= '9':
		return c - '0'
	case 'a' <= c && c <= 'f':
		return c - 'a' + 10
	default:
		return 0xff
	}
}
