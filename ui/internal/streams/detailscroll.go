package streams

import (
	"image/color"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/widget"

	"hearth/ui/internal/widgets"
)

// detailScroll scrolls a stream's details together with its list if they leave the list too
// little room. It is also the layout of its content.
type detailScroll struct {
	view    *fyne.Container // has a widgets.DetailLayout
	list    func() *widgets.RowList
	page    *fyne.Container // sets the height of view
	scroll  *container.Scroll
	wheel   *wheelOverlay // hidden unless the details scroll
	content *fyne.Container
}

func newDetailScroll(view *fyne.Container, list func() *widgets.RowList) *detailScroll {
	s := &detailScroll{view: view, list: list}
	s.page = widgets.NewContainer(widgets.FixedHeight(0), view)
	s.scroll = container.NewVScroll(s.page)
	s.wheel = newWheelOverlay(s.onWheel)
	s.content = widgets.NewContainer(s, s.scroll, s.wheel)
	return s
}

// MinSize implements fyne.Layout.
func (s *detailScroll) MinSize([]fyne.CanvasObject) fyne.Size { return s.view.MinSize() }

// Layout implements fyne.Layout.
func (s *detailScroll) Layout(_ []fyne.CanvasObject, size fyne.Size) {
	overflow := s.overflow(size.Height)
	s.page.Layout = widgets.FixedHeight(size.Height + overflow)
	s.scroll.Resize(size)
	s.wheel.Resize(size)
	s.wheel.Hidden = overflow == 0
}

// overflow returns the height that scrolls out of a pane of the given height: the title and the
// details, or nothing. An open entry hides the details instead.
func (s *detailScroll) overflow(height float32) float32 {
	title, info, header, open := s.view.Objects[0], s.view.Objects[1], s.view.Objects[2], s.view.Objects[4]
	details := title.MinSize().Height + info.MinSize().Height
	if open.Visible() || height-details-header.MinSize().Height >= widgets.MinListHeight {
		return 0
	}
	return details
}

// onWheel moves the details out of view before it scrolls the list down, and brings them back
// once the list is at its top.
func (s *detailScroll) onWheel(e *fyne.ScrollEvent) {
	list := s.list()
	movesDetails := list.GetScrollOffset() == 0
	if down := e.Scrolled.DY < 0; down {
		remaining := s.page.Size().Height - s.scroll.Size().Height - s.scroll.Offset.Y
		movesDetails = remaining >= 1
	}

	if movesDetails {
		s.scroll.Scrolled(e)
		return
	}
	list.ScrollToOffset(list.GetScrollOffset() - e.Scrolled.DY)
}

// wheelOverlay is an invisible widget that takes the wheel events of the objects below it.
type wheelOverlay struct {
	widget.BaseWidget
	onWheel func(*fyne.ScrollEvent)
}

func newWheelOverlay(onWheel func(*fyne.ScrollEvent)) *wheelOverlay {
	w := &wheelOverlay{onWheel: widgets.GuardArg(onWheel)}
	w.ExtendBaseWidget(w)
	return w
}

// Scrolled implements fyne.Scrollable.
func (w *wheelOverlay) Scrolled(e *fyne.ScrollEvent) { w.onWheel(e) }

// CreateRenderer draws nothing.
func (w *wheelOverlay) CreateRenderer() fyne.WidgetRenderer {
	return widget.NewSimpleRenderer(canvas.NewRectangle(color.Transparent))
}
