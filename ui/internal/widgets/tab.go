package widgets

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/ui/internal/style"
)

// Tab is a selectable title in a tab bar.
type Tab struct {
	*Clickable
	Title *Label
}

// NewTab returns a tab with optional objects next to its title.
func NewTab(title string, onTap func(), more ...fyne.CanvasObject) *Tab {
	t := &Tab{Title: NewLabel(title, theme.ColorNameForeground)}
	t.Clickable = NewClickable(Padded(HBox(6, append([]fyne.CanvasObject{t.Title}, more...)...), style.SmallGap, 4), onTap)
	return t
}

// SetSelected turns the selection highlight on or off.
func (t *Tab) SetSelected(selected bool) {
	t.Clickable.SetSelected(selected)
	color := theme.ColorNameForeground
	if selected {
		color = theme.ColorNamePrimary
	}
	t.Title.Style.Bold = selected
	t.Title.Color = color
	t.Title.Refresh()
}
