package widgets

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/driver/desktop"

	"hearth/ui/internal/style"
)

// SortOrder is a sort column and direction.
type SortOrder struct {
	Column     int // -1 for none
	Descending bool
}

// toggled returns the order after a click on a column. The current column reverses.
// Otherwise the first column, which holds names, ascends and the others descend.
func (o SortOrder) toggled(column int) SortOrder {
	if o.Column == column {
		return SortOrder{column, !o.Descending}
	}
	return SortOrder{column, column != 0}
}

// SortHeader is a list header that selects the sort order by click or keyboard and marks
// it with an arrow.
type SortHeader struct {
	Row
	Order    SortOrder
	onSort   func(SortOrder)
	cursor   int // column with keyboard focus
	disabled bool
}

// NewSortHeader returns a header that starts in ascending order of the first column.
func NewSortHeader(c *Columns, sort func(SortOrder)) *SortHeader {
	h := &SortHeader{
		columns: c, height: headerHeight, header: true, focusedColumn: noColumn,
		onSort: GuardArg(sort),
	}
	h.ExtendBaseWidget(h)
	h.updateTitles()
	return h
}

// SortBy sorts by a column, or reverses the order if already sorted by it.
func (h *SortHeader) SortBy(column int) {
	if h.disabled {
		return
	}
	h.SetOrder(h.Order.toggled(column))
	h.onSort(h.Order)
}

// SetOrder shows the current titles of the columns, and marks an order.
func (h *SortHeader) SetOrder(o SortOrder) {
	h.Order = o
	h.updateTitles()
}

// Disable makes the header a plain row of titles.
func (h *SortHeader) Disable() {
	h.disabled = true
	h.updateTitles()
}

// Enable implements fyne.Disableable.
func (h *SortHeader) Enable() {
	h.disabled = false
	h.updateTitles()
}

// Disabled implements fyne.Disableable.
func (h *SortHeader) Disabled() bool { return h.disabled }

func (h *SortHeader) updateTitles() {
	cells := make([]string, len(h.columns.List))
	for i, col := range h.columns.List {
		cells[i] = col.Title
	}
	arrow := " ↑"
	if h.Order.Descending {
		arrow = " ↓"
	}
	if !h.disabled && h.Order.Column >= 0 {
		cells[h.Order.Column] += arrow
	}
	h.Set(RowState{Cells: cells})
}

// Tapped sorts by the column whose title was tapped.
func (h *SortHeader) Tapped(e *fyne.PointEvent) {
	for i, s := range h.columns.spans(h.Size().Width) {
		if s.width > 0 && e.Position.X >= s.x-style.Gap/2 && e.Position.X < s.x+s.width+style.Gap/2 {
			h.SortBy(i)
			return
		}
	}
}

// Cursor implements desktop.Cursorable.
func (h *SortHeader) Cursor() desktop.Cursor {
	if h.disabled {
		return desktop.DefaultCursor
	}
	return desktop.PointerCursor
}

// FocusGained implements fyne.Focusable.
func (h *SortHeader) FocusGained() { h.focusColumn(max(0, h.Order.Column)) }

// FocusLost implements fyne.Focusable.
func (h *SortHeader) FocusLost() { h.focusedColumn = noColumn; h.Refresh() }

func (h *SortHeader) focusColumn(column int) {
	h.cursor, h.focusedColumn = column, column
	h.Refresh()
}

// TypedKey moves between visible columns with the arrow keys and sorts on Space or Enter.
func (h *SortHeader) TypedKey(e *fyne.KeyEvent) {
	switch e.Name {
	case fyne.KeyLeft:
		h.step(-1)
	case fyne.KeyRight:
		h.step(1)
	case fyne.KeySpace, fyne.KeyReturn, fyne.KeyEnter:
		h.SortBy(h.cursor)
	default:
		ForwardKey(h, e)
	}
}

func (h *SortHeader) step(by int) {
	spans := h.columns.spans(h.Size().Width)
	for i := h.cursor + by; i >= 0 && i < len(spans); i += by {
		if spans[i].width > 0 {
			h.focusColumn(i)
			return
		}
	}
}

// TypedRune forwards the character to the window.
func (h *SortHeader) TypedRune(r rune) { ForwardRune(h, r) }
