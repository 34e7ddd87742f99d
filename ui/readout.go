package ui

import (
	"encoding/hex"
	"slices"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/console/render"
)

// kindHex is the hex dump format, available for every entry.
const kindHex render.Kind = "Hex"

// entryText presents an entry as lines in one of its formats. It implements widgets.RowModel.
type entryText struct {
	size  int    // of the complete entry
	data  []byte // at most dumpLimit bytes
	views []render.View
	kind  render.Kind // the current format
	width int         // characters per line
	lines []string    // the wrapped view; hex lines are formatted on demand
}

var entryTextColumns = columns{minFlexWidth: 10, list: []column{{
	style: fyne.TextStyle{Monospace: true}, color: theme.ColorNameForeground,
}}}

// kinds returns the available formats, best match first.
func (r *entryText) kinds() []render.Kind {
	var kinds []render.Kind
	for _, v := range r.views {
		kinds = append(kinds, v.Kind)
	}
	return append(kinds, kindHex)
}

func (r *entryText) setKind(kind render.Kind) {
	r.kind = kind
	r.lines = wrapText(r.view().Text, r.width)
}

func (r *entryText) setWidth(chars int) {
	if chars != r.width {
		r.width = chars
		r.setKind(r.kind)
	}
}

// view returns the current view, or the zero value for the hex dump.
func (r *entryText) view() render.View {
	if i := slices.IndexFunc(r.views, func(v render.View) bool { return v.Kind == r.kind }); i >= 0 {
		return r.views[i]
	}
	return render.View{}
}

// truncated reports whether only part of the entry is shown.
func (r *entryText) truncated() bool {
	if r.kind == kindHex {
		return r.size > len(r.data)
	}
	return r.view().Cut
}

func (r *entryText) clipboardText() string {
	if r.kind == kindHex {
		return hex.EncodeToString(r.data)
	}
	return r.view().Text
}

func (r *entryText) count() int {
	if r.kind == kindHex {
		per := dumpWidth(r.width)
		return (len(r.data) + per - 1) / per
	}
	return len(r.lines)
}

func (r *entryText) row(i int) rowState {
	if r.kind == kindHex {
		per := dumpWidth(r.width)
		offset := i * per
		return rowState{cells: []string{dumpLine(offset, per, r.data[offset:min(offset+per, len(r.data))])}}
	}
	return rowState{cells: []string{r.lines[i]}}
}

func (r *entryText) selectedRow() int { return -1 }
func (r *entryText) selectRow(int)    {}

const (
	// tabWidth is the number of spaces per tab.
	tabWidth = 4

	// firstWide is the first double-width character (Hangul Jamo, UAX #11). Treating all later
	// ones as wide only shortens lines.
	firstWide = 0x1100
)

// wrapText breaks text into lines of at most width columns, preferring a space in the second
// half of a line.
func wrapText(text string, width int) []string {
	if text == "" {
		return nil
	}
	width = max(width, 2) // must fit a wide character
	var lines []string
	for line := range strings.Lines(text) {
		lines = append(lines, wrapLine(strings.ReplaceAll(strings.TrimSuffix(line, "\n"), "\t", "    "[:tabWidth]), width)...)
	}
	return lines
}

func wrapLine(line string, width int) (lines []string) {
	start, space, remaining := 0, 0, width
	for i, r := range line {
		runeWidth := 1
		if r >= firstWide {
			runeWidth = 2
		}
		if remaining < runeWidth {
			end := i
			if space > start+(i-start)/2 {
				end = space
			}
			lines = append(lines, line[start:end])
			remaining = width - displayWidth(line[end:i])
			start, space = end, end
		}
		remaining -= runeWidth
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
		n++
		if r >= firstWide {
			n++
		}
	}
	return n
}
