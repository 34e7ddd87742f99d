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

// wrapText breaks text into lines of at most width columns, preferring a space in the
// second half of a line. A line that continues a value is indented below the value's name.
func wrapText(text string, width int, continues func(offset int) bool) []textLine {
	var lines []textLine
	offset, depth := 0, 0
	for line := range strings.Lines(text) {
		indent := 0
		if continues(offset) {
			indent = min(depth+valueIndent, width/4)
		} else {
			depth = len(line) - len(strings.TrimLeft(line, " "))
		}

		columns := max(width-indent, 2) // must fit a wide character
		for _, part := range wrapLine(strings.TrimSuffix(line, "\n"), columns) {
			lines = append(lines, textLine{part, offset, indent})
			offset += len(part)
		}
		offset += len("\n")
	}
	return lines
}

func wrapLine(line string, width int) (lines []string) {
	start, space, remaining := 0, 0, width
	for i, r := range line {
		if remaining < runeWidth(r) {
			end := i
			if space > start+(i-start)/2 {
				end = space
			}
			lines = append(lines, line[start:end])
			remaining = width - displayWidth(line[end:i])
			start, space = end, end
		}
		remaining -= runeWidth(r)
		if r == ' ' {
			space = i + 1
		}
	}
	return append(lines, line[start:])
}

// displayWidth returns the number of columns that s occupies.
func displayWidth(s string) int {
	n := 0
	for _, r := range s {
		n += runeWidth(r)
	}
	return n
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
