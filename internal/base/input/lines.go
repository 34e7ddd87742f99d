package input

import (
	"bytes"
	"slices"
	"unicode/utf8"
)

// sniffBytes is how much of the input decides whether it is binary, as in MIME sniffing.
const sniffBytes = 512

// StartsBinary reports whether data, which holds at least one whole line, is the start of a binary
// file rather than of text with stray bytes.
func StartsBinary(data []byte) bool {
	data = bytes.TrimLeft(data, "\x00") // a log starts with NULs if it was truncated while open
	line, _, _ := bytes.Cut(data, []byte("\n"))

	switch {
	case len(data) == 0 || bytes.IndexByte(line, 0) >= 0:
		return true
	case bytes.HasPrefix(line, []byte("%PDF-")): // its first line is text
		return true
	}
	return !utf8.Valid(line) && slices.ContainsFunc(data[:min(len(data), sniffBytes)], isBinaryControl)
}

// isBinaryControl reports whether c is a control character that logs do not have.
func isBinaryControl(c byte) bool {
	const escape = 0x1b
	formatting := '\a' <= c && c <= '\r' || c == escape
	return 0 < c && c < ' ' && !formatting
}
