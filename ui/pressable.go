package ui

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/driver/desktop"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"
)

// clickable is a container that can be tapped, focused and marked as selected.
type clickable struct {
	widget.BaseWidget
	onTap                      func()
	selected, hovered, focused bool
	background                 *panel
}

func newClickable(content fyne.CanvasObject, onTap func()) *clickable {
	p := &clickable{onTap: guard(onTap), background: newPanel(colorNone, colorNone, 6, content)}
	p.ExtendBaseWidget(p)
	return p
}

func (p *clickable) setSelected(selected bool) {
	p.selected = selected
	p.restyle()
}

func (p *clickable) restyle() {
	fill, border := colorNone, colorNone
	switch {
	case p.selected:
		fill = colorTint
	case p.hovered:
		fill = theme.ColorNameHover
	}
	if p.focused {
		border = theme.ColorNamePrimary
	}
	if p.background.fill != fill || p.background.border != border {
		p.background.fill, p.background.border = fill, border
		p.background.Refresh()
	}
}

// Tapped implements fyne.Tappable.
func (p *clickable) Tapped(*fyne.PointEvent) { p.onTap() }

// Cursor implements desktop.Cursorable.
func (p *clickable) Cursor() desktop.Cursor { return desktop.PointerCursor }

// MouseIn implements desktop.Hoverable.
func (p *clickable) MouseIn(*desktop.MouseEvent)    { p.hovered = true; p.restyle() }
func (p *clickable) MouseMoved(*desktop.MouseEvent) {}
func (p *clickable) MouseOut()                      { p.hovered = false; p.restyle() }

// FocusGained implements fyne.Focusable.
func (p *clickable) FocusGained() { p.focused = true; p.restyle() }
func (p *clickable) FocusLost()   { p.focused = false; p.restyle() }

// TypedKey activates the widget on Space or Enter and forwards other keys.
func (p *clickable) TypedKey(e *fyne.KeyEvent) {
	switch e.Name {
	case fyne.KeySpace, fyne.KeyReturn, fyne.KeyEnter:
		p.onTap()
	default:
		forwardKey(p, e)
	}
}

// TypedRune forwards the character to the window.
func (p *clickable) TypedRune(r rune) { forwardRune(p, r) }

// CreateRenderer implements fyne.Widget.
func (p *clickable) CreateRenderer() fyne.WidgetRenderer {
	return widget.NewSimpleRenderer(p.background)
}
