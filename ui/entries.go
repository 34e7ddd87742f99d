package ui

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
)

// entryColumns hides the link first, because it is the least useful.
var entryColumns = columns{minFlexWidth: 80, list: []column{
	{title: "Position", width: 64, align: fyne.TextAlignTrailing, color: theme.ColorNameForeground},
	{title: "Epoch", width: 38, align: fyne.TextAlignTrailing, color: theme.ColorNameForeground, hidePriority: 1},
	{title: "Size", width: 52, align: fyne.TextAlignTrailing, color: theme.ColorNameForeground},
	{title: "Link", width: 66, style: fyne.TextStyle{Monospace: true}, color: theme.ColorNameForeground, hidePriority: 2},
	{title: "Written", color: colorMuted},
}}

// entryRows implements widgets.RowModel, newest entry first. A group line joins the entries of a
// batch.
type entryRows detail

func (e *entryRows) count() int {
	if e.pager == nil { // an event stream
		return 0
	}
	return int(min(e.stream.Head, maxRows))
}

func (e *entryRows) row(i int) rowState {
	position := e.stream.Head - uint64(i)
	entry, ok := e.pager.at(position)
	if !ok {
		return rowState{cells: []string{number(position), "", "…"}}
	}
	older, known := e.pager.cached(position - 1)
	when := ago(entry.WrittenAt, e.env.now())
	if entry.Writer != "" {
		when += " · " + entry.Writer
	}
	return rowState{
		groupLine: groupLine{above: !entry.EndsBatch, results: position > 1 && (!known || !older.EndsBatch)},
		cells:     []string{number(position), number(entry.Epoch), byteSize(uint64(entry.Size)), shorten(entry.Link, 8), when},
	}
}

func (e *entryRows) selectedRow() int {
	if e.pane.position == 0 || e.pane.position > e.stream.Head {
		return -1
	}
	return int(e.stream.Head - e.pane.position)
}

func (e *entryRows) selectRow(i int) {
	e.pane.open(e.pager, e.stream, e.stream.Head-uint64(i))
}
