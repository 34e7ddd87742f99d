package protocol

import (
	"encoding/hex"
	"errors"
	"strconv"
	"strings"
)

// Cursor identifies the last entry that a client has read, by stream identity, position
// and link.
type Cursor struct {
	Stream Identity
	Seq    uint64
	Link   Link
}

// ErrCursor is returned for a malformed cursor.
var ErrCursor = errors.New("invalid cursor: expected <seq>.<stream>.<hash>, a decimal number without leading zeros " +
	"followed by 32 and 64 lowercase hexadecimal digits")

// String returns the canonical text form of the cursor.
func (c Cursor) String() string {
	b := strconv.AppendUint(make([]byte, 0, 20+1+32+1+64), c.Seq, 10)
	b = append(b, '.')
	b = hex.AppendEncode(b, c.Stream[:])
	b = append(b, '.')
	return string(hex.AppendEncode(b, c.Link[:]))
}

// ParseCursor parses the canonical text form. It returns [ErrCursor] for any other input.
func ParseCursor(text string) (Cursor, error) {
	seq, rest, _ := strings.Cut(text, ".")
	stream, link, _ := strings.Cut(rest, ".")
	var c Cursor
	n, err := strconv.ParseUint(seq, 10, 64)
	if err != nil || strconv.FormatUint(n, 10) != seq ||
		!decodeLowerHex(c.Stream[:], stream) || !decodeLowerHex(c.Link[:], link) {
		return Cursor{}, ErrCursor
	}
	c.Seq = n
	return c, nil
}

// decodeLowerHex decodes text into dst and reports whether it is lowercase hex of exactly
// that length.
func decodeLowerHex(dst []byte, text string) bool {
	if len(text) != 2*len(dst) || strings.ContainsAny(text, "ABCDEF") {
		return false
	}
	_, err := hex.Decode(dst, []byte(text))
	return err == nil
}

// Watch is a stream in a long poll, with the client's cursor.
type Watch struct {
	Stream Name
	Cursor *Cursor // nil if the client has not read the stream
}

// ParseWatch parses <name> or <name>:<cursor>. The error is a [*NameError] or
// [ErrCursor].
func ParseWatch(text string) (Watch, error) {
	name, cursor, has := strings.Cut(text, ":")
	n, err := ParseName(name)
	if err != nil {
		return Watch{}, err
	}
	if !has {
		return Watch{Stream: n}, nil
	}
	c, err := ParseCursor(cursor)
	if err != nil {
		return Watch{}, err
	}
	return Watch{Stream: n, Cursor: &c}, nil
}

// StuckReads is the number of consecutive reads from a cursor directly before a newer epoch after
// which Hearth takes the app for outdated. It allows for one retry.
const StuckReads = 3

// StuckHeader marks a read with a cursor at which the app has stopped. Its value is the epoch that
// the app does not support. It is a header because relays refuse unknown query parameters.
const StuckHeader = "Hearth-Stuck"
