package widgets

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/driver/desktop"

	"hearth/ui/internal/style"
)

// menuRow is a row with a context menu. Fyne sends all clicks to the innermost widget that takes
// any, so the row also handles the left button.
type menuRow struct {
	Row
	list  *RowList
	index int
}

func newMenuRow(l *RowList, c *Columns) *menuRow {
	r := &menuRow{columns: c, height: l.Height, focusedColumn: noColumn, list: l}
	r.ExtendBaseWidget(r)
	return r
}

// use assigns the widget to row i of its list.
func (r *menuRow) use(i int) *Row {
	r.index = i
	return &r.Row
}

// Tapped implements fyne.Tappable.
func (r *menuRow) Tapped(*fyne.PointEvent) {
	i := r.index // the focus can scroll the list
	WindowOf(r.list).Canvas().Focus(r.list)
	r.list.Select(i)
}

// TappedSecondary implements fyne.SecondaryTappable. It does not select the row, because in a
// stream's log a selection opens the entry and pauses the log.
func (r *menuRow) TappedSecondary(e *fyne.PointEvent) {
	Guard(func() { r.list.OnMenu(r.index, e.AbsolutePosition) })()
}

// IsMenuKey reports whether a key opens a context menu. It accepts F10 also without Shift, because
// Fyne's key events have no modifiers.
func IsMenuKey(key fyne.KeyName) bool { return key == desktop.KeyMenu || key == fyne.KeyF10 }

func (l *RowList) openMenuBelow(i int) {
	l.ScrollTo(i)
	bottom := float32(i+1)*(l.Height+1) - l.GetScrollOffset()
	at := fyne.CurrentApp().Driver().AbsolutePositionForObject(l).AddXY(style.Gap, bottom)
	Guard(func() { l.OnMenu(i, at) })()
}

// TypedShortcut copies the selected row, and forwards the window's shortcuts.
func (l *RowList) TypedShortcut(s fyne.Shortcut) {
	_, isCopy := s.(*fyne.ShortcutCopy)
	if i := l.rows.SelectedRow(); isCopy && i >= 0 && l.OnCopy != nil {
		GuardArg(l.OnCopy)(i)
		return
	}

	if c, ok := WindowOf(l).Canvas().(fyne.Shortcutable); ok {
		c.TypedShortcut(s)
	}
}
