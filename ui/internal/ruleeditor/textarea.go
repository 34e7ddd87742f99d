package ruleeditor

import (
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/driver/desktop"

	"hearth/ui/internal/widgets"
)

// textArea is a multi-line text field that wraps long lines.
type textArea struct {
	widgets.BaseEntry
}

func newTextArea() *textArea {
	e := &textArea{}
	e.MultiLine, e.Wrapping = true, fyne.TextWrapWord
	e.ExtendBaseWidget(e)
	return e
}

// AcceptsTab returns false so that Tab moves the focus.
func (e *textArea) AcceptsTab() bool { return false }

// TypedShortcut and TypedKey forward the window's shortcuts.
func (e *textArea) TypedShortcut(s fyne.Shortcut) { widgets.TypedShortcut(e, &e.Entry, s) }
func (e *textArea) TypedKey(k *fyne.KeyEvent)     { widgets.TypedKey(e, &e.Entry, k) }

// goTo selects a line, counting from 1. Wrapping must be off.
func (e *textArea) goTo(line int) {
	if line < 1 || line > strings.Count(e.Text, "\n")+1 {
		return
	}
	if c := fyne.CurrentApp().Driver().CanvasForObject(e); c != nil {
		c.Focus(e)
	}
	e.CursorRow, e.CursorColumn = line-1, 0
	e.Refresh()
	shift := &fyne.KeyEvent{Name: desktop.KeyShiftLeft}
	e.KeyDown(shift)
	e.TypedKey(&fyne.KeyEvent{Name: fyne.KeyEnd})
	e.KeyUp(shift)
}
