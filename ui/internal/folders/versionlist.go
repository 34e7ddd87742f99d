package folders

import (
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// versionList is a table of file versions. It implements [widgets.RowModel].
type versionList struct {
	items    []console.FileVersion
	selected int
	label    func(console.FileVersion) string // the first column
	onSelect func()
	rows     *widgets.RowList
	content  fyne.CanvasObject
}

func newVersionList(title string, label func(console.FileVersion) string, onSelect func()) *versionList {
	const height = 160 // two lists fit a window of 800×600
	l := &versionList{selected: -1, label: label, onSelect: onSelect}
	columns := &widgets.Columns{List: []widgets.Column{
		{Title: title, Color: theme.ColorNameForeground, TruncateMiddle: true},
		{Title: "Synced", Width: 150, Color: style.ColorMuted},
		{Title: "Size", Width: 70, Color: style.ColorMuted, Align: fyne.TextAlignTrailing},
	}}
	l.rows = widgets.NewRowList(columns, style.DenseRowHeight, l)
	l.content = widgets.NewContainer(widgets.FixedHeight(height), widgets.Card(l.rows.WithHeader(widgets.NewHeader(columns))))
	return l
}

// set replaces the items and selects one, or none if it is out of range.
func (l *versionList) set(items []console.FileVersion, selected int) {
	if l.items = items; selected >= len(items) {
		selected = -1
	}
	l.SelectRow(selected)
	l.rows.ScrollToTop()
	l.rows.Refresh()
}

// current returns the selected item, or the zero value.
func (l *versionList) current() console.FileVersion {
	if l.selected < 0 {
		return console.FileVersion{}
	}
	return l.items[l.selected]
}

func (l *versionList) Count() int       { return len(l.items) }
func (l *versionList) SelectedRow() int { return l.selected }

func (l *versionList) SelectRow(i int) {
	l.selected = i
	l.onSelect()
}

func (l *versionList) Row(i int) widgets.RowState {
	v, size := l.items[i], "deleted"
	if !v.Deleted {
		size = format.ByteSize(uint64(v.Size))
	}
	return widgets.RowState{Cells: []string{printable(l.label(v)), v.Time.Local().Format(time.DateTime), size}}
}
