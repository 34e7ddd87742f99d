package widgets

import (
	"slices"

	"fyne.io/fyne/v2"

	"hearth/ui/internal/style"
)

// Column describes a column of a list.
type Column struct {
	Title string
	Width float32 // 0 marks the one flexible column, which takes the remaining width
	Grow  float32 // share of the width beyond MinFlexWidth that a fixed column gains
	Align fyne.TextAlign
	Style fyne.TextStyle
	Color fyne.ThemeColorName

	// HidePriority orders the columns to hide in a narrow row: highest first, 0 never.
	HidePriority int
	Hidden       bool // at any width

	TruncateMiddle bool // truncate in the middle instead of at the end
	Spill          bool // also use the room that the next, right-aligned cell leaves
	Chart          bool // show the row's values as a bar chart
	Marked         bool // show the row's mark after the text, instead of in the margin
}

func (c Column) shown(maxPriority int) bool { return !c.Hidden && c.HidePriority <= maxPriority }

// Columns is the layout shared by a list's header and rows.
type Columns struct {
	List         []Column
	MinFlexWidth float32 // other columns are hidden to keep the flexible one this wide

	// SecondLine describes an optional second line. Its cells follow those of the first.
	SecondLine *Columns
}

// all returns the columns of both lines.
func (c Columns) all() []Column {
	if c.SecondLine == nil {
		return c.List
	}
	return slices.Concat(c.List, c.SecondLine.List)
}

// spans returns the extent of each column of both lines in a row of the given width. Hidden
// columns have zero width.
func (c Columns) spans(width float32) []span {
	maxPriority := 0
	for _, col := range c.List {
		maxPriority = max(maxPriority, col.HidePriority)
	}
	flex := c.flexWidth(width, maxPriority)
	for flex < c.MinFlexWidth && maxPriority > 0 {
		maxPriority--
		flex = c.flexWidth(width, maxPriority)
	}
	spare := max(0, flex-c.MinFlexWidth)
	for _, col := range c.List {
		if col.shown(maxPriority) {
			flex -= col.Grow * spare
		}
	}
	spans := make([]span, len(c.List))
	x := float32(style.Gap)
	for i, col := range c.List {
		if !col.shown(maxPriority) {
			continue
		}
		w := col.Width + col.Grow*spare
		if w == 0 {
			w = max(0, flex)
		}
		spans[i] = span{x, w}
		x += w + style.Gap
	}
	if c.SecondLine != nil {
		return slices.Concat(spans, c.SecondLine.spans(width))
	}
	return spans
}

// flexWidth returns the width of the flexible column when columns above maxPriority are
// hidden.
func (c Columns) flexWidth(width float32, maxPriority int) float32 {
	rest := width - style.Gap
	for _, col := range c.List {
		if col.shown(maxPriority) {
			rest -= col.Width + style.Gap
		}
	}
	return rest
}

// span is the horizontal extent of a column.
type span struct{ x, width float32 }
