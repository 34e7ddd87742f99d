package render

import (
	"bytes"
	"strings"
	"unicode/utf8"
)

// Contains reports whether json contains the lowercase text, ignoring case. It searches
// both the raw and the unescaped form.
func Contains(json []byte, lowered []byte) bool {
	if bytes.Contains(bytes.ToLower(json), lowered) {
		return true
	}
	return bytes.IndexByte(json, '\\') >= 0 && bytes.Contains(bytes.ToLower(unescape(json)), lowered)
}

// unescape decodes JSON escapes. It replaces \b, \f, \n, \r and \t with a space.
func unescape(json []byte) []byte {
	out := make([]byte, 0, len(json))
	for at := 0; at < len(json); at++ {
		if json[at] != '\\' || at+1 == len(json) {
			out = append(out, json[at])
			continue
		}
		if r, length := decodeEscape(string(json[at:min(len(json), at+2*escapeLength)])); length > 0 {
			out = utf8.AppendRune(out, r)
			at += length - 1
			continue
		}
		at++
		if strings.IndexByte("bfnrt", json[at]) >= 0 {
			out = append(out, ' ')
		} else {
			out = append(out, json[at])
		}
	}
	return out
}
