package streamlog

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/driver/desktop"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/browse"
	"hearth/ui/internal/widgets"
)

// textRow is a line of a textView. It takes the clicks, because Fyne's list does not report their place.
type textRow struct {
	widget.BaseWidget
	row  *widgets.Row
	view *textView
}

func newTextRow(t *textView) *textRow {
	r := &textRow{row: widgets.NewRow(&textColumns, t.Height), view: t}
	r.ExtendBaseWidget(r)
	return r
}

// CreateRenderer implements fyne.Widget.
func (r *textRow) CreateRenderer() fyne.WidgetRenderer { return widget.NewSimpleRenderer(r.row) }

// Cursor implements desktop.Cursorable.
func (*textRow) Cursor() desktop.Cursor { return desktop.TextCursor }

// Tapped clears the selection. Fyne first waits for a second click, so a drag can have begun.
func (r *textRow) Tapped(*fyne.PointEvent) {
	if !r.view.dragging {
		r.view.setSelection(browse.Range{})
	}
}

// DoubleTapped selects a value.
func (r *textRow) DoubleTapped(e *fyne.PointEvent) {
	r.atPointer(e, func(offset int) { r.view.setSelection(r.view.valueOrWordAt(offset)) })
}

// TappedSecondary opens the menu.
func (r *textRow) TappedSecondary(e *fyne.PointEvent) {
	r.atPointer(e, func(offset int) { r.view.openMenu(offset, e.AbsolutePosition) })
}

// atPointer passes the offset of a click to do, unless the entry has closed meanwhile.
func (r *textRow) atPointer(e *fyne.PointEvent, do func(offset int)) {
	t := r.view
	if len(t.lines) == 0 {
		return
	}

	origin := fyne.CurrentApp().Driver().AbsolutePositionForObject(t)
	widgets.GuardArg(do)(t.offsetAt(e.AbsolutePosition.Subtract(origin)))
}
