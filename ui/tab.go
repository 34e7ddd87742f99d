package ui

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
)

// tab is a selectable title in a tab bar.
type tab struct {
	*clickable
	title *label
}

// newTab returns a tab with optional objects next to its title.
func newTab(title string, onTap func(), more ...fyne.CanvasObject) *tab {
	t := &tab{title: newLabel(title, theme.ColorNameForeground)}
	t.clickable = newClickable(padded(hBox(6, append([]fyne.CanvasObject{t.title}, more...)...), smallGap, 4), onTap)
	return t
}

func (t *tab) setSelected(selected bool) {
	t.clickable.setSelected(selected)
	color := theme.ColorNameForeground
	if selected {
		color = theme.ColorNamePrimary
	}
	t.title.style.Bold = selected
	t.title.color = color
	t.title.Refresh()
}
