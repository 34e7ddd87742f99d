package browse

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"io"
	"strings"
	"unicode/utf8"

	"hearth/internal/base/cbordiag"
)

// maxCBOR is the size in bytes of the largest CBOR that is decoded, as in package render.
// Its diagnostic notation can be eleven times as large.
const maxCBOR = 256 << 10

type syntax uint8

const (
	syntaxBinary syntax = iota
	syntaxText
	syntaxJSON // an object or array
	syntaxCBOR
)

// document is content with its recognized syntax.
type document struct {
	syntax syntax
	source []byte // the content, or the diagnostic notation of CBOR (RFC 8949, section 8)
}

// parse recognizes the syntax of content.
func parse(content []byte) document {
	if isText(content) {
		if startsLikeJSON(content) && (json.Valid(content) || isJSONWithNaN(content)) {
			return document{syntaxJSON, content}
		}
		return document{syntaxText, content}
	}

	if len(content) <= maxCBOR {
		if notation, err := cbordiag.Notation(content); err == nil {
			return document{syntaxCBOR, []byte(notation)}
		}
	}
	return document{syntaxBinary, content}
}

// isJSONWithNaN reports whether text would be JSON if it had null for each NaN or infinity.
func isJSONWithNaN(text []byte) bool {
	var mended []byte
	copied := 0
	for at := 0; at < len(text); {
		end := at + tokenLen(text[at:])
		if isNaN(text[at:end]) {
			mended = append(mended, text[copied:at]...)
			mended = append(mended, "null"...)
			copied = end
		}
		at = end
	}
	return copied > 0 && json.Valid(append(mended, text[copied:]...))
}

// isNaN reports whether a token is NaN or an infinity, as Python, JavaScript or C prints it for a failed reading.
func isNaN(token []byte) bool {
	if last := token[len(token)-1] | caseBit; last != 'n' && last != 'f' && last != 'y' {
		return false
	}

	word := string(bytes.TrimPrefix(token, []byte("-")))
	return strings.EqualFold(word, "nan") || strings.EqualFold(word, "inf") || strings.EqualFold(word, "infinity")
}

// isInvalidJSON reports whether d is a text that starts like a JSON object, or like a list of objects.
// Many log lines start with a square bracket.
func (d document) isInvalidJSON() bool {
	if d.syntax != syntaxText {
		return false
	}

	start := bytes.TrimPrefix(trimSpace(d.source), []byte("["))
	return bytes.HasPrefix(trimSpace(start), []byte("{"))
}

// isBlank reports whether d is a text of nothing but white space.
func (d document) isBlank() bool {
	return d.syntax == syntaxText && len(bytes.TrimSpace(d.source)) == 0
}

// parseStart is like parse for the start of some content.
func parseStart(start []byte) document {
	for range utf8.UTFMax - 1 { // the cut may have split a character
		if r, size := utf8.DecodeLastRune(start); r == utf8.RuneError {
			start = start[:len(start)-size]
		}
	}
	if !isText(start) {
		return document{syntaxBinary, start}
	}

	_, err := jsontext.NewDecoder(bytes.NewReader(start), jsontext.AllowDuplicateNames(true)).ReadValue()
	if startsLikeJSON(start) && errors.Is(err, io.ErrUnexpectedEOF) {
		return document{syntaxJSON, start}
	}
	return document{syntaxText, start}
}

func (r Record) document() document {
	switch {
	case !r.State.readable():
		return document{syntaxBinary, r.Content}
	case r.Partial:
		return parseStart(r.Content)
	case r.isEvent():
		return document{syntaxJSON, r.Content}
	default:
		return parse(r.Content)
	}
}

// Text returns the whole content as text, and CBOR in diagnostic notation. It describes other
// content as a row does. The result is not escaped.
func (r Record) Text() string {
	d := r.document()
	if d.syntax == syntaxBinary {
		return r.describe()
	}
	return string(d.source)
}

// isText reports whether data is UTF-8 without control characters, except those of white space
// and of a log's colors.
func isText(data []byte) bool {
	const allowed uint32 = 1<<'\t' | 1<<'\n' | 1<<'\r' | 1<<'\x1b'
	for _, c := range data {
		if c < ' ' && allowed>>c&1 == 0 {
			return false
		}
	}
	return utf8.Valid(data)
}

func startsLikeJSON(data []byte) bool {
	data = trimSpace(data)
	return len(data) > 0 && (data[0] == '{' || data[0] == '[')
}

func trimSpace(data []byte) []byte {
	for len(data) > 0 && data[0] <= ' ' {
		data = data[1:]
	}
	return data
}
