package render

import (
	"unicode"
	"unicode/utf8"
)

// Line formats text as one line, truncated with an ellipsis after limit characters. It
// collapses white space and escapes control characters.
func Line(text string, limit int) string {
	line := make([]byte, 0, min(len(text), utf8.UTFMax*limit))
	blank := false
	for _, r := range text {
		if unicode.IsSpace(r) {
			blank = len(line) > 0
			continue
		}
		limit--
		if blank {
			limit--
		}
		if limit < 0 {
			return string(append(line, "…"...))
		}
		if blank {
			line = append(line, ' ')
			blank = false
		}
		line = appendVisible(line, r)
	}
	return string(line)
}
