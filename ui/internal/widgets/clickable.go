package widgets

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/driver/desktop"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/ui/internal/style"
)

// Clickable is a container that can be tapped, focused and marked as selected.
type Clickable struct {
	widget.BaseWidget
	onTap             func()
	selected, hovered bool
	ring              FocusRing
	background        *Panel
}

// NewClickable wraps content and calls onTap when it is activated.
func NewClickable(content fyne.CanvasObject, onTap func()) *Clickable {
	c := new(Clickable)
	c.configure(content, onTap)
	c.ExtendBaseWidget(c)
	return c
}

func (c *Clickable) configure(content fyne.CanvasObject, onTap func()) {
	c.onTap = Guard(onTap)
	c.background = NewPanel(style.ColorNone, style.ColorNone, style.ControlRadius, content)
}

// SetSelected turns the selection highlight on or off.
func (c *Clickable) SetSelected(selected bool) {
	c.selected = selected
	c.restyle()
}

func (c *Clickable) restyle() {
	fill := style.ColorNone
	switch {
	case c.selected:
		fill = style.ColorTint
	case c.hovered:
		fill = theme.ColorNameHover
	}
	c.background.SetFill(fill)
}

// Tapped implements fyne.Tappable.
func (c *Clickable) Tapped(*fyne.PointEvent) { c.onTap() }

// Cursor implements desktop.Cursorable.
func (c *Clickable) Cursor() desktop.Cursor { return desktop.PointerCursor }

// MouseIn implements desktop.Hoverable.
func (c *Clickable) MouseIn(*desktop.MouseEvent) { c.hovered = true; c.restyle() }

// MouseMoved implements desktop.Hoverable.
func (c *Clickable) MouseMoved(*desktop.MouseEvent) {}

// MouseOut implements desktop.Hoverable.
func (c *Clickable) MouseOut() { c.hovered = false; c.restyle() }

// FocusGained implements fyne.Focusable.
func (c *Clickable) FocusGained() { c.ring.SetFocused(true) }

// FocusLost implements fyne.Focusable.
func (c *Clickable) FocusLost() { c.ring.SetFocused(false) }

// TypedKey activates the widget on Space or Enter and forwards other keys.
func (c *Clickable) TypedKey(e *fyne.KeyEvent) {
	switch e.Name {
	case fyne.KeySpace, fyne.KeyReturn, fyne.KeyEnter:
		c.onTap()
	default:
		ForwardKey(c, e)
	}
}

// TypedRune forwards the character to the window.
func (c *Clickable) TypedRune(r rune) { ForwardRune(c, r) }

// CreateRenderer implements fyne.Widget.
func (c *Clickable) CreateRenderer() fyne.WidgetRenderer {
	return c.ring.WrapRenderer(widget.NewSimpleRenderer(c.background))
}
