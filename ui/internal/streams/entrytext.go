package streams

import (
	"encoding/hex"
	"slices"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/console/render"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

// entryText presents an entry as lines in one of its formats. It implements
// widgets.RowModel.
type entryText struct {
	size  int    // of the complete entry
	data  []byte // at most dumpLimit bytes
	views []render.View
	kind  render.Kind // the current format
	width int         // characters per line
	lines []string    // the wrapped view; hex lines are formatted on demand
}

var entryTextColumns = widgets.Columns{MinFlexWidth: 10, List: []widgets.Column{{
	Style: fyne.TextStyle{Monospace: true}, Color: theme.ColorNameForeground,
}}}

// kinds returns the available formats, best match first.
func (t *entryText) kinds() []render.Kind {
	var kinds []render.Kind
	for _, v := range t.views {
		kinds = append(kinds, v.Kind)
	}
	return append(kinds, shell.KindHex)
}

func (t *entryText) setKind(kind render.Kind) {
	t.kind = kind
	t.lines = wrapText(t.view().Text, t.width)
}

func (t *entryText) setWidth(chars int) {
	if chars != t.width {
		t.width = chars
		t.setKind(t.kind)
	}
}

// view returns the current view, or the zero value for the hex dump.
func (t *entryText) view() render.View {
	if i := slices.IndexFunc(t.views, func(v render.View) bool { return v.Kind == t.kind }); i >= 0 {
		return t.views[i]
	}
	return render.View{}
}

// truncated reports whether only part of the entry is shown.
func (t *entryText) truncated() bool {
	if t.kind == shell.KindHex {
		return t.size > len(t.data)
	}
	return t.view().Cut
}

func (t *entryText) clipboardText() string {
	if t.kind == shell.KindHex {
		return hex.EncodeToString(t.data)
	}
	return t.view().Text
}

func (t *entryText) Count() int {
	if t.kind == shell.KindHex {
		per := dumpWidth(t.width)
		return (len(t.data) + per - 1) / per
	}
	return len(t.lines)
}

func (t *entryText) Row(i int) widgets.RowState {
	if t.kind == shell.KindHex {
		per := dumpWidth(t.width)
		offset := i * per
		return widgets.RowState{Cells: []string{dumpLine(offset, per, t.data[offset:min(offset+per, len(t.data))])}}
	}
	return widgets.RowState{Cells: []string{t.lines[i]}}
}

func (t *entryText) SelectedRow() int { return -1 }
func (t *entryText) SelectRow(int)    {}

const (
	// tabWidth is the number of spaces per tab.
	tabWidth = 4

	// firstWide is the first double-width character (Hangul Jamo, UAX #11). Treating all
	// later ones as wide only shortens lines.
	firstWide = 0x1100
)

// wrapText breaks text into lines of at most width columns, preferring a space in the
// second half of a line.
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
