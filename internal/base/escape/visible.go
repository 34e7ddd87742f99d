package escape

import (
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// IsVisible reports whether r can be shown as it is after the character before, which is 0 at the
// start of a text. Besides graphic characters, that holds for the joiners that emoji and scripts
// such as Persian need. After an ASCII character, a joiner would only disguise a name.
func IsVisible(before, r rune) bool {
	if unicode.Is(unicode.Join_Control, r) {
		return before > unicode.MaxASCII && unicode.IsGraphic(before)
	}
	return unicode.IsGraphic(r)
}

// Quote quotes a name for a message. Unlike %q, it keeps all that [IsVisible] accepts.
func Quote(name string) string {
	var b strings.Builder
	var before rune
	for name != "" {
		r, size := utf8.DecodeRuneInString(name)
		if size > 1 && IsVisible(before, r) {
			b.WriteRune(r)
		} else {
			quoted := strconv.Quote(name[:size])
			b.WriteString(quoted[1 : len(quoted)-1])
		}

		before = r
		name = name[size:]
	}
	return `"` + b.String() + `"`
}
