package browse

import (
	"bytes"
	"encoding/json/jsontext"
	"strings"
	"unicode"

	"hearth/internal/base/escape"
)

// walkPairs calls visit for each name=value of a text, until it returns false. The second argument
// is the pair as it is written. A value has quotes or square brackets, or ends at white space.
//
// In a=1,b=2 or (a=1), punctuation may end a value too. Such a name is visited with both readings,
// as if it held a list.
func (w *walker) walkPairs(text []byte, visit func(f field, written []byte) bool) {
	text = escape.StripColors(text)
	wordEnd := 0 // of the last word that was read whole
	for at := 0; ; {
		i := bytes.IndexByte(text[at:], '=')
		if i < 0 {
			return
		}

		equals := at + i
		before := bytes.TrimRightFunc(text[at:equals], isNameRune)
		name := bytes.TrimLeft(text[at+len(before):equals], "-.")
		at = equals + 1
		if len(name) == 0 {
			continue
		}

		visitUpTo := func(end int) bool {
			f := field{path: name, value: text[equals+1 : end]}
			if bytes.HasPrefix(f.value, []byte(`"`)) {
				f.quoted = true
				f.value = w.unquotePair(f.value)
			}
			return visit(f, text[equals-len(name):end])
		}

		at += valueLen(text[at:])
		if !visitUpTo(at) {
			return
		}

		endsEarly := at < len(text) && text[at] > ' ' && text[at-1] != '"'
		if endsEarly && at > wordEnd { // once for each word, or a long word would take quadratic time
			for wordEnd = at; wordEnd < len(text) && text[wordEnd] > ' '; {
				wordEnd++
			}
			if !visitUpTo(wordEnd) {
				return
			}
		}
	}
}

// unquotePair keeps the backslashes of a value that is not valid as JSON, such as "C:\Users".
func (w *walker) unquotePair(token []byte) []byte {
	if bytes.IndexByte(token, '\\') >= 0 && !jsontext.Value(token).IsValid() {
		return bytes.TrimSuffix(token[1:], []byte(`"`))
	}
	return w.unquote(token)
}

func isNameRune(r rune) bool {
	return unicode.IsLetter(r) || unicode.IsDigit(r) || unicode.IsMark(r) || strings.ContainsRune("_-.", r)
}

// valueLen returns the length of the shortest reading of the value that starts text.
func valueLen(text []byte) int {
	if bytes.HasPrefix(text, []byte(`"`)) {
		return tokenLen(text)
	}
	if bytes.HasPrefix(text, []byte("[")) {
		if end := bytes.IndexByte(text[:min(len(text), maxTermValue)], ']'); end > 0 {
			return end + 1
		}
	}

	for i, c := range text {
		isLast := i+1 == len(text) || text[i+1] <= ' '
		switch c {
		case ';', '&', '|', ')', ']', '}', '"':
			return i
		case '.', ':':
			if isLast {
				return i
			}
		case ',': // 21,5 is not 21
			inNumber := i > 0 && isDigit(text[i-1]) && !isLast && isDigit(text[i+1])
			if !inNumber {
				return i
			}
		default:
			if c <= ' ' {
				return i
			}
		}
	}
	return len(text)
}
