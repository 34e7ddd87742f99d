package widgets

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/ui/internal/style"
)

// Button is a button with the focus ring.
type Button struct {
	widget.Button
	ring FocusRing
}

// FocusGained implements fyne.Focusable.
func (b *Button) FocusGained() { b.ring.SetFocused(true); b.Refresh() }

// FocusLost implements fyne.Focusable.
func (b *Button) FocusLost() { b.ring.SetFocused(false); b.Refresh() }

// CreateRenderer implements fyne.Widget.
func (b *Button) CreateRenderer() fyne.WidgetRenderer {
	return b.ring.WrapRenderer(&buttonRenderer{WidgetRenderer: b.Button.CreateRenderer(), button: b})
}

// buttonRenderer leaves a gap inside the ring, which has the color of a primary button.
type buttonRenderer struct {
	fyne.WidgetRenderer
	button *Button
}

func (r *buttonRenderer) Refresh() {
	if background, ok := r.Objects()[0].(*canvas.Rectangle); ok {
		background.StrokeColor = theme.Color(style.ColorSurface)
		background.StrokeWidth = 0
		if r.button.ring.focused {
			background.StrokeWidth = 2 * ringWidth
		}
	}
	r.WidgetRenderer.Refresh()
}

// Check is a checkbox with the focus ring.
type Check struct {
	widget.Check
	ring  FocusRing
	radio bool // see NewRadioButtons
}

// FocusGained implements fyne.Focusable.
func (c *Check) FocusGained() { c.ring.SetFocused(true) }

// FocusLost implements fyne.Focusable.
func (c *Check) FocusLost() { c.ring.SetFocused(false) }

// CreateRenderer implements fyne.Widget.
func (c *Check) CreateRenderer() fyne.WidgetRenderer {
	r := c.Check.CreateRenderer()
	if c.radio {
		r = &radioRenderer{WidgetRenderer: r, check: c}
		r.Refresh()
	}
	return c.ring.WrapRenderer(r)
}

// Link is a hyperlink with the focus ring.
type Link struct {
	widget.Hyperlink
	ring FocusRing
}

// NewLink returns a link without an action.
func NewLink(label string) *Link {
	l := &Link{Text: label}
	l.ExtendBaseWidget(l)
	return l
}

// FocusGained implements fyne.Focusable.
func (l *Link) FocusGained() { l.ring.SetFocused(true) }

// FocusLost implements fyne.Focusable.
func (l *Link) FocusLost() { l.ring.SetFocused(false) }

// CreateRenderer implements fyne.Widget.
func (l *Link) CreateRenderer() fyne.WidgetRenderer {
	return l.ring.WrapRenderer(l.Hyperlink.CreateRenderer())
}
