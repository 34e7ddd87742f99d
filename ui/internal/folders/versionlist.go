package folders

import (
	"fmt"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/layout"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/admin/computer"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// versionList is the right side of the history: the files of a change, or the versions of a file.
type versionList struct {
	page  *historyPage
	count int
	row   func(i int) (label, detail string, v computer.FileVersion)

	title   *widgets.Label
	list    *widget.List
	note    *widgets.Paragraph
	undo    *widgets.Button
	rewind  *widgets.Button
	body    *fyne.Container
	content fyne.CanvasObject
}

func newVersionList(p *historyPage) *versionList {
	const rowHeight = 43 // the list adds padding
	l := &versionList{page: p, title: widgets.Bold("Loading…"), note: widgets.SmallPrint("")}
	l.title.Truncate = true
	l.undo = widgets.PrimaryButton("Undo this change", func() {
		p.screen.confirmRewind(p.folder, computer.Rewind{Path: ".", Undo: p.changes[p.selected].Number})
	})
	l.rewind = widgets.NewButton("Restore folder to before this change", func() {
		p.screen.confirmRewind(p.folder, computer.Rewind{Path: ".", Before: p.changes[p.selected].Number})
	})
	l.undo.Hide()
	l.rewind.Hide()

	l.list = widget.NewList(func() int { return l.count }, func() fyne.CanvasObject {
		links := widgets.HBox(0, widgets.NewLink("Open a copy"), widgets.NewLink("Restore"), widgets.FixedWidth(style.SmallGap, layout.NewSpacer()))
		return widgets.HBoxGrow(0, 0, widgets.NewRow(historyColumns, rowHeight), links)
	}, func(i int, o fyne.CanvasObject) { widgets.Guard(func() { l.setRow(i, o.(*fyne.Container)) })() })
	l.list.OnSelected = widgets.GuardArg(func(int) { l.list.UnselectAll() })

	header := widgets.VBox(0, widgets.Padded(l.title, style.Gap, 14), widget.NewSeparator())
	actions := widgets.VBox(style.SmallGap, l.note, widgets.ButtonRow(l.undo), widgets.ButtonRow(l.rewind))
	footer := widgets.VBox(0, widget.NewSeparator(), widgets.Padded(actions, style.Gap, 10))
	l.body = container.NewBorder(header, footer, nil, nil, l.list)
	l.content = widgets.Card(l.body)
	return l
}

func (l *versionList) setRow(i int, item *fyne.Container) {
	label, detail, v := l.row(i)
	item.Objects[0].(*widgets.Row).Set(widgets.RowState{Cells: []string{printable(label), printable(detail)}})

	links := item.Objects[1].(*fyne.Container)
	links.Hidden = v.Deleted || v.Expired
	links.Objects[0].(*widgets.Link).OnTapped = widgets.Guard(func() { l.page.screen.openCopy(l.page.folder, v) })
	links.Objects[1].(*widgets.Link).OnTapped = widgets.Guard(func() { l.page.screen.restoreFile(l.page.folder, v) })
	item.Refresh()
}

// showChange lists the files of c, which has the given number of later changes.
func (l *versionList) showChange(c computer.FolderChange, later int) {
	l.row = func(i int) (string, string, computer.FileVersion) {
		e := c.Files[i]
		detail := size(e.Size) + " · " + string(e.Action)
		if e.From != "" {
			detail += " from " + e.From
		}
		return e.Path, detail, computer.FileVersion{Path: e.Path, Number: e.Version, Size: e.Size}
	}

	note := "You can undo the restore from History."
	if later > 0 {
		note = "Undo keeps later edits. Restoring the folder also undoes " + format.Plural(later, "later change", "later changes") + "."
	}
	if c.Changed > 0 {
		note = "For a changed file, you open or restore the earlier version.\n" + note
	}
	l.show(printable(c.Computer)+": "+describeEdits(c.Edits)+" · "+size(c.Bytes), note, len(c.Files))
}

// showVersions lists the versions of the file at path, including those under former names.
func (l *versionList) showVersions(path string, versions []computer.FileVersion) {
	l.row = func(i int) (string, string, computer.FileVersion) {
		v := versions[i]
		detail := size(v.Size)
		switch {
		case v.Deleted:
			detail = "deleted"
		case v.Expired:
			detail += " · expired"
		case v.Current:
			detail += " · current"
		}
		if v.Path != path {
			detail += " · as " + v.Path
		}

		v.Path = path
		return l.page.screen.origin(v.Time, v.Computer), fmt.Sprintf("Version %d · %s", v.Number, detail), v
	}
	l.show(printable(path), "Restoring adds a version, so none is lost.", len(versions))
}

func (l *versionList) showText(title, note string) { l.show(title, note, 0) }

func (l *versionList) show(title, note string, count int) {
	if title != l.title.Text {
		l.list.ScrollToOffset(0)
	}
	l.count = count
	l.title.Set(title)
	l.note.Set(note)
	l.rewind.Hidden = count == 0 || l.page.shownQuery.byFile
	l.undo.Hidden = l.rewind.Hidden
	l.body.Refresh()
}
