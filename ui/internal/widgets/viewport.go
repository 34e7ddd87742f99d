package widgets

import (
	"reflect"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"
)

// viewport is a scroller or a list: it shows a part of its content.
type viewport interface {
	Size() fyne.Size
	contentHeight() float32
	offset() float32
	scrollTo(offset float32) // stops at either end
}

// viewports returns the visible viewports of the top overlay, or else of the window. Each
// viewport precedes the viewports inside it.
func viewports(c fyne.Canvas) []viewport {
	root := c.Content()
	if overlay := c.Overlays().Top(); overlay != nil {
		// Fyne wraps each pop-up in a type that it does not export.
		root = reflect.ValueOf(overlay).Elem().FieldByName("Content").Interface().(fyne.CanvasObject)
	}

	var found []viewport
	for _, o := range visibleObjects(root) {
		switch o := o.(type) {
		case *container.Scroll:
			found = append(found, scrollViewport{o})
		case *widget.List:
			found = append(found, listViewport{List: o})
		case embeddedList:
			found = append(found, listViewport{List: &o.list().List, rows: o.list()})
		}
	}
	return found
}

// visibleObjects returns the visible objects, each followed by its children. Fyne does not export a
// widget's children, so each widget that can hold a viewport or a button needs a case here.
func visibleObjects(objects ...fyne.CanvasObject) []fyne.CanvasObject {
	var found []fyne.CanvasObject
	for _, o := range objects {
		if !o.Visible() {
			continue
		}

		var children []fyne.CanvasObject
		switch o := o.(type) {
		case *container.Scroll:
			children = append(children, o.Content)
		case *fyne.Container:
			children = o.Objects
		case *container.Split:
			children = append(children, o.Leading, o.Trailing)
		case *container.ThemeOverride:
			children = append(children, o.Content)
		case *widget.PopUp:
			children = append(children, o.Content)
		case *Panel:
			children = append(children, o.content)
		}
		found = append(found, o)
		found = append(found, visibleObjects(children...)...)
	}
	return found
}

type scrollViewport struct{ *container.Scroll }

func (v scrollViewport) contentHeight() float32  { return v.Content.MinSize().Height }
func (v scrollViewport) offset() float32         { return v.Offset.Y }
func (v scrollViewport) scrollTo(offset float32) { v.ScrollToOffset(fyne.NewPos(v.Offset.X, offset)) }

func (v scrollViewport) contains(o fyne.CanvasObject) bool { return contains(v.Content, o) }

// contains reports whether o moves with parent. Unlike a search, this also finds the
// private parts of Fyne's widgets, such as the items of a radio group.
func contains(parent, o fyne.CanvasObject) bool {
	before := absoluteY(o)
	position := parent.Position()
	parent.Move(position.AddXY(0, 1))
	defer parent.Move(position)

	return absoluteY(o) != before
}

// UnfocusWithin takes the keyboard from a control in parent. Fyne leaves it with a hidden control.
func UnfocusWithin(parent fyne.CanvasObject) {
	c := WindowOf(parent).Canvas()
	if focused, ok := c.Focused().(fyne.CanvasObject); ok && contains(parent, focused) {
		c.Unfocus()
	}
}

func absoluteY(o fyne.CanvasObject) float32 {
	return fyne.CurrentApp().Driver().AbsolutePositionForObject(o).Y
}

// embeddedList is a RowList, or a widget that embeds a RowList.
type embeddedList interface{ list() *RowList }

func (l *RowList) list() *RowList { return l }

type listViewport struct {
	*widget.List
	rows *RowList // nil for a plain list
}

func (v listViewport) offset() float32 { return v.GetScrollOffset() }

func (v listViewport) scrollTo(offset float32) {
	v.ScrollToOffset(offset)
	if v.rows != nil {
		v.rows.scrolled()
	}
}

func (v listViewport) contentHeight() float32 {
	gap := v.Theme().Size(theme.SizeNamePadding)
	row := v.CreateItem().MinSize().Height
	return float32(v.Length())*(row+gap) - gap
}
