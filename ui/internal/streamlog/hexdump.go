package streamlog

import (
	"fmt"
	"slices"
	"strings"
)

const (
	// dumpLimit is the number of bytes in a hex dump. Most entries are encrypted, so
	// more would not help.
	dumpLimit = 64 << 10

	// dumpFixedChars is the width of a line's offset and spacing.
	dumpFixedChars = len("0000  ") + len(" ")

	// dumpCharsPerByte covers the hex and ASCII columns.
	dumpCharsPerByte = len("ff ") + 1
)

// dumpWidth returns the bytes per line for a width in characters: 16 if they fit,
// otherwise 8.
func dumpWidth(chars int) int {
	if chars >= dumpFixedChars+16*dumpCharsPerByte {
		return 16
	}
	return 8
}

// dump formats data in lines of width bytes.
func dump(data []byte, width int) string {
	var lines []string
	for line := range slices.Chunk(data, width) {
		lines = append(lines, dumpLine(len(lines)*width, width, line))
	}
	return strings.Join(lines, "\n")
}

// dumpLine formats the offset, hex and ASCII columns of a line of width bytes.
func dumpLine(offset, width int, data []byte) string {
	var hex, text strings.Builder
	for i := range width {
		if i >= len(data) {
			hex.WriteString("   ")
			continue
		}
		fmt.Fprintf(&hex, "%02x ", data[i])
		if data[i] >= ' ' && data[i] <= '~' {
			text.WriteByte(data[i])
		} else {
			text.WriteByte('.')
		}
	}
	return fmt.Sprintf("%04x  %s %s", offset, hex.String(), text.String())
}
