package ui

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/layout"
)

// padded adds horizontal and vertical padding around o.
func padded(o fyne.CanvasObject, x, y float32) *fyne.Container {
	return newContainer(layout.NewCustomPaddedLayout(y, y, x, x), o)
}

// vBox stacks objects vertically.
func vBox(space float32, objects ...fyne.CanvasObject) *fyne.Container {
	return newContainer(layout.NewCustomPaddedVBoxLayout(space), objects...)
}

// hBox arranges objects in a row at their minimum size, centered vertically.
func hBox(space float32, objects ...fyne.CanvasObject) *fyne.Container {
	return newContainer(hBoxLayout{space: space}, objects...)
}

// hBoxGrow is like HBox, but objects[grow] takes the remaining width.
func hBoxGrow(space float32, grow int, objects ...fyne.CanvasObject) *fyne.Container {
	return newContainer(hBoxLayout{space: space, stretch: objects[grow]}, objects...)
}

// hBoxLeft is a left-aligned HBox with a small gap.
func hBoxLeft(objects ...fyne.CanvasObject) fyne.CanvasObject {
	return container.NewBorder(nil, nil, hBox(smallGap, objects...), nil)
}

// hBoxLayout arranges objects in a row. Stretch, if set, takes the remaining width.
type hBoxLayout struct {
	space   float32
	stretch fyne.CanvasObject
}

func (l hBoxLayout) MinSize(objects []fyne.CanvasObject) fyne.Size {
	var size fyne.Size
	for _, o := range objects {
		if !o.Visible() {
			continue
		}
		if size.Width > 0 {
			size.Width += l.space
		}
		m := o.MinSize()
		size.Width += m.Width
		size.Height = max(size.Height, m.Height)
	}
	return size
}

func (l hBoxLayout) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	spare := max(0, size.Width-l.MinSize(objects).Width)
	x := float32(0)
	for _, o := range objects {
		if !o.Visible() {
			continue
		}
		m := o.MinSize()
		if o == l.stretch {
			m.Width += spare
		}
		o.Move(fyne.NewPos(x, (size.Height-m.Height)/2))
		o.Resize(m)
		x += m.Width + l.space
	}
}

// swap makes o the only child of slot. It refreshes only on a change.
func swap(slot *fyne.Container, o fyne.CanvasObject) {
	if slot.Objects[0] != o {
		slot.Objects = []fyne.CanvasObject{o}
		slot.Refresh()
	}
}

// headerBody puts top at its minimum height above rest, which fills the remaining space.
func headerBody(top, rest fyne.CanvasObject) *fyne.Container {
	return newContainer(headerBodyLayout{}, top, rest)
}

type headerBodyLayout struct{}

func (headerBodyLayout) MinSize(objects []fyne.CanvasObject) fyne.Size {
	top, rest := objects[0].MinSize(), objects[1].MinSize()
	return fyne.NewSize(max(top.Width, rest.Width), top.Height+rest.Height)
}

func (headerBodyLayout) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	height := float32(0)
	if objects[0].Visible() {
		height = objects[0].MinSize().Height
	}
	objects[0].Resize(fyne.NewSize(size.Width, height))
	objects[1].Move(fyne.NewPos(0, height))
	objects[1].Resize(fyne.NewSize(size.Width, size.Height-height))
}

// fixedWidth overrides the minimum width of o.
func fixedWidth(width float32, o fyne.CanvasObject) *fyne.Container {
	return newContainer(widthLayout(width), o)
}

type widthLayout float32

func (w widthLayout) MinSize(objects []fyne.CanvasObject) fyne.Size {
	return fyne.NewSize(float32(w), objects[0].MinSize().Height)
}

func (w widthLayout) Layout(objects []fyne.CanvasObject, size fyne.Size) { objects[0].Resize(size) }

// readableWidth is the maximum width of a comfortable line of text.
const readableWidth = 700

// maxWidth is a layout that limits the width of an object.
type maxWidth float32

func (w maxWidth) MinSize(objects []fyne.CanvasObject) fyne.Size { return objects[0].MinSize() }

