package overview

import (
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// maxRows keeps the streams, the refusals and a few issues on a screen of 1366×768.
const maxRows = 5

// statusColumns shows a name, a detail and a status.
var statusColumns = widgets.Columns{MinFlexWidth: 90, List: []widgets.Column{
	{Color: theme.ColorNameForeground, TruncateMiddle: true},
	{Width: 88, Align: fyne.TextAlignTrailing, Color: style.ColorMuted, HidePriority: 1},
	{Width: 146, Grow: 0.25},
}}

// line is the data of a card's row.
type line struct {
	cells  []string
	colors []fyne.ThemeColorName // by cell; missing or empty for the column's
	link   shell.Link
}

func statusLine(name, detail, status string, color fyne.ThemeColorName, link shell.Link) line {
	return line{cells: []string{name, detail, status}, colors: []fyne.ThemeColorName{2: color}, link: link}
}

// card is a heading above a few rows. The heading and the rows are links. A card without rows is
// collapsed to its heading, or hidden if it has nothing to say.
type card struct {
	navigate func(shell.Link)
	columns  *widgets.Columns
	lines    []line

	note     *widgets.Label // right of the title
	titleRow *fyne.Container
	message  *widgets.Paragraph
	rows     []*widgets.Row
	list     *fyne.Container // a container for each row
	empty    *fyne.Container
	body     *fyne.Container // all but the heading; hidden while collapsed
	inner    *fyne.Container
	content  *widgets.Panel

	laidOut [2]fyne.Size // minimum sizes of inner and note at the last layout
}

// newCard returns a card whose heading opens link. The objects stand above the rows.
func newCard(navigate func(shell.Link), title string, link shell.Link, columns *widgets.Columns, objects ...fyne.CanvasObject) *card {
	c := &card{
		navigate: navigate, columns: columns, list: widgets.VBox(0),
		note: widgets.NewLabel("", style.ColorMuted), message: widgets.NewParagraph("", style.ColorMuted),
	}
	c.titleRow = widgets.HBoxGrow(style.Gap, 0, widgets.Bold(title), c.note)
	heading := widgets.NewClickable(widgets.Padded(c.titleRow, style.SmallGap, 6), func() { navigate(link) })
	c.empty = widgets.VBox(0, widget.NewSeparator(), widgets.Padded(c.message, style.Gap, 10))
	c.empty.Hide()
	c.body = widgets.VBox(0, widgets.VBox(0, objects...), c.list, c.empty)
	c.inner = widgets.VBox(0, widgets.Padded(heading, style.SmallGap, 4), c.body)
	c.content = widgets.Card(c.inner)
	return c
}

// show displays the first lines, and a message below them unless it is empty. It redraws
// only what has changed.
func (c *card) show(lines []line, message string) {
	c.content.Hidden = false
	c.body.Hidden = false
	c.lines = lines[:min(len(lines), maxRows)]
	for i := len(c.rows); i < len(c.lines); i++ {
		c.rows = append(c.rows, widgets.NewRow(c.columns, c.rowHeight()))
		c.list.Add(widgets.VBox(0, widget.NewSeparator(), widgets.NewClickable(c.rows[i], func() { c.navigate(c.lines[i].link) })))
	}
	for i, row := range c.rows {
		c.list.Objects[i].(*fyne.Container).Hidden = i >= len(c.lines)
		if i >= len(c.lines) {
			continue
		}
		state := widgets.RowState{Cells: c.lines[i].cells, Colors: c.lines[i].colors}
		if !slices.Equal(row.State.Cells, state.Cells) || !slices.Equal(row.State.Colors, state.Colors) {
			row.Set(state)
		}
	}
	c.message.Set(message)
	c.empty.Hidden = message == ""
}

func (c *card) rowHeight() float32 {
	if c.columns.SecondLine != nil {
		return style.TwoLineRowHeight
	}
	return style.DenseRowHeight
}

// collapse reduces the card to its title and a note.
func (c *card) collapse(note string) {
	c.content.Hidden = false
	c.body.Hidden = true
	c.note.Set(note)
}

func (c *card) hide() { c.content.Hidden = true }

// layOut arranges the card again if its parts changed their size.
func (c *card) layOut() {
	if sizes := [...]fyne.Size{c.inner.MinSize(), c.note.MinSize()}; sizes != c.laidOut {
		c.laidOut = sizes
		c.inner.Refresh()
		c.titleRow.Refresh() // a Clickable does not refresh its content
	}
}

// moreNote counts the lines that a card omits of a total.
func moreNote(total int) string {
	if total <= maxRows {
		return ""
	}
	return format.Number(total-maxRows) + " more"
}

// moveFirst returns list with the urgent items first, and otherwise keeps its order.
func moveFirst[T any](list []T, urgent func(T) bool) []T {
	var first, rest []T
	for _, item := range list {
		if urgent(item) {
			first = append(first, item)
		} else {
			rest = append(rest, item)
		}
	}
	return append(first, rest...)
}
