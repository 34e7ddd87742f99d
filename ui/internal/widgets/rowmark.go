package widgets

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"
	"fyne.io/fyne/v2/theme"

	"hearth/ui/internal/style"
)

// RowMark is an icon in a row's left margin, so hiding a column cannot hide it, or after the text of
// a marked column. The zero value is no icon.
type RowMark fyne.Resource

// These marks differ in shape, and not only in color.
var (
	WarningMark RowMark = theme.NewWarningThemedResource(style.TriangleIcon)
	ErrorMark   RowMark = theme.NewErrorThemedResource(style.CrossIcon)
)

const markSize = 11

// markInset keeps the mark clear of the focus ring.
const markInset = ringWidth + 1

// markIcon draws a RowMark. Most rows never have one, and so create no image.
type markIcon struct{ image *canvas.Image }

// layout appends the icon of a mark to the objects of a row.
func (m *markIcon) layout(objects []fyne.CanvasObject, mark RowMark, x, height float32) []fyne.CanvasObject {
	if mark == nil {
		return objects
	}
	if m.image == nil {
		m.image = new(canvas.Image)
	}

	m.image.Resource = mark
	setBounds(m.image, fyne.NewPos(x, (height-markSize)/2), fyne.NewSquareSize(markSize))
	return append(objects, m.image)
}
