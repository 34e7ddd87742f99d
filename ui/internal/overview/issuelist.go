package overview

import (
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/layout"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// issueList shows each issue with a button that opens the place to fix it.
type issueList struct {
	navigate func(shell.Link)
	last     []shell.Issue
	loaded   bool
	content  *fyne.Container
}

func newIssueList(navigate func(shell.Link)) *issueList {
	return &issueList{navigate: navigate, content: widgets.VBox(0)}
}

func (l *issueList) show(list []shell.Issue) {
	if l.loaded && slices.Equal(l.last, list) {
		return
	}
	l.last, l.loaded = list, true
	l.content.Objects = nil
	for i, m := range list {
		if i > 0 {
			l.content.Add(widget.NewSeparator())
		}
		l.content.Add(l.line(m))
	}
	if len(list) == 0 {
		l.content.Add(widgets.Padded(widgets.NewParagraph("No issues.", style.ColorMuted), style.Gap, 12))
	}
	l.content.Refresh()
}

func (l *issueList) line(m shell.Issue) fyne.CanvasObject {
	title := widgets.NewParagraph("", theme.ColorNameForeground)
	title.Style.TextStyle.Bold = true
	color := theme.ColorNameForeground
	if m.Severity != shell.Warning {
		color = theme.ColorNameError
	}
	title.SetColored(m.Title, color)
	text := widgets.VBox(3, title)
	if m.Advice != "" {
		text.Add(widgets.NewParagraph(m.Advice, style.ColorMuted))
	}
	button := widgets.NewButton(m.Button, func() { l.navigate(m.Link) })
	return widgets.Padded(container.NewBorder(nil, nil, nil,
		widgets.NewContainer(layout.NewCustomPaddedLayout(0, 0, style.SmallGap, 0), container.NewCenter(button)),
		widgets.NewContainer(widgets.MaxWidth(style.ReadableWidth), text),
	), style.Gap, 10)
}
