package widgets

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/ui/internal/style"
)

const emptyIconSize = 32

// EmptyState returns the placeholder for an empty list or pane: an icon, a title, one sentence, and
// the action that leads on. The action is a plain button, or nil in a pane that waits for a selection.
func EmptyState(icon fyne.Resource, title, sentence string, action fyne.CanvasObject) *fyne.Container {
	lines := VBox(6, Title(title), NewParagraph(sentence, style.ColorMuted))
	if b, ok := action.(*Button); ok {
		action = HBoxLeft(b)
	}
	if action != nil {
		lines.Add(NewContainer(TopMargin(6), action))
	}

	muted := widget.NewIcon(theme.NewColoredResource(icon, style.ColorMuted))
	left := VBox(0, container.NewGridWrap(fyne.NewSquareSize(emptyIconSize), muted))
	row := container.NewBorder(nil, nil, left, nil, NewContainer(LeftMargin(12), lines))
	return VBox(0, Padded(row, style.Gap+style.SmallGap, style.Gap+style.SmallGap))
}

// Loading returns the placeholder for something that has not loaded yet, such as "backups".
func Loading(what string) *fyne.Container {
	return VBox(0, NewLabel("Loading "+what+"…", style.ColorMuted))
}
