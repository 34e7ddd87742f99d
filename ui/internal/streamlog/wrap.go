package streamlog

import "strings"

const (
	// tabWidth is the number of spaces per tab.
	tabWidth = 4

	// valueIndent is the number of columns by which a value's later lines follow its name.
	valueIndent = 2

	// firstWide is the first double-width character (Hangul Jamo, UAX #11). Treating all
	// later ones as wide only shortens lines.
	firstWide = 0x1100
)

// textLine is a line of wrapped text.
type textLine struct {
	text   string
	offset int // in the whole text
	indent int // columns before the text
}

// wrapText breaks text into lines of at most width columns. A line that continues a value is
// indented below the value's name.
func wrapText(text string, width int, continues func(offset int) bool) []textLine {
	var lines []textLine
	depth := 0
	for offset := 0; offset < len(text); {
		line := textLine{offset: offset}
		if continues(offset) {
			line.indent = min(depth+valueIndent, width/4)
		}

		line.text = firstLine(text[offset:], max(width-line.indent, 2)) // must fit a wide character
		if line.indent == 0 {
			depth = len(line.text) - len(strings.TrimLeft(line.text, " "))
		}
		lines = append(lines, line)

		offset += len(line.text)
		if strings.HasPrefix(text[offset:], "\n") {
			offset++
		}
	}
	return lines
}

// firstLine returns the start of text that fits a width. It prefers to end after a space in its second half.
func firstLine(text string, width int) string {
	space := 0
	for i, r := range text {
		width -= runeWidth(r)
		switch {
		case r == '\n':
			return text[:i]
		case width < 0 && space > i/2:
			return text[:space]
		case width < 0 && i > 0:
			return text[:i]
		case r == ' ':
			space = i + 1
		}
	}
	return text
}

func runeWidth(r rune) int {
	switch {
	case r == '\t':
		return tabWidth
	case r >= firstWide:
		return 2
	default:
		return 1
	}
}
