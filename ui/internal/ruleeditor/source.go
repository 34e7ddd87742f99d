package ruleeditor

import (
	"errors"
	"fmt"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/driver/desktop"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// maxErrors is the number of errors listed at once. Fixing them reveals the rest.
const maxErrors = 3

// sourceEditor is a text editor with a preview or validation errors below it.
type sourceEditor struct {
	text    *sourceEntry
	message *widgets.Paragraph
	errors  *fyne.Container
	footer  *fyne.Container
	content *fyne.Container
}

func newSourceEditor(onChange func(text string)) *sourceEditor {
	v := &sourceEditor{
		text:    newSourceEntry(),
		message: widgets.NewParagraph("", style.ColorMuted),
		errors:  widgets.VBox(0),
	}
	v.text.OnChanged = widgets.GuardArg(onChange)
	v.footer = widgets.VBox(0,
		widget.NewSeparator(),
		widgets.Padded(widgets.VBox(4, v.message, widgets.Padded(v.errors, -style.SmallGap, 0)), style.Gap, 10),
	)
	v.content = container.NewBorder(nil, v.footer, nil, nil, widgets.Padded(v.text, style.SmallGap, style.SmallGap))
	return v
}

func (v *sourceEditor) showMessage(text string, color fyne.ThemeColorName) {
	v.errors.RemoveAll()
	v.message.SetColored(text, color)
	v.content.Refresh()
}

// showErrors displays err. Each validation error links to its line.
func (v *sourceEditor) showErrors(err error, color fyne.ThemeColorName) {
	var textErr *console.TextError
	if !errors.As(err, &textErr) || len(textErr.Mistakes) == 0 {
		v.showMessage(format.Sentence(err.Error()), color)
		return
	}
	v.showMessage(format.Plural(len(textErr.Mistakes), "problem:", "problems:"), color)
	for _, m := range textErr.Mistakes[:min(len(textErr.Mistakes), maxErrors)] {
		lines := widgets.VBox(1,
			widgets.Caption(errorLocation(m)),
			widgets.NewParagraph(format.Sentence(m.Reason), theme.ColorNameForeground),
		)
		v.errors.Add(widgets.NewClickable(widgets.Padded(lines, style.SmallGap, 3), func() { v.text.goTo(m.Line) }))
	}
	v.content.Refresh()
}

func errorLocation(m console.Mistake) string {
	var parts []string
	if m.Line > 0 {
		parts = append(parts, fmt.Sprintf("Line %d", m.Line))
	}
	if m.Place != "" {
		parts = append(parts, m.Place)
	}
	if len(parts) == 0 {
		return "Entire text"
	}
	return strings.Join(parts, " · ")
}

// sourceEntry is a multi-line monospace text field.
type sourceEntry struct {
	widget.Entry
}

func newSourceEntry() *sourceEntry {
	e := &sourceEntry{}
	e.MultiLine, e.Wrapping = true, fyne.TextWrapOff
	e.TextStyle.Monospace = true
	e.ExtendBaseWidget(e)
	return e
}

// AcceptsTab returns false so that Tab moves the focus.
func (e *sourceEntry) AcceptsTab() bool { return false }

// TypedShortcut and TypedKey forward the window's shortcuts.
func (e *sourceEntry) TypedShortcut(s fyne.Shortcut) { widgets.TypedShortcut(e, &e.Entry, s) }
func (e *sourceEntry) TypedKey(k *fyne.KeyEvent)     { widgets.TypedKey(e, &e.Entry, k) }

// goTo selects a line, counting from 1.
func (e *sourceEntry) goTo(line int) {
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
