package folders

import (
	"maps"
	"slices"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/layout"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin/computer"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// maxDeletedRows limits the rows of a deletedList. Its filter finds the smaller files.
const maxDeletedRows = 50

// deletedList is a table of deleted files with a checkbox for each.
type deletedList struct {
	files    []computer.FileVersion // largest first
	selected map[string]bool        // holds only true values
	locked   map[string]bool        // removed whether or not they are selected
	onChange func()

	all     *widgets.Check
	filter  *widgets.Entry
	rows    *fyne.Container
	content fyne.CanvasObject
}

func newDeletedList(onChange func()) *deletedList {
	const height = 130 // the dialog fits a window of 800×600
	l := &deletedList{selected: make(map[string]bool), onChange: onChange, rows: widgets.VBox(0)}
	l.filter = widgets.NewEntry()
	l.filter.SetPlaceHolder("Filter by name")
	l.filter.OnChanged = widgets.GuardArg(func(string) { l.showRows() })

	l.all = widgets.NewCheck("Select all", l.selectAll)

	header := deletedRow(widgets.HBoxGrow(style.SmallGap, 1, l.all, l.filter), "Deleted", "Size")
	list := widgets.NewContainer(widgets.FixedHeight(height), widgets.Scrolled(l.rows))
	l.content = widgets.Card(widgets.Padded(widgets.VBox(2, header, list), 12, 4))
	return l
}

// matches returns the files that pass the filter.
func (l *deletedList) matches() []computer.FileVersion {
	query := strings.ToLower(strings.TrimSpace(l.filter.Text))
	return slices.DeleteFunc(slices.Clone(l.files), func(v computer.FileVersion) bool { return !strings.Contains(strings.ToLower(v.Path), query) })
}

func (l *deletedList) showRows() {
	files := l.matches()
	l.rows.Objects = nil
	for _, v := range files[:min(len(files), maxDeletedRows)] {
		l.rows.Objects = append(l.rows.Objects, l.row(v))
	}
	if len(files) > maxDeletedRows {
		more := "and " + format.Plural(len(files)-maxDeletedRows, "smaller file", "smaller files")
		l.rows.Objects = append(l.rows.Objects, widgets.NewLabel(more, style.ColorMuted))
	}

	l.rows.Refresh()
	l.showAll()
}

func (l *deletedList) row(v computer.FileVersion) fyne.CanvasObject {
	check := widgets.NewCheck("", func(on bool) {
		l.set(v.Path, on)
		l.showAll()
		l.onChange()
	})
	check.Checked = l.removes(v.Path)

	label := pathLabel(v.Path, theme.ColorNameForeground)
	name := fyne.CanvasObject(widgets.NewClickable(label, func() { check.SetChecked(!check.Checked) }))
	if l.locked[v.Path] {
		check.Disable()
		name = label
	}
	return deletedRow(widgets.HBoxGrow(0, 1, check, name), format.Date(v.Time), size(v.Size))
}

// showAll checks "Select all" if every file that passes the filter is removed.
func (l *deletedList) showAll() {
	files := l.matches()
	l.all.Checked = len(files) > 0 && !slices.ContainsFunc(files, func(v computer.FileVersion) bool { return !l.removes(v.Path) })
	l.all.Refresh()
}

// selectAll selects or clears all files that pass the filter, including those without a row.
func (l *deletedList) selectAll(on bool) {
	for _, v := range l.matches() {
		l.set(v.Path, on)
	}
	l.showRows()
	l.onChange()
}

func (l *deletedList) set(path string, selected bool) {
	delete(l.selected, path)
	if selected {
		l.selected[path] = true
	}
}

func (l *deletedList) removes(path string) bool { return l.selected[path] || l.locked[path] }

// update shows the current files, and checks and locks those that other choices remove.
func (l *deletedList) update(files []computer.FileVersion, removed []string) {
	locked := make(map[string]bool)
	for _, path := range removed {
		locked[path] = true
	}

	if !maps.Equal(locked, l.locked) || !slices.Equal(files, l.files) { // new rows would lose the focus
		l.files = files
		l.locked = locked
		l.showRows()
	}
}

func deletedRow(name fyne.CanvasObject, date, size string) fyne.CanvasObject {
	return widgets.HBoxGrow(style.Gap, 0, name,
		widgets.FixedWidth(84, widgets.NewLabel(date, style.ColorMuted)),
		widgets.FixedWidth(64, widgets.HBoxGrow(0, 0, layout.NewSpacer(), widgets.NewLabel(size, style.ColorMuted))),
	)
}

// unselected returns those of paths that the user has not checked.
func (l *deletedList) unselected(paths []string) []string {
	return slices.DeleteFunc(slices.Clone(paths), func(path string) bool { return l.selected[path] })
}

// selection returns the checked paths, including those that the filter hides.
func (l *deletedList) selection() []string { return slices.Sorted(maps.Keys(l.selected)) }
