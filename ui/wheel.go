package ui

import (
	"image/color"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/widget"
)

// scrollForwarder is an invisible overlay that sends wheel events to a scroller. Text fields under the
// pointer would otherwise consume them.
type scrollForwarder struct {
	widget.BaseWidget
	scroll *container.Scroll
}

func newScrollForwarder(s *container.Scroll) *scrollForwarder {
	w := &scrollForwarder{scroll: s}
	w.ExtendBaseWidget(w)
	return w
}

// Scrolled implements fyne.Scrollable.
func (w *scrollForwarder) Scrolled(e *fyne.ScrollEvent) { w.scroll.Scrolled(e) }

// CreateRenderer draws nothing.
func (w *scrollForwarder) CreateRenderer() fyne.WidgetRenderer {
	return widget.NewSimpleRenderer(canvas.NewRectangle(color.Transparent))
}