func (w maxWidth) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	objects[0].Resize(fyne.NewSize(min(size.Width, float32(w)), size.Height))
}

// scrollbarWidth is the space reserved for a scroll bar.
const scrollbarWidth = 12

// scrolled makes o scrollable, with the scroll bar in the right margin.
func scrolled(o fyne.CanvasObject) fyne.CanvasObject { return withGutter(newScroll(o)) }

// newScroll returns a vertical scroller that reserves space for its scroll bar.
func newScroll(o fyne.CanvasObject) *container.Scroll {
	return container.NewVScroll(newContainer(layout.NewCustomPaddedLayout(0, 0, 0, scrollbarWidth), o))
}

// withGutter widens s so that its scroll bar falls in the right margin.
func withGutter(s *container.Scroll) fyne.CanvasObject {
	return newContainer(gutterLayout{}, container.NewStack(s, newScrollForwarder(s)))
}

type gutterLayout struct{}

func (gutterLayout) MinSize(objects []fyne.CanvasObject) fyne.Size {
	return objects[0].MinSize().SubtractWidthHeight(scrollbarWidth, 0)
}

func (gutterLayout) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	objects[0].Resize(size.AddWidthHeight(scrollbarWidth, 0))
}

// masterDetail lays out a list next to a detail pane. The pane gets a fixed share of the width, but
// at least enough for a hex dump line.
type masterDetail struct{}

const (
	detailShare    = 0.42
	minDetailWidth = 320
)

func (masterDetail) MinSize(objects []fyne.CanvasObject) fyne.Size {
	a, b := objects[0].MinSize(), objects[1].MinSize()
	return fyne.NewSize(a.Width+gap+max(b.Width, minDetailWidth), max(a.Height, b.Height))
}

func (masterDetail) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	detail := max(minDetailWidth, objects[1].MinSize().Width, (size.Width-gap)*detailShare)
	list := max(0, size.Width-gap-detail)
	objects[0].Resize(fyne.NewSize(list, size.Height))
	objects[1].Move(fyne.NewPos(list+gap, 0))
	objects[1].Resize(fyne.NewSize(detail, size.Height))
}

// twoColumns lays out two objects side by side at equal size.
type twoColumns struct{}

func (twoColumns) MinSize(objects []fyne.CanvasObject) fyne.Size {
	m := objects[0].MinSize().Max(objects[1].MinSize())
	return fyne.NewSize(2*m.Width+gap, m.Height)
}

func (twoColumns) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	half := (size.Width - gap) / 2
	for i, o := range objects {
		o.Move(fyne.NewPos(float32(i)*(half+gap), 0))
		o.Resize(fyne.NewSize(half, size.Height))
	}
}

// topMargin returns a layout that adds space above an object.
func topMargin(height float32) fyne.Layout { return layout.NewCustomPaddedLayout(height, 0, 0, 0) }

// fixedHeight is a layout that overrides the minimum height of an object.
type fixedHeight float32

func (h fixedHeight) MinSize(objects []fyne.CanvasObject) fyne.Size {
	m := objects[0].MinSize()
	return fyne.NewSize(m.Width, float32(h))
}

func (h fixedHeight) Layout(objects []fyne.CanvasObject, size fyne.Size) { objects[0].Resize(size) }

// sidebarLayout arranges the sidebar, a separator and the content without gaps.
type sidebarLayout struct{}

func (sidebarLayout) MinSize(objects []fyne.CanvasObject) fyne.Size {
	a, b, c := objects[0].MinSize(), objects[1].MinSize(), objects[2].MinSize()
	return fyne.NewSize(a.Width+b.Width+c.Width, max(a.Height, c.Height))
}

func (sidebarLayout) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	x := float32(0)
	for i, o := range objects {
		width := o.MinSize().Width
		if i == len(objects)-1 {
			width = size.Width - x
		}
		o.Move(fyne.NewPos(x, 0))
		o.Resize(fyne.NewSize(width, size.Height))
		x += width
	}
}
