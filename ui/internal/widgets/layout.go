package widgets

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/layout"

	"hearth/ui/internal/style"
)

// Padded adds horizontal and vertical padding around o.
func Padded(o fyne.CanvasObject, x, y float32) *fyne.Container {
	return NewContainer(layout.NewCustomPaddedLayout(y, y, x, x), o)
}

// VBox stacks objects vertically.
func VBox(space float32, objects ...fyne.CanvasObject) *fyne.Container {
	return NewContainer(layout.NewCustomPaddedVBoxLayout(space), objects...)
}

// HBox arranges objects in a row at their minimum size, centered vertically.
func HBox(space float32, objects ...fyne.CanvasObject) *fyne.Container {
	return NewContainer(HBoxLayout{Space: space}, objects...)
}

// HBoxGrow is like HBox, but objects[grow] takes the remaining width.
func HBoxGrow(space float32, grow int, objects ...fyne.CanvasObject) *fyne.Container {
	return NewContainer(HBoxLayout{Space: space, Stretch: objects[grow]}, objects...)
}

// HBoxLeft is a left-aligned HBox with a small gap.
func HBoxLeft(objects ...fyne.CanvasObject) fyne.CanvasObject {
	return container.NewBorder(nil, nil, HBox(style.SmallGap, objects...), nil)
}

// HBoxLayout arranges objects in a row. Stretch, if set, takes the remaining width.
type HBoxLayout struct {
	Space   float32
	Stretch fyne.CanvasObject
}

// MinSize implements fyne.Layout.
func (l HBoxLayout) MinSize(objects []fyne.CanvasObject) fyne.Size {
	var size fyne.Size
	var space float32 // none before the first object
	for _, o := range objects {
		if !o.Visible() {
			continue
		}
		m := o.MinSize()
		size.Width += space + m.Width
		space = l.Space
		size.Height = max(size.Height, m.Height)
	}
	return size
}

// Layout implements fyne.Layout.
func (l HBoxLayout) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	spare := max(0, size.Width-l.MinSize(objects).Width)
	x := float32(0)
	for _, o := range objects {
		if !o.Visible() {
			continue
		}
		m := o.MinSize()
		if o == l.Stretch {
			m.Width += spare
		}
		o.Move(fyne.NewPos(x, (size.Height-m.Height)/2))
		o.Resize(m)
		x += m.Width + l.Space
	}
}

// Swap makes o the only child of slot. It refreshes only on a change.
func Swap(slot *fyne.Container, o fyne.CanvasObject) {
	if slot.Objects[0] != o {
		slot.Objects = []fyne.CanvasObject{o}
		slot.Refresh()
	}
}

// Relayout arranges the objects of c again. Unlike Refresh, it does not redraw their content.
func Relayout(c *fyne.Container) { c.Layout.Layout(c.Objects, c.Size()) }

// PlaceRow puts a visible object at y, and returns the y of the next object.
func PlaceRow(o fyne.CanvasObject, y, width, height float32) float32 {
	if !o.Visible() {
		return y
	}

	setBounds(o, fyne.NewPos(0, y), fyne.NewSize(width, height))
	return y + height
}

// WrappedHeight gives c a width, and returns the height that its wrapped content then needs.
func WrappedHeight(c *fyne.Container, width float32) float32 {
	c.Resize(fyne.NewSize(width, c.Size().Height))
	Relayout(c)
	return c.MinSize().Height
}

func setBounds(o fyne.CanvasObject, at fyne.Position, size fyne.Size) {
	o.Move(at)
	o.Resize(size)
}

// HeaderBody puts top at its minimum height above rest, which fills the remaining space.
func HeaderBody(top, rest fyne.CanvasObject) *fyne.Container {
	return NewContainer(headerBodyLayout{}, top, rest)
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

// FixedWidth overrides the minimum width of o.
func FixedWidth(width float32, o fyne.CanvasObject) *fyne.Container {
	return NewContainer(MinSizeFunc(func(own fyne.Size) fyne.Size { return fyne.NewSize(width, own.Height) }), o)
}

// FixedHeight returns a layout that overrides the minimum height of an object.
func FixedHeight(height float32) fyne.Layout {
	return MinSizeFunc(func(own fyne.Size) fyne.Size { return fyne.NewSize(own.Width, height) })
}

// MinSizeFunc is a layout that gives one object all the space, and changes its minimum size.
type MinSizeFunc func(own fyne.Size) fyne.Size

// MinSize implements fyne.Layout.
func (f MinSizeFunc) MinSize(objects []fyne.CanvasObject) fyne.Size { return f(objects[0].MinSize()) }

// Layout implements fyne.Layout.
func (MinSizeFunc) Layout(objects []fyne.CanvasObject, size fyne.Size) { objects[0].Resize(size) }

// MaxWidth is a layout that limits the width of an object.
type MaxWidth float32

// MinSize implements fyne.Layout.
func (w MaxWidth) MinSize(objects []fyne.CanvasObject) fyne.Size { return objects[0].MinSize() }

// Layout implements fyne.Layout.
func (w MaxWidth) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	objects[0].Resize(fyne.NewSize(min(size.Width, float32(w)), size.Height))
}

// TwoColumns lays out two objects side by side at equal size.
type TwoColumns struct{}

// MinSize implements fyne.Layout.
func (TwoColumns) MinSize(objects []fyne.CanvasObject) fyne.Size {
	m := objects[0].MinSize().Max(objects[1].MinSize())
	return fyne.NewSize(2*m.Width+style.Gap, m.Height)
}

// Layout implements fyne.Layout.
func (TwoColumns) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	half := (size.Width - style.Gap) / 2
	for i, o := range objects {
		o.Move(fyne.NewPos(float32(i)*(half+style.Gap), 0))
		o.Resize(fyne.NewSize(half, size.Height))
	}
}

// TopMargin returns a layout that adds space above an object.
func TopMargin(height float32) fyne.Layout { return layout.NewCustomPaddedLayout(height, 0, 0, 0) }

// LeftMargin is a layout that indents an object unless its width is zero.
type LeftMargin float32

// MinSize implements fyne.Layout.
func (l LeftMargin) MinSize(objects []fyne.CanvasObject) fyne.Size {
	m := objects[0].MinSize()
	if m.Width == 0 {
		return m
	}
	return m.AddWidthHeight(float32(l), 0)
}

// Layout implements fyne.Layout.
func (l LeftMargin) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	objects[0].Move(fyne.NewPos(float32(l), 0))
	objects[0].Resize(size.SubtractWidthHeight(float32(l), 0))
}
