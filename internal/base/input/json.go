package input

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode"
	"unicode/utf8"
)

// CheckJSON checks that text is one JSON value. The error gives the line and the cause. It
// never quotes text, which may contain secrets.
func CheckJSON(text []byte) error {
	if len(bytes.TrimSpace(text)) == 0 {
		return errors.New("it is empty: write {} for an empty object")
	}

	d := jsontext.NewDecoder(bytes.NewBuffer(text), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	_, err := d.ReadValue()
	if err == nil {
		if len(bytes.Trim(text[d.InputOffset():], " \t\r\n")) > 0 {
			return fmt.Errorf("line %d: the JSON value ends here, but more text follows", Line(text, d.InputOffset()))
		}
		return nil
	}

	offset := int64(len(text))
	if syntax, ok := errors.AsType[*jsontext.SyntacticError](err); ok && !errors.Is(err, io.ErrUnexpectedEOF) {
		offset = syntax.ByteOffset
	}
	return fmt.Errorf("line %d: %w", Line(text, offset), JSONSyntaxError(text, offset))
}

// JSONSyntaxError explains why a JSON parser stopped at text[offset].
func JSONSyntaxError(text []byte, offset int64) error {
	offset = min(max(offset, 0), int64(len(text)))
	before, rest := text[:offset], text[offset:]
	r, size := utf8.DecodeRune(rest)
	// Parsers stop either at a trailing comma or at the bracket after it.
	next, _ := utf8.DecodeRune(bytes.TrimLeft(rest, ", \t\r\n"))
	comma := r == ',' || bytes.HasSuffix(bytes.TrimSpace(before), []byte(","))

	cause := `check the commas, brackets and double quotes, as in {"name": "text", "list": [1, 2.5, true]}`
	switch {
	case size == 0:
		cause = "a closing quote or bracket is missing"
	case !IsText(rest[:size]):
		return ErrEncoding
	case string(r) == byteOrderMark:
		cause = "a byte order mark is allowed only at the start: pass files one at a time"
	case comma && (next == '}' || next == ']'):
		cause = fmt.Sprintf("remove the comma before %c", next)
	case r == '\\':
		cause = `invalid escape: double each backslash, as in "C:\\Users"`
	case r == '`':
		cause = "remove the Markdown code fence"
	case bytes.HasPrefix(rest, []byte("NaN")) || bytes.HasPrefix(rest, []byte("Inf")):
		cause = "NaN and Infinity are not allowed: use a number or null"
	case r == '/' || r == '#':
		cause = "comments are not allowed"
	case strings.ContainsRune("'‘’“”„", r):
		cause = `use straight double quotes, as in "text"`
	case r == '\n' || r == '\r' || r == '\t':
		cause = `close the quote, or write a line break as \n and a tab as \t`
	case r >= utf8.RuneSelf && !unicode.IsPrint(r):
		cause = fmt.Sprintf("remove the invisible character %U", r)
	}
	return errors.New("invalid JSON: " + cause)
}
