package widgets

import (
	"image/color"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/driver/desktop"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/ui/internal/style"
)

const (
	// dividerLine is the thickness of the line that a Divider shows under the pointer.
	dividerLine = 2

	// A horizontal divider always shows a grip, because it has no gap that would reveal it.
	gripWidth, gripHeight = 44, 4
)

// Divider is a handle that lies on the border between two panes, along its longer side. Unlike
// Fyne's split container, it takes no room, and leaves the sizes to the parent's layout.
type Divider struct {
	widget.BaseWidget
	onDrag            func(to fyne.Position)
	onDrop            func()
	line              *canvas.Rectangle
	hovered, dragging bool
}

// NewDivider returns a divider. A drag calls onDrag with the pointer's position in the parent, and
// onDrop at its end.
func NewDivider(onDrag func(to fyne.Position), onDrop func()) *Divider {
	d := &Divider{onDrag: GuardArg(onDrag), onDrop: Guard(onDrop), line: canvas.NewRectangle(color.Transparent)}
	d.ExtendBaseWidget(d)
	return d
}

// CreateRenderer implements fyne.Widget.
func (d *Divider) CreateRenderer() fyne.WidgetRenderer {
	grip := NewPanel(theme.ColorNameInputBorder, style.ColorNone, gripHeight/2, VBox(0))
	return widget.NewSimpleRenderer(NewContainer(centerLineLayout{}, d.line, grip))
}

// Cursor implements desktop.Cursorable.
func (d *Divider) Cursor() desktop.Cursor {
	if size := d.Size(); size.Width > size.Height {
		return desktop.VResizeCursor
	}
	return desktop.HResizeCursor
}

// Tapped keeps a click from reaching the pane below the divider.
func (*Divider) Tapped(*fyne.PointEvent) {}

// Dragged implements fyne.Draggable.
func (d *Divider) Dragged(e *fyne.DragEvent) {
	d.dragging = true
	d.onDrag(d.Position().Add(e.Position))
	d.paint()
}

// DragEnd implements fyne.Draggable.
func (d *Divider) DragEnd() {
	d.dragging = false
	d.onDrop()
	d.paint()
}

// MouseIn implements desktop.Hoverable.
func (d *Divider) MouseIn(*desktop.MouseEvent) {
	d.hovered = true
	d.paint()
}

// MouseMoved implements desktop.Hoverable.
func (*Divider) MouseMoved(*desktop.MouseEvent) {}

// MouseOut implements desktop.Hoverable.
func (d *Divider) MouseOut() {
	d.hovered = false
	d.paint()
}

func (d *Divider) paint() {
	d.line.FillColor = color.Transparent
	if d.hovered || d.dragging {
		d.line.FillColor = theme.ColorForWidget(theme.ColorNamePrimary, d)
	}
	d.line.Refresh()
}

// centerLineLayout makes an object a line through the middle, along the longer side. A second object is
// its grip.
type centerLineLayout struct{}

func (centerLineLayout) MinSize([]fyne.CanvasObject) fyne.Size { return fyne.Size{} }

func (centerLineLayout) Layout(objects []fyne.CanvasObject, size fyne.Size) {
	line := fyne.NewSize(dividerLine, size.Height)
	var grip fyne.Size
	if size.Width > size.Height {
		line = fyne.NewSize(size.Width, dividerLine)
		grip = fyne.NewSize(gripWidth, gripHeight)
	}

	for i, part := range []fyne.Size{line, grip} {
		setBounds(objects[i], fyne.NewPos((size.Width-part.Width)/2, (size.Height-part.Height)/2), part)
	}
}
