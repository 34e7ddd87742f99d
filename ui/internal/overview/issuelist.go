package overview

import (
	"cmp"
	"reflect"
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/widget"

	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// maxIssues is the number of issues in a folded list. Critical problems and alerts can exceed it.
const maxIssues = 3

// issueList shows each issue with a button that opens the place to fix it.
type issueList struct {
	navigate func(shell.Link)
	last     []shell.Issue
	unfolded bool
	rows     *fyne.Container
	toggle   *widgets.Button
	footer   *fyne.Container // holds toggle
	content  *fyne.Container
}

// newIssueList returns an empty list, which calls onResize after the user has folded or unfolded it.
func newIssueList(navigate func(shell.Link), onResize func()) *issueList {
	l := &issueList{navigate: navigate, rows: widgets.VBox(0)}
	l.toggle = widgets.NewButton("", func() {
		l.unfolded = !l.unfolded
		l.render()
		onResize()
	})
	l.toggle.Importance = widget.LowImportance
	l.footer = widgets.VBox(0, widget.NewSeparator(), l.toggle)

	l.content = widgets.VBox(0, widgets.Card(widgets.VBox(0, l.rows, l.footer)))
	l.content.Hide()
	return l
}

func (l *issueList) show(list []shell.Issue) {
	if reflect.DeepEqual(l.last, list) {
		return
	}
	l.last = list
	l.render()
}

func (l *issueList) render() {
	list := slices.Clone(l.last)
	slices.SortStableFunc(list, func(a, b shell.Issue) int { return cmp.Compare(a.Severity, b.Severity) })

	shown := min(len(list), maxIssues)
	for shown < len(list) && list[shown].Severity <= shell.Alert {
		shown++
	}

	rest := len(list) - shown
	l.footer.Hidden = rest == 0
	l.unfolded = l.unfolded && rest > 0
	if l.unfolded {
		l.toggle.SetText("Show fewer")
	} else {
		l.toggle.SetText("Show " + format.Plural(rest, "more issue", "more issues"))
		list = list[:shown]
	}

	l.rows.Objects = nil
	for i, m := range list {
		if i > 0 {
			l.rows.Add(widget.NewSeparator())
		}
		l.rows.Add(widgets.Padded(m.Row(l.navigate), style.Gap, 10))
	}
	l.content.Hidden = len(list) == 0
	l.content.Refresh()
}
