package widgets

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/theme"

	"hearth/ui/internal/style"
)

// ringWidth is the thickness of the focus ring.
const ringWidth = 2

// FocusRing is the outline of a control, which shows the keyboard focus. Each of Fyne's widgets
// has its own way to show it, and most of them then look disabled.
type FocusRing struct {
	Border fyne.ThemeColorName // of the outline without the focus; empty for none

	focused bool
	shape   canvas.Rectangle
}

// SetFocused shows or hides the ring.
func (f *FocusRing) SetFocused(focused bool) {
	f.focused = focused
	f.refresh()
}

func (f *FocusRing) refresh() {
	paintRing(&f.shape, f.focused)
	if !f.focused && f.Border != "" {
		f.shape.StrokeColor = theme.Color(f.Border)
		f.shape.StrokeWidth = 1
	}
	f.shape.Refresh()
}

// paintRing makes shape the focus ring, or removes its outline.
func paintRing(shape *canvas.Rectangle, focused bool) {
	shape.StrokeWidth = 0
	if focused {
		shape.StrokeWidth = ringWidth
		shape.StrokeColor = theme.Color(theme.ColorNamePrimary)
	}
	shape.CornerRadius = style.ControlRadius
}

// WrapRenderer returns a guarded renderer that draws the outline above r.
func (f *FocusRing) WrapRenderer(r fyne.WidgetRenderer) fyne.WidgetRenderer {
	f.refresh()
	return guardRenderer(&ringRenderer{WidgetRenderer: r, ring: f})
}

type ringRenderer struct {
	fyne.WidgetRenderer
	ring    *FocusRing
	objects []fyne.CanvasObject
}

// Objects asks the wrapped renderer each time, because a text field replaces its objects.
func (r *ringRenderer) Objects() []fyne.CanvasObject {
	r.objects = append(r.objects[:0], r.WidgetRenderer.Objects()...)
	r.objects = append(r.objects, &r.ring.shape)
	return r.objects
}

func (r *ringRenderer) Layout(size fyne.Size) {
	r.WidgetRenderer.Layout(size)
	r.ring.shape.Resize(size)
}

func (r *ringRenderer) Refresh() {
	r.WidgetRenderer.Refresh()
	r.ring.refresh()
}
