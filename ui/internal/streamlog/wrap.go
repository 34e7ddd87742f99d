package streamlog

import "strings"

const (
	// tabWidth is the number of spaces per tab.
	tabWidth = 4

	// firstWide is the first double-width character (Hangul Jamo, UAX #11). Treating all
	// later ones as wide only shortens lines.
	firstWide = 0x1100
)

// textLine is a line of wrapped text.
type textLine struct {
	text   string
	offset int // in the whole text
}

// wrapText breaks text into lines of at most width columns, preferring a space in the
// second half of a line.
func wrapText(text string, width int) []textLine {
	width = max(width, 2) // must fit a wide character
	var lines []textLine
	offset := 0
	for line := range strings.Lines(text) {
		for _, part := range wrapLine(strings.TrimSuffix(line, "\n"), width) {
			lines = append(lines, textLine{part, offset})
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
