// Package input reads what people type and save: text files, times, durations and paths. Its
// errors name the cause and the fix; callers add the file or field.
package input

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// ErrEncoding means that text is neither UTF-8 nor UTF-16 with a byte order mark.
var ErrEncoding = errors.New("unsupported text encoding: save it as UTF-8")

const byteOrderMark = "\ufeff"

// Decode converts UTF-16 with a byte order mark to UTF-8, and removes leading marks. All other
// bytes stay as they are, because replacing an invalid byte would change a secret.
func Decode(data []byte) []byte {
	text, _, _ := transform.Bytes(unicode.BOMOverride(transform.Nop), data) // it accepts any bytes
	return TrimBOM(text)
}

// NewReader is the streaming form of [Decode], for one mark. The first two bytes wait for the
// third byte or the end of r.
func NewReader(r io.Reader) io.Reader {
	return transform.NewReader(r, unicode.BOMOverride(transform.Nop))
}

// Text is like [Decode], but refuses a result that is not text. The error wraps [ErrEncoding].
func Text(data []byte) ([]byte, error) {
	text := Decode(data)
	if IsText(text) {
		if len(data)%2 != 0 && !utf8.Valid(data) { // UTF-16 that ends in half a character
			return nil, ErrEncoding
		}
		return text, nil
	}

	n := 1
	for line := range bytes.Lines(text) {
		if !IsText(line) {
			break
		}
		n++
	}
	return nil, fmt.Errorf("line %d: %w", n, ErrEncoding)
}

// TrimBOM removes leading UTF-8 byte order marks without copying data.
func TrimBOM(data []byte) []byte { return bytes.TrimLeft(data, byteOrderMark) }

// IsText reports whether data is UTF-8 without NUL bytes. NUL bytes indicate UTF-32, or
// UTF-16 without a byte order mark.
func IsText(data []byte) bool { return utf8.Valid(data) && bytes.IndexByte(data, 0) < 0 }

// Line returns the line number of a byte offset in text, starting at 1.
func Line(text []byte, offset int64) int {
	return 1 + bytes.Count(text[:min(max(offset, 0), int64(len(text)))], []byte("\n"))
}
