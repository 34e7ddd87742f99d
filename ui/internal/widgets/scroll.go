package widgets

import (
	"image/color"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/layout"
	"fyne.io/fyne/v2/widget"
)

// scrollbarWidth is the space reserved for a scroll bar.
const scrollbarWidth = 12

// Scrolled makes o scrollable, with the scroll bar in the right margin.
func Scrolled(o fyne.CanvasObject) fyne.CanvasObject { return WithGutter(NewScroll(o)) }

// NewScroll returns a vertical scroller that reserves space for its scroll bar.
func NewScroll(o fyne.CanvasObject) *container.Scroll {
	return container.NewVScroll(NewContainer(layout.NewCustomPaddedLayout(0, 0, 0, scrollbarWidth), o))
}

// WithGutter widens s so that its scroll bar falls in the right margin.
func WithGutter(s *container.Scroll) fyne.CanvasObject {
	return NewContainer(gutterLayout{}, container.NewStack(s, NewScrollForwarder(s)))
}

type gutterLayout struct{}

func (gutterLayout) MinSize(objects []fyne.CanvasObject) fyne.Size {
	return objects[0].MinSize().SubtractWidthHeight(scrollbarWidth, 0)
}

func (gutterLayout) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	objects[0].Resize(size.AddWidthHeight(scrollbarWidth, 0))
}

// scrollForwarder is an invisible overlay that sends wheel events to a scroller. Text
// fields under the pointer would otherwise consume them.
type scrollForwarder struct {
	widget.BaseWidget
	scroll *container.Scroll
}

// NewScrollForwarder returns an overlay to stack on s so that the wheel also scrolls it
// over text fields.
func NewScrollForwarder(s *container.Scroll) fyne.CanvasObject {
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
