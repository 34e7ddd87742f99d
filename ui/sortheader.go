package ui

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/driver/desktop"
)

// sortHeader is a list header that selects the sort order by click or keyboard and marks it with
// an arrow.
type sortHeader struct {
	row
	order  sortOrder
	onSort func(sortOrder)
	cursor int // column with keyboard focus
}

func newSortHeader(c *columns, sort func(sortOrder)) *sortHeader {
	h := &sortHeader{row: row{columns: c, height: headerHeight, header: true, focusedColumn: noColumn}, onSort: guardArg(sort)}
	h.ExtendBaseWidget(h)
	h.updateTitles()
	return h
}

// sortBy sorts by a column, or reverses the order if already sorted by it.
func (h *sortHeader) sortBy(column int) {
	h.order = h.order.toggled(column)
	h.updateTitles()
	h.onSort(h.order)
}

func (h *sortHeader) updateTitles() {
	cells := make([]string, len(h.columns.list))
	for i, col := range h.columns.list {
		cells[i] = col.title
	}
	arrow := " ↑"
	if h.order.descending {
		arrow = " ↓"
	}
	cells[h.order.column] += arrow
	h.set(rowState{cells: cells})
}

// Tapped sorts by the column whose title was tapped.
func (h *sortHeader) Tapped(e *fyne.PointEvent) {
	for i, s := range h.columns.spans(h.Size().Width) {
		if s.width > 0 && e.Position.X >= s.x-gap/2 && e.Position.X < s.x+s.width+gap/2 {
			h.sortBy(i)
			return
		}
	}
}

// Cursor implements desktop.Cursorable.
func (h *sortHeader) Cursor() desktop.Cursor { return desktop.PointerCursor }

// FocusGained implements fyne.Focusable.
func (h *sortHeader) FocusGained() { h.focusColumn(h.order.column) }
func (h *sortHeader) FocusLost()   { h.focusedColumn = noColumn; h.Refresh() }

func (h *sortHeader) focusColumn(column int) {
	h.cursor, h.focusedColumn = column, column
	h.Refresh()
}

// TypedKey moves between visible columns with the arrow keys and sorts on Space or Enter.
func (h *sortHeader) TypedKey(e *fyne.KeyEvent) {
	switch e.Name {
	case fyne.KeyLeft:
		h.step(-1)
	case fyne.KeyRight:
		h.step(1)
	case fyne.KeySpace, fyne.KeyReturn, fyne.KeyEnter:
		h.sortBy(h.cursor)
	default:
		forwardKey(h, e)
	}
}

func (h *sortHeader) step(by int) {
	spans := h.columns.spans(h.Size().Width)
	for i := h.cursor + by; i >= 0 && i < len(spans); i += by {
		if spans[i].width > 0 {
			h.focusColumn(i)
			return
		}
	}
}

// TypedRune forwards the character to the window.
func (h *sortHeader) TypedRune(r rune) { forwardRune(h, r) }
