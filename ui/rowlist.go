package ui

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"
)

// maxRows limits the length of a list. Fyne positions rows with float32, which represents
// multiples of 32 exactly up to 32 × 2²⁴. A dense row with its separator is 32 high.
const maxRows = 1 << 24

// rowList is a list whose selection is kept by its model. Inserting or removing rows above the
// selection neither changes it nor scrolls the list.
type rowList struct {
	widget.List
	rows    rowModel
	height  float32
	focused bool

	resized func(fyne.Size) // called on resize; may be nil
}

// rowModel supplies the rows and selection of a RowList. Its methods run on the UI thread.
type rowModel interface {
	count() int
	row(i int) rowState // the list fills in selection and focus
	selectedRow() int   // -1 for none
	selectRow(i int)
}

func newRowList(c *columns, height float32, rows rowModel) *rowList {
	l := &rowList{rows: rows, height: height}
	l.Length = func() int { return min(rows.count(), maxRows) }
	l.CreateItem = func() fyne.CanvasObject { return newRow(c, height) }
	l.UpdateItem = func(i widget.ListItemID, o fyne.CanvasObject) {
		err := recoverPanic(func() {
			s := rows.row(i)
			s.selected = i == rows.selectedRow()
			s.focused = s.selected && l.focused
			o.(*row).set(s)
		})
		if err != nil { // report it in the row instead of opening a dialog per row
			o.(*row).set(rowState{cells: []string{sentence(err.Error())}, isError: true})
		}
	}
	l.OnSelected = guardArg(func(i widget.ListItemID) {
		l.UnselectAll() // Fyne selects by index, which would not follow the data
		l.selectRow(i)
	})
	l.ExtendBaseWidget(l)
	return l
}

// Resize resizes the list and calls Resized.
func (l *rowList) Resize(size fyne.Size) {
	if l.resized != nil && size != l.Size() {
		guardArg(l.resized)(size)
	}
	l.List.Resize(size)
}

// withHeader returns the list's content below a header.
func (l *rowList) withHeader(header fyne.CanvasObject) fyne.CanvasObject {
	return headerBody(vBox(0, header, widget.NewSeparator()), l.content())
}

func (l *rowList) content() fyne.CanvasObject { return container.NewThemeOverride(l, listTheme{}) }

func (l *rowList) selectRow(i int) {
	l.rows.selectRow(i)
	l.Refresh()
}

// preserveScroll compensates for rows inserted at the top, or removed if rows is negative. A list
// scrolled to the top stays there to show new rows.
func (l *rowList) preserveScroll(rows int) {
	if offset := l.GetScrollOffset(); offset > 0 && rows != 0 {
		l.ScrollToOffset(offset + float32(rows)*(l.height+1))
	}
}

// FocusGained marks the selected row, and selects the first if none is.
func (l *rowList) FocusGained() {
	l.focused = true
	if l.rows.selectedRow() < 0 && l.Length() > 0 {
		guardArg(l.rows.selectRow)(0)
	}
	l.Refresh()
}

// FocusLost removes the focus marker.
func (l *rowList) FocusLost() {
	l.focused = false
	l.Refresh()
}

// TypedKey moves the selection.
func (l *rowList) TypedKey(e *fyne.KeyEvent) {
	last := l.Length() - 1
	page := max(1, int(l.Size().Height/(l.height+1))-1)
	i := l.rows.selectedRow()
	switch e.Name {
	case fyne.KeyDown:
		i++
	case fyne.KeyUp:
		i--
	case fyne.KeyPageDown:
		i += page
	case fyne.KeyPageUp:
		i -= page
	case fyne.KeyHome:
		i = 0
	case fyne.KeyEnd:
		i = last
	default:
		forwardKey(l, e)
		return
	}
	if last < 0 {
		return
	}
	i = min(max(i, 0), last)
	l.ScrollTo(i)
	guardArg(l.selectRow)(i)
}

// TypedRune forwards the character to the window.
func (l *rowList) TypedRune(r rune) { forwardRune(l, r) }

// emptyState returns the placeholder for an empty list or pane.
func emptyState(title string, rest ...fyne.CanvasObject) *fyne.Container {
	head := bold(title)
	head.sizeName = theme.SizeNameSubHeadingText
	lines := vBox(10, append([]fyne.CanvasObject{head}, rest...)...)
	return container.NewVBox(padded(lines, gap+8, gap+8))
}
