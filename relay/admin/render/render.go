// Package render formats untrusted entry data for display. Its output is bounded in size
// and safe to show in a terminal or window.
package render

import (
	"bytes"
	"encoding/json"
	"unicode/utf8"

	"hearth/internal/base/cbordiag"
	"hearth/internal/base/escape"
)

const (
	// maxParseSize is the size of the largest JSON or CBOR that is parsed, in bytes.
	// Neither can be parsed in part, so larger JSON is shown as truncated text.
	maxParseSize = 256 << 10

	// maxViewSize limits a view to a few thousand lines. The last character may exceed
	// it.
	maxViewSize = 64 << 10
)

// Kind is the format of a view.
type Kind string

// View kinds.
const (
	KindJSON Kind = "JSON" // RFC 8259, indented
	KindCBOR Kind = "CBOR" // the diagnostic notation of RFC 8949, section 8, indented
	KindText Kind = "Text" // UTF-8, without a terminal's color codes
)

// View is data rendered in one format.
type View struct {
	Kind Kind
	Text string // lines of printable characters
	Cut  bool   // whether Text is truncated
}

// Views renders data in each format that fits, most likely first. It returns nil for
// sealed, empty or unrecognized data. JSON must be an object or array, since other values
// read better as text. CBOR must be exactly one well-formed item.
func Views(data []byte) []View {
	var views []View
	if text, cut, ok := asText(data); ok {
		views = append(views, View{KindText, text, cut})
	}
	if len(data) > maxParseSize {
		return views
	}
	if isJSON(data) {
		text, cut := indent(string(data))
		return []View{{KindJSON, text, cut}}
	}
	// The library allows 32 levels and 131,072 elements per level.
	if notation, err := cbordiag.Notation(data); err == nil {
		text, cut := indent(notation)
		views = append(views, View{KindCBOR, text, cut})
	}
	return views
}

// isJSON reports whether data is a JSON object or array.
func isJSON(data []byte) bool {
	start := bytes.TrimLeft(data, " \t\r\n")
	return len(start) > 0 && (start[0] == '{' || start[0] == '[') && utf8.Valid(data) && json.Valid(data)
}

// asText renders the start of data as text. ok is false for binary data.
func asText(data []byte) (shown string, cut, ok bool) {
	data = escape.StripColors(data)
	if len(data) > maxViewSize {
		data, cut = data[:maxViewSize], true
		data = data[:len(data)-partialRuneLen(data)]
	}
	if len(data) == 0 || !utf8.Valid(data) {
		return "", false, false
	}
	var out []byte
	for _, r := range string(data) {
		switch {
		case r == '\r': // normalize line endings
		case r == '\n' || r == '\t':
			out = append(out, byte(r))
		case r == '\x1b': // a log also moves the cursor
			out = appendVisible(out, r)
		case r < ' ' || r == 0x7f:
			return "", false, false
		default:
			out = appendVisible(out, r)
		}
	}
	if len(out) > maxViewSize { // escaping made it longer
		out, cut = out[:maxViewSize], true
		out = out[:len(out)-partialRuneLen(out)]
	}
	return string(out), cut, true
}

// partialRuneLen returns the length of an incomplete UTF-8 sequence at the end of data.
func partialRuneLen(data []byte) int {
	for n := 1; n < utf8.UTFMax && n <= len(data); n++ {
		if rest := data[len(data)-n:]; utf8.RuneStart(rest[0]) {
			if utf8.FullRune(rest) {
				return 0
			}
			return n
		}
	}
	return 0
}
