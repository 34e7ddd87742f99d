package overview

import (
	"reflect"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/widget"

	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// issueList shows each issue with a button that opens the place to fix it.
type issueList struct {
	navigate func(shell.Link)
	last     []shell.Issue
	rows     *fyne.Container
	content  *fyne.Container
}

func newIssueList(navigate func(shell.Link)) *issueList {
	l := &issueList{navigate: navigate, rows: widgets.VBox(0)}
	l.content = widgets.VBox(0, widgets.Card(l.rows))
	l.content.Hide()
	return l
}

func (l *issueList) show(list []shell.Issue) {
	if reflect.DeepEqual(l.last, list) {
		return
	}
	l.last = list
	l.rows.Objects = nil
	for i, m := range list {
		if i > 0 {
			l.rows.Add(widget.NewSeparator())
		}
		l.rows.Add(widgets.Padded(m.Row(l.navigate), style.Gap, 10))
	}
	l.content.Hidden = len(list) == 0
	l.rows.Refresh()
}
