package uitest

import (
	"fmt"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/test"
)

// tolerance is how far parts may overlap, in pixels. The box of a text is larger than its letters.
const tolerance = 3

// Overlaps lays out o at size, and describes each text, icon or control that overlaps another or
// passes the right edge.
func Overlaps(o fyne.CanvasObject, size fyne.Size) []string {
	for range 3 { // the height of wrapped content is known only after a layout
		visitAll(o, size, func(fyne.CanvasObject) {})
	}

	var faults []string
	parts := findParts(o, fyne.Position{}, box{right: size.Width, bottom: size.Height})
	for i, p := range parts {
		if p.right > size.Width+tolerance {
			faults = append(faults, fmt.Sprintf("%q passes the right edge", p.name))
		}
		for _, other := range parts[:i] {
			if p.overlaps(other.box) {
				faults = append(faults, fmt.Sprintf("%q overlaps %q", p.name, other.name))
			}
		}
	}
	return faults
}

type box struct{ left, top, right, bottom float32 }

func newBox(at fyne.Position, size fyne.Size) box {
	return box{left: at.X, top: at.Y, right: at.X + size.Width, bottom: at.Y + size.Height}
}

// clip cuts off what a vertical scroller hides.
func (b box) clip(view box) box {
	b.top = max(b.top, view.top)
	b.bottom = min(b.bottom, view.bottom)
	return b
}

func (b box) overlaps(other box) bool {
	width := min(b.right, other.right) - max(b.left, other.left)
	height := min(b.bottom, other.bottom) - max(b.top, other.top)
	return width > tolerance && height > tolerance
}

// part is a text, an icon or a control.
type part struct {
	box
	name string
}

// findParts returns the visible parts of o, whose parent is at origin and is seen through view.
func findParts(o fyne.CanvasObject, origin fyne.Position, view box) []part {
	if !o.Visible() {
		return nil
	}
	at := origin.Add(o.Position())

	var children []fyne.CanvasObject
	switch o := o.(type) {
	case *canvas.Text:
		return []part{{textBox(o, at).clip(view), o.Text}}
	case *canvas.Image:
		return []part{{newBox(at, o.Size()).clip(view), "an icon"}}
	case *fyne.Container:
		children = o.Objects
	case fyne.Widget:
		children = test.WidgetRenderer(o).Objects()
	}

	if _, isControl := o.(fyne.Disableable); isControl {
		if label := VisibleText(o); label != "" { // a button without a label has no frame
			return []part{{newBox(at, o.Size()).clip(view), label}}
		}
	}
	if _, ok := o.(*container.Scroll); ok {
		view = newBox(at, o.Size()).clip(view)
	}

	var parts []part
	for _, child := range children {
		parts = append(parts, findParts(child, at, view)...)
	}
	return parts
}

func textBox(text *canvas.Text, at fyne.Position) box {
	size := fyne.MeasureText(strings.TrimRight(text.Text, " "), text.TextSize, text.TextStyle)
	spare := text.Size().Subtract(size)
	at.Y += max(0, spare.Height/2)

	switch text.Alignment {
	case fyne.TextAlignTrailing:
		at.X += spare.Width
	case fyne.TextAlignCenter:
		at.X += spare.Width / 2
	case fyne.TextAlignLeading:
	}
	return newBox(at, size)
}
