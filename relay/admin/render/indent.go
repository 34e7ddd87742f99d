package render

import (
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	"hearth/internal/base/escape"
)

// maxIndent limits the indentation depth, so that deep nesting cannot inflate a view.
const maxIndent = 16

// indent formats JSON or CBOR diagnostic notation with one element per line. It decodes
// escaped printable characters and escapes unprintable ones. cut reports whether the
// output was truncated.
func indent(s string) (text string, cut bool) {
	w := indenter{in: s}
	for w.in != "" {
		if len(w.out) >= maxViewSize {
			return string(w.out), true
		}
		if w.quote != 0 {
			w.inString()
		} else {
			w.outsideString()
		}
	}
	return string(w.out), false
}

// indenter holds the state of indent.
type indenter struct {
	in    string // remaining input
	out   []byte
	depth int
	quote byte // closing quote of the current string; 0 outside strings
}

// outsideString consumes one byte. Outside strings, the input is ASCII.
func (w *indenter) outsideString() {
	c := w.in[0]
	w.in = w.in[1:]
	switch c {
	case ' ', '\t', '\r', '\n':
	case '"', '\'':
		w.quote = c
		w.out = append(w.out, c)
	case '{', '[':
		w.open(c)
	case '}', ']':
		w.depth--
		w.newline()
		w.out = append(w.out, c)
	case ',':
		w.out = append(w.out, c)
		w.newline()
	case ':':
		w.out = append(w.out, ": "...)
	case '_': // indefinite length: (_ "a", "b")
		w.out = append(w.out, c)
		if strings.HasPrefix(w.in, " ") {
			w.out = append(w.out, ' ')
		}
	default:
		w.out = append(w.out, c)
	}
}

// open starts an array or map. An empty one stays on one line.
func (w *indenter) open(c byte) {
	w.out = append(w.out, c)
	w.in = strings.TrimLeft(w.in, " \t\r\n")
	if rest, ok := strings.CutPrefix(w.in, "_ "); ok {
		w.out = append(w.out, '_')
		w.in = rest
	}
	if w.in != "" && (w.in[0] == '}' || w.in[0] == ']') {
		w.out = append(w.out, w.in[0])
		w.in = w.in[1:]
		return
	}
	w.depth++
	w.newline()
}

func (w *indenter) newline() {
	w.out = append(w.out, '\n')
	for range min(w.depth, maxIndent) {
		w.out = append(w.out, "  "...)
	}
}

// inString consumes one character of a string.
func (w *indenter) inString() {
	if w.in[0] == '\\' && len(w.in) > 1 {
		if r, length := decodeEscape(w.in); length > 0 && isVisible(w.out, r) && r > unicode.MaxASCII {
			w.out = utf8.AppendRune(w.out, r)
			w.in = w.in[length:]
			return
		}
		w.out = append(w.out, w.in[:2]...)
		w.in = w.in[2:]
		return
	}
	r, length := utf8.DecodeRuneInString(w.in)
	if r == rune(w.quote) {
		w.quote = 0
	}
	w.out = appendVisible(w.out, r)
	w.in = w.in[length:]
}

// decodeEscape decodes a leading \uXXXX or surrogate pair. length is 0 if it is invalid.
func decodeEscape(s string) (r rune, length int) {
	high, ok := codeUnit(s)
	if !ok {
		return 0, 0
	}
	if !utf16.IsSurrogate(high) {
		return high, escapeLength
	}
	low, ok := codeUnit(s[escapeLength:])
	if r := utf16.DecodeRune(high, low); ok && r != utf8.RuneError {
		return r, 2 * escapeLength
	}
	return 0, 0
}

// escapeLength is the length of \uXXXX.
const escapeLength = 6

func codeUnit(s string) (rune, bool) {
	if len(s) < escapeLength || s[:2] != `\u` {
		return 0, false
	}
	n, err := strconv.ParseUint(s[2:escapeLength], 16, 16)
	return rune(n), err == nil
}

// appendVisible appends r, escaped if it is invisible or a control character.
func appendVisible(out []byte, r rune) []byte {
	if isVisible(out, r) {
		return utf8.AppendRune(out, r)
	}
	return escape.AppendUnicode(out, r)
}

// isVisible reports whether r needs no escape after out.
func isVisible(out []byte, r rune) bool {
	var before rune
	if len(out) > 0 {
		before, _ = utf8.DecodeLastRune(out)
	}
	return escape.IsVisible(before, r)
}
