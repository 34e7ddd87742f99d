package input

import (
	"bufio"
	"bytes"
	"io"
	"slices"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
)

const (
	// sniffBytes is how much of the input decides whether it is binary, as in MIME sniffing.
	sniffBytes = 512

	// minUTF16Units is the shortest input that can count as UTF-16 without a mark or a line end.
	minUTF16Units = 4
)

// NewLineReader is like [NewReader] for lines that may have any bytes. It may wait for the end of
// the first line, because two bytes do not tell UTF-16 from a list that NULs separate.
func NewLineReader(r io.Reader) io.Reader { return &reader{source: r, lines: true} }

// confirmUTF16 reports whether b starts with a byte order mark, with a line that has a UTF-16 line
// end, or with mostly Latin text in UTF-16.
func confirmUTF16(b *bufio.Reader, order unicode.Endianness) bool {
	latin := 0
	for units := 0; ; units++ {
		data, err := b.Peek(2*units + 2)
		if err != nil { // the end of the input or of the buffer
			return units >= minUTF16Units && len(data)%2 == 0 && 4*latin >= 3*units
		}

		high, low := data[2*units], data[2*units+1]
		if order == unicode.LittleEndian {
			high, low = low, high
		}

		switch unit := rune(high)<<8 | rune(low); {
		case unit == '\ufeff':
			return true
		case unit == '\n' || unit == '\r':
			if units > 0 {
				return true
			}
		case unit == 0 || high == '\n' || low == '\n':
			return false
		case high == 0:
			latin++
		}
	}
}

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
