package widgets

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/widget"

	"hearth/ui/internal/style"
)

// Fyne calls layouts and renderers while drawing, where a panic would also end the
// process. They are wrapped here, and the linter forbids container.New elsewhere.
//
// The wrappers also catch up with a change of theme that their objects have missed off the
// screen. They do that in MinSize, which Fyne calls for each visible object before it paints.

// NewContainer is like container.New but recovers from panics in the layout.
func NewContainer(l fyne.Layout, objects ...fyne.CanvasObject) *fyne.Container {
	return container.New(&recoverLayout{l, style.NewStamp()}, objects...)
}

// recoverLayout wraps a layout. After a panic, MinSize returns zero and objects keep
// their positions.
type recoverLayout struct {
	layout fyne.Layout
	theme  style.Stamp
}

func (s *recoverLayout) MinSize(objects []fyne.CanvasObject) (size fyne.Size) {
	if s.theme.Renew() {
		refreshAll(objects)
	}
	recoverDraw(func() { size = s.layout.MinSize(objects) })
	return size
}

func (s *recoverLayout) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	recoverDraw(func() { s.layout.Layout(objects, size) })
}

// guardRenderer wraps a renderer so that it recovers from panics.
func guardRenderer(r fyne.WidgetRenderer) fyne.WidgetRenderer {
	return &recoverRenderer{r, style.NewStamp()}
}

type recoverRenderer struct {
	fyne.WidgetRenderer
	theme style.Stamp
}

func (s *recoverRenderer) MinSize() (size fyne.Size) {
	if s.theme.Renew() {
		s.Refresh()
		refreshAll(s.Objects())
	}
	recoverDraw(func() { size = s.WidgetRenderer.MinSize() })
	return size
}

func (s *recoverRenderer) Layout(size fyne.Size) {
	recoverDraw(func() { s.WidgetRenderer.Layout(size) })
}

func (s *recoverRenderer) Refresh() { recoverDraw(s.WidgetRenderer.Refresh) }

func refreshAll(objects []fyne.CanvasObject) {
	for _, o := range objects {
		recoverDraw(o.Refresh)
		redrawIcons(o)
	}
}

// redrawIcons draws the icons in o again. An Icon ignores Refresh unless its resource has changed.
func redrawIcons(o fyne.CanvasObject) {
	switch o := o.(type) {
	case *widget.Icon:
		resource := o.Resource
		o.SetResource(nil)
		o.SetResource(resource)
	case *fyne.Container:
		if _, wrapped := o.Layout.(*recoverLayout); wrapped {
			return // it catches up by itself
		}
		for _, child := range o.Objects {
			redrawIcons(child)
		}
	}
}

// reportedWindow has already shown a drawing panic. Such a panic recurs on every frame,
// so it is shown once per window. UI thread only.
var reportedWindow fyne.Window

// recoverDraw calls f and reports a panic after the current frame.
func recoverDraw(f func()) {
	if err := RecoverPanic(f); err != nil && reportedWindow != errorWindow {
		reportedWindow = errorWindow
		fyne.Do(func() { showPanic(err) })
	}
}
