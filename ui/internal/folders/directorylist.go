package folders

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin/computer"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// The menu's item and the card's button open the same dialog. The button also leads to Bring back.
const (
	freeUpTitle       = "Free up space on this computer"
	chooseTitle       = "Choose directories"
	freeUpSpace       = freeUpTitle + "…"
	chooseDirectories = chooseTitle + "…"
)

var directoryColumns = &widgets.Columns{List: []widgets.Column{
	{Title: "Directory", Color: theme.ColorNameForeground, TruncateMiddle: true},
	{Title: "Files", Width: 60, Align: fyne.TextAlignTrailing, Color: style.ColorMuted},
	{Title: "Size", Width: 64, Align: fyne.TextAlignTrailing, Color: theme.ColorNameForeground},
	{Title: "On this computer", Width: 140, Color: style.ColorMuted},
}}

// directoryList shows one level of a folder's directories at a time, with buttons that leave off or
// bring back the selected one. It implements [widgets.RowModel].
type directoryList struct {
	joining bool // a directory that exists here cannot be left off

	children map[string][]computer.Directory // by the parent's path; "." is the folder
	leftOff  map[string]bool
	partly   map[string]bool // contains a left-off directory
	parent   string          // of the rows
	selected string          // a path, or ""

	header                 *widgets.SortHeader
	rows                   *widgets.RowList
	location, hint         *widgets.Label
	up, open, leave, bring *widgets.Button
	content                *fyne.Container
}

func newDirectoryList(joining bool, leave, bring func(computer.Directory)) *directoryList {
	l := &directoryList{joining: joining, parent: ".", location: pathLabel("", style.ColorMuted), hint: mutedLine("")}
	l.header = widgets.NewSortHeader(directoryColumns, func(widgets.SortOrder) { l.refresh() })
	l.rows = widgets.NewRowList(directoryColumns, style.DenseRowHeight, l)
	l.rows.OnActivate = func(int) { l.openSelected() }

	l.up = widgets.NewIconButton("Up", theme.MoveUpIcon(), func() { l.navigate(path.Dir(l.parent), l.parent) })
	l.open = widgets.NewButton("Open", l.openSelected)
	l.bring = widgets.NewButton("Bring back", func() { bring(l.selection()) })
	l.leave = widgets.NewButton("Leave off…", func() { leave(l.selection()) })
	if joining {
		l.leave.Text = "Leave off"
	}

	height := min(max(widgets.DialogSize(l.rows).Height-250, 80), 230) // leaves room for the dialog's texts and buttons
	l.content = widgets.VBox(style.SmallGap,
		widgets.HBoxGrow(style.SmallGap, 2, l.up, l.open, l.location),
		widgets.NewContainer(widgets.FixedHeight(height), widgets.Card(l.rows.WithHeader(l.header))),
		widgets.HBoxGrow(style.SmallGap, 2, l.leave, l.bring, l.hint),
	)
	return l
}

// set replaces the directories, and keeps the place in the list.
func (l *directoryList) set(dirs []computer.Directory) {
	l.children = make(map[string][]computer.Directory)
	l.leftOff = make(map[string]bool)
	l.partly = make(map[string]bool)
	for _, d := range dirs {
		parent := path.Dir(d.Path)
		l.children[parent] = append(l.children[parent], d)
		l.leftOff[d.Path] = d.LeftOff
		for ; d.LeftOff && !l.partly[parent]; parent = path.Dir(parent) {
			l.partly[parent] = true
		}
	}
	l.refresh()
}

func (l *directoryList) openSelected() {
	if len(l.children[l.selected]) > 0 {
		l.navigate(l.selected, "")
	}
}

func (l *directoryList) navigate(parent, selected string) {
	l.parent = parent
	l.selected = selected
	l.rows.ScrollToOffset(0)
	l.refresh()
	l.rows.ScrollTo(max(l.SelectedRow(), 0))
}

func (l *directoryList) refresh() {
	order := l.header.Order
	slices.SortStableFunc(l.children[l.parent], func(a, b computer.Directory) int {
		if order.Descending {
			a, b = b, a
		}
		switch order.Column {
		case 0:
			return cmp.Compare(strings.ToLower(a.Path), strings.ToLower(b.Path))
		case 1:
			return cmp.Compare(a.Files, b.Files)
		case 2:
			return cmp.Compare(a.Bytes, b.Bytes)
		}
		return cmp.Compare(l.describe(a), l.describe(b))
	})

	l.rows.Refresh()
	l.showControls()
}

func (l *directoryList) showControls() {
	d := l.selection()
	inherited := l.leftOff[l.parent]
	canLeave := !d.LeftOff || d.Present // a repetition frees the files that are new
	if l.joining {
		canLeave = !d.LeftOff && !d.Present
	}

	setEnabled(l.up, l.parent != ".")
	setEnabled(l.open, len(l.children[d.Path]) > 0)
	setEnabled(l.leave, d.Path != "" && canLeave)
	setEnabled(l.bring, d.LeftOff && !inherited)

	var hint string
	switch {
	case l.Count() == 0:
		hint = "There are no directories."
	case inherited:
		hint = "Left off with its parent. Bring that back first."
	case l.joining && d.Present:
		hint = "Already here. Leave it off after the join."
	}
	l.hint.Set(hint)
	l.location.Set(printable(path.Join("/", l.parent)))
}

// describe says whether this computer keeps d.
func (l *directoryList) describe(d computer.Directory) string {
	switch {
	case d.LeftOff && d.Present:
		return "Left off, files remain"
	case d.LeftOff:
		return "Left off"
	case l.partly[d.Path]:
		return "Partly left off"
	case d.Absent > 0:
		return size(d.Absent) + " to get"
	}
	return "Yes"
}

// selection returns the selected directory, or the zero value.
func (l *directoryList) selection() (d computer.Directory) {
	if i := l.SelectedRow(); i >= 0 {
		d = l.children[l.parent][i]
	}
	return d
}

// Count implements widgets.RowModel.
func (l *directoryList) Count() int { return len(l.children[l.parent]) }

// Row implements widgets.RowModel.
func (l *directoryList) Row(i int) widgets.RowState {
	d := l.children[l.parent][i]
	name := printable(path.Base(d.Path))
	if len(l.children[d.Path]) > 0 {
		name += " ›"
	}
	return widgets.RowState{Cells: []string{name, format.Number(d.Files), size(d.Bytes), l.describe(d)}}
}

// SelectedRow implements widgets.RowModel.
func (l *directoryList) SelectedRow() int {
	return slices.IndexFunc(l.children[l.parent], func(d computer.Directory) bool { return d.Path == l.selected })
}

// SelectRow implements widgets.RowModel.
func (l *directoryList) SelectRow(i int) {
	l.selected = l.children[l.parent][i].Path
	l.showControls()
}

func setEnabled(w fyne.Disableable, enabled bool) {
	if enabled {
		w.Enable()
	} else {
		w.Disable()
	}
}

// describeRoom compares the bytes that a sync has yet to download with the room on the disk.
func describeRoom(due, room int64) (string, fyne.ThemeColorName) {
	switch {
	case due == 0:
		return "The disk has room for " + size(room) + ".", style.ColorMuted
	case due <= room:
		return size(due) + " to download. The disk has room for " + size(room) + ".", style.ColorMuted
	}
	return size(due) + " to download, but the disk has room for only " + size(room) + ", as Hearth keeps a reserve. Leave off " + size(due-room) + " or more.",
		theme.ColorNameWarning
}
