package streams

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// entryColumns hides the chain link first, because it is the least useful.
var entryColumns = widgets.Columns{MinFlexWidth: 80, List: []widgets.Column{
	{Title: "Position", Width: 64, Align: fyne.TextAlignTrailing, Color: theme.ColorNameForeground},
	{Title: "Epoch", Width: 38, Align: fyne.TextAlignTrailing, Color: theme.ColorNameForeground, HidePriority: 1},
	{Title: "Size", Width: 52, Align: fyne.TextAlignTrailing, Color: theme.ColorNameForeground},
	{Title: "Chain link", Width: 66, Style: fyne.TextStyle{Monospace: true}, Color: theme.ColorNameForeground, HidePriority: 2},
	{Title: "Written", Color: style.ColorMuted},
}}

// writerWidth is the minimum width of the Written column on a relay with keys. It fits a
// time and a device name.
const writerWidth = 150

// entryRows implements widgets.RowModel, newest entry first. A group line joins the
// entries of a batch.
type entryRows detail

func (e *entryRows) Count() int {
	if e.pager == nil { // an event stream
		return 0
	}
	return int(min(e.stream.Head, widgets.MaxRows))
}

func (e *entryRows) Row(i int) widgets.RowState {
	position := e.stream.Head - uint64(i)
	entry, ok := e.pager.At(position)
	if !ok {
		return widgets.RowState{Cells: []string{format.Number(position), "", "…"}}
	}
	older, known := e.pager.Cached(position - 1)
	when := format.Ago(entry.WrittenAt, e.env.Now())
	if entry.Writer != "" {
		when += " · " + e.env.DeviceName(entry.Writer)
	}
	return widgets.RowState{
		GroupLine: widgets.GroupLine{Above: !entry.EndsBatch, Results: position > 1 && (!known || !older.EndsBatch)},
		Cells: []string{
			format.Number(position),
			format.Number(entry.Epoch),
			format.ByteSize(uint64(entry.Size)),
			format.Shorten(entry.Link, 8),
			when,
		},
	}
}

func (e *entryRows) SelectedRow() int {
	if e.pane.position == 0 || e.pane.position > e.stream.Head {
		return -1
	}
	return int(e.stream.Head - e.pane.position)
}

func (e *entryRows) SelectRow(i int) {
	e.pane.open(e.pager, e.stream, e.stream.Head-uint64(i))
}
