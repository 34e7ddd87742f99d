// Package input reads what people type and save: text files, times, durations and paths. Its
// errors name the cause and the fix; callers add the file or field.
package input

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// ErrEncoding means that text is neither UTF-8 nor UTF-16.
var ErrEncoding = errors.New("unsupported text encoding: save it as UTF-8")

const byteOrderMark = "\ufeff"

// Decode converts UTF-16 with a byte order mark to UTF-8, and removes leading marks. All other
// bytes stay as they are, because replacing an invalid byte would change a secret.
func Decode(data []byte) []byte {
	text, _, _ := transform.Bytes(unicode.BOMOverride(transform.Nop), data) // it accepts any bytes
	return TrimBOM(text)
}

// Text converts UTF-8 or UTF-16 to UTF-8 without a byte order mark. The result may share
// memory with data. Legacy code pages cannot be distinguished, so they yield an error that
// names the line and wraps [ErrEncoding].
func Text(data []byte) ([]byte, error) {
	if order, ok := detectUTF16(data); ok {
		text, err := unicode.UTF16(order, unicode.IgnoreBOM).NewDecoder().Bytes(data)
		if err != nil || len(data)%2 != 0 {
			return nil, ErrEncoding
		}
		data = text
	}
	data = TrimBOM(data)
	if IsText(data) {
		return data, nil
	}
	n := 1
	for line := range bytes.Lines(data) {
		if !IsText(line) {
			break
		}
		n++
	}
	return nil, fmt.Errorf("line %d: %w", n, ErrEncoding)
}

// TrimBOM removes leading UTF-8 byte order marks without copying data.
func TrimBOM(data []byte) []byte { return bytes.TrimLeft(data, byteOrderMark) }

// IsUTF16 reports whether [Text] reads data as UTF-16.
func IsUTF16(data []byte) bool {
	_, ok := detectUTF16(data)
	return ok
}

// IsText reports whether data is UTF-8 without NUL bytes. NUL bytes indicate UTF-32, or
// UTF-16 appended to a UTF-8 file.
func IsText(data []byte) bool { return utf8.Valid(data) && bytes.IndexByte(data, 0) < 0 }

// LegacyText is the fallback for a file that must load although [Text] rejects it. It
// reads each byte that is not valid UTF-8 as Windows-1252. Callers must warn of the guess.
func LegacyText(data []byte) []byte {
	var text []byte
	for data = TrimBOM(data); len(data) > 0; {
		r, size := utf8.DecodeRune(data)
		if size == 1 {
			r = charmap.Windows1252.DecodeByte(data[0])
		}
		text, data = utf8.AppendRune(text, r), data[size:]
	}
	return text
}

// NewReader is the streaming form of [Text]. It does not validate the result; see
// [IsText]. It never waits for more than the next character, apart from the first two bytes.
func NewReader(r io.Reader) io.Reader { return &reader{source: r} }

type reader struct {
	source  io.Reader
	decoded io.Reader // nil before the first Read
	lines   bool      // see [NewLineReader]
}

func (r *reader) Read(p []byte) (int, error) {
	if r.decoded == nil {
		b := bufio.NewReader(r.source)
		start, err := b.Peek(2)
		if err != nil && (len(start) == 0 || !errors.Is(err, io.EOF)) {
			return 0, err
		}
		r.decoded = b
		if order, ok := detectUTF16(start); ok && (!r.lines || confirmUTF16(b, order)) {
			r.decoded = unicode.UTF16(order, unicode.UseBOM).NewDecoder().Reader(b)
		} else if !ok && string(start) == byteOrderMark[:2] {
			if mark, _ := b.Peek(len(byteOrderMark)); string(mark) == byteOrderMark {
				_, _ = b.Discard(len(mark)) // already buffered
			}
		}
	}
	return r.decoded.Read(p)
}

// detectUTF16 recognizes UTF-16 by its byte order mark or a leading ASCII character.
func detectUTF16(data []byte) (unicode.Endianness, bool) {
	if len(data) < 2 {
		return unicode.BigEndian, false
	}
	starts := func(high, low byte) bool {
		return high == 0xfe && low == 0xff || high == 0 && low > 0 && low < utf8.RuneSelf
	}
	if starts(data[1], data[0]) {
		return unicode.LittleEndian, true
	}
	return unicode.BigEndian, starts(data[0], data[1])
}

// Line returns the line number of a byte offset in text, starting at 1.
func Line(text []byte, offset int64) int {
	return 1 + bytes.Count(text[:min(max(offset, 0), int64(len(text)))], []byte("\n"))
}
