package ui

import (
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"
)

// issueList shows each issue with a button that opens the place to fix it.
type issueList struct {
	navigate func(link)
	last     []issue
	loaded   bool
	content  *fyne.Container
}

func newIssueList(navigate func(link)) *issueList {
	return &issueList{navigate: navigate, content: vBox(0)}
}

func (a *issueList) show(list []issue) {
	if a.loaded && slices.Equal(a.last, list) {
		return
	}
	a.last, a.loaded = list, true
	a.content.Objects = nil
	for i, m := range list {
		if i > 0 {
			a.content.Add(widget.NewSeparator())
		}
		a.content.Add(a.line(m))
	}
	if len(list) == 0 {
		a.content.Add(padded(newParagraph("No issues.", colorMuted), gap, 12))
	}
	a.content.Refresh()
}

func (a *issueList) line(m issue) fyne.CanvasObject {
	title := newParagraph("", theme.ColorNameForeground)
	title.style.TextStyle.Bold = true
	color := theme.ColorNameForeground
	if m.severity != warning {
		color = theme.ColorNameError
	}
	title.setColored(m.title, color)
	text := vBox(3, title)
	if m.advice != "" {
		text.Add(newParagraph(m.advice, colorMuted))
	}
	button := newButton(m.button, func() { a.navigate(m.link) })
	return padded(container.NewBorder(nil, nil, nil, container.NewCenter(button), newContainer(maxWidth(readableWidth), text)), gap, 10)
}
