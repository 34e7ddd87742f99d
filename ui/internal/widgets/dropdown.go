package widgets

import (
	"cmp"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"
)

// DropDown is a drop-down list with a border and a focus ring.
type DropDown struct {
	widget.Select

	// Current is the selected option, if Selected is only its short form.
	Current string

	Ring FocusRing
	menu *widget.PopUp // nil until opened
}

// NewDropDown returns a drop-down list with a guarded callback.
func NewDropDown(options []string, onChange func(string)) *DropDown {
	d := &DropDown{}
	d.Options = options
	d.OnChanged = GuardArg(onChange)
	d.ExtendBaseWidget(d)
	return d
}

// FocusGained implements fyne.Focusable.
func (d *DropDown) FocusGained() { d.Ring.SetFocused(true) }

// FocusLost implements fyne.Focusable.
func (d *DropDown) FocusLost() { d.Ring.SetFocused(false) }

// Tapped opens the list.
func (d *DropDown) Tapped(*fyne.PointEvent) {
	if d.Disabled() {
		return
	}
	var items []*fyne.MenuItem
	for _, option := range d.Options {
		item := NewMenuItem(option, func() { d.SetSelected(option) })
		item.Checked = option == cmp.Or(d.Current, d.Selected)
		items = append(items, item)
	}
	WindowOf(d).Canvas().Focus(d)
	d.menu = ShowMenu(d, items...)
}

// CloseMenu closes the list if it is open.
func (d *DropDown) CloseMenu() {
	if d.menu != nil && d.menu.Visible() {
		d.menu.Hide()
	}
	d.menu = nil
}

// TypedKey implements fyne.Focusable.
func (d *DropDown) TypedKey(e *fyne.KeyEvent) {
	switch e.Name {
	case fyne.KeySpace, fyne.KeyUp, fyne.KeyDown:
		d.Tapped(nil)
	case fyne.KeyLeft, fyne.KeyRight:
		d.Selected = cmp.Or(d.Current, d.Selected) // OnChanged shortens it again
		d.Select.TypedKey(e)
	default:
		ForwardKey(d, e)
	}
}

// CreateRenderer implements fyne.Widget.
func (d *DropDown) CreateRenderer() fyne.WidgetRenderer {
	d.Ring.Border = cmp.Or(d.Ring.Border, theme.ColorNameInputBorder)
	return d.Ring.WrapRenderer(d.Select.CreateRenderer())
}
