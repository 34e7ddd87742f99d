package escape

import (
	"encoding/json/jsontext"
	"unicode/utf16"
)

// JSONString encodes s for use between the quotes of a JSON string.
func JSONString(s string) string {
	quoted, _ := jsontext.AppendQuote(nil, s) // invalid UTF-8 becomes U+FFFD
	return string(quoted[1 : len(quoted)-1])
}

// AppendUnicode appends r as the JSON escape \uXXXX, or as a surrogate pair if r is above U+FFFF.
// The digits are in lowercase, and must stay so: the stored scope keys of rules contain them.
func AppendUnicode(dst []byte, r rune) []byte {
	const digits = "0123456789abcdef"
	var units [2]uint16
	for _, u := range utf16.AppendRune(units[:0], r) {
		dst = append(dst, '\\', 'u', digits[u>>12], digits[u>>8&0xf], digits[u>>4&0xf], digits[u&0xf])
	}
	return dst
}
