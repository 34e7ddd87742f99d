package escape

import (
	"bytes"
	"strings"
	"unicode"
)

// isUnsafe reports whether r can control a terminal or reorder its text. No-break spaces,
// joiners and unassigned characters, which may be new emoji, are harmless.
func isUnsafe(r rune) bool {
	return unicode.IsControl(r) ||
		0x2028 <= r && r <= 0x202e || // line separators and bidirectional overrides
		0x2066 <= r && r <= 0x2069 || // bidirectional isolates
		r == 0xfeff || r == 0xfffe || r == 0xffff // break YAML or XML parsers
}

// TerminalLine writes control characters as JSON escapes, such as \n and \u001b. It keeps
// backslashes, so that Windows paths stay readable. Invalid UTF-8 becomes U+FFFD.
func TerminalLine(s string) string { return controls(s, "") }

// TerminalText is like [TerminalLine], but keeps line feeds and tabs.
func TerminalText(s string) string { return controls(s, "\n\t") }

// TerminalJSON escapes the control characters that JSON allows in strings. The result
// decodes to the same value, and may be text itself.
func TerminalJSON(text []byte) []byte {
	for i, c := range text {
		if c < unicode.MaxASCII { // JSON escapes the lower control characters itself
			continue
		}
		if bytes.ContainsFunc(text[i:], isUnsafe) {
			return []byte(controls(string(text), "\n\t\r"))
		}
		break
	}
	return text
}

// StripControls removes the characters that [TerminalLine] escapes. It suits display names
// that go to several destinations.
func StripControls(s string) string {
	return strings.Join(strings.FieldsFunc(strings.ToValidUTF8(s, "\ufffd"), isUnsafe), "")
}

// controls escapes the unsafe characters that are not in keep.
func controls(s, keep string) string {
	var b strings.Builder
	b.Grow(len(s))
	for _, r := range s {
		switch {
		case !isUnsafe(r) || strings.ContainsRune(keep, r):
			b.WriteRune(r)
		case r < ' ':
			b.WriteString(JSONString(string(r)))
		default:
			b.Write(AppendUnicode(nil, r))
		}
	}
	return b.String()
}
