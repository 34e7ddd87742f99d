package widgets

import (
	"cmp"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/driver/desktop"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"
)

// Fyne sends keys only to the focused widget. The helpers in this file forward those that
// are meant for the window.

// ForwardKey sends a key event to the window that contains o.
func ForwardKey(o fyne.CanvasObject, e *fyne.KeyEvent) {
	if c := fyne.CurrentApp().Driver().CanvasForObject(o); c != nil && c.OnTypedKey() != nil {
		c.OnTypedKey()(e)
	}
}

// ForwardRune sends a typed character to the window that contains o.
func ForwardRune(o fyne.CanvasObject, r rune) {
	if c := fyne.CurrentApp().Driver().CanvasForObject(o); c != nil && c.OnTypedRune() != nil {
		c.OnTypedRune()(r)
	}
}

// BaseEntry is a text field with the focus ring. Every other text field embeds it.
type BaseEntry struct {
	widget.Entry
	Ring FocusRing
}

// FocusGained implements fyne.Focusable.
func (e *BaseEntry) FocusGained() { e.Entry.FocusGained(); e.Ring.SetFocused(true) }

// FocusLost implements fyne.Focusable.
func (e *BaseEntry) FocusLost() { e.Entry.FocusLost(); e.Ring.SetFocused(false) }

// CreateRenderer implements fyne.Widget.
func (e *BaseEntry) CreateRenderer() fyne.WidgetRenderer {
	r := e.Entry.CreateRenderer()
	r.Objects()[1].Hide() // Fyne's border

	e.Ring.Border = cmp.Or(e.Ring.Border, theme.ColorNameInputBorder)
	return e.Ring.WrapRenderer(r)
}

// Entry is a text field that forwards the window's shortcuts.
type Entry struct {
	BaseEntry
	OnLeave func() // called when the field loses the focus; may be nil

	keyed bool // the field has received a key since it got the focus
}

// NewEntry returns an empty text field.
func NewEntry() *Entry {
	e := &Entry{}
	e.ExtendBaseWidget(e)
	return e
}

// FocusLost implements fyne.Focusable.
func (e *Entry) FocusLost() {
	e.keyed = false
	e.BaseEntry.FocusLost()
	if e.OnLeave != nil {
		Guard(e.OnLeave)()
	}
}

// TypedRune ignores a space that would replace the whole text, or start it without its key. When
// Space presses a button that opens a dialog, the character arrives afterwards, in the dialog's focused field.
func (e *Entry) TypedRune(r rune) {
	replaces := e.Text != "" && e.SelectedText() == e.Text
	stray := e.Text == "" && !e.keyed
	if r != ' ' || !replaces && !stray {
		e.Entry.TypedRune(r)
	}
}

// TypedShortcut implements fyne.Shortcutable.
func (e *Entry) TypedShortcut(s fyne.Shortcut) { TypedShortcut(e, &e.Entry, s) }

// TypedKey implements fyne.Focusable.
func (e *Entry) TypedKey(k *fyne.KeyEvent) {
	e.keyed = true
	TypedKey(e, &e.Entry, k)
}

// TypedShortcut sends a shortcut to e, which o embeds, and forwards custom shortcuts to
// the window.
func TypedShortcut(o fyne.CanvasObject, e *widget.Entry, s fyne.Shortcut) {
	e.TypedShortcut(s)
	ForwardShortcut(o, s)
}

// ForwardShortcut sends a custom shortcut to the window that contains o.
func ForwardShortcut(o fyne.CanvasObject, s fyne.Shortcut) {
	if _, custom := s.(*desktop.CustomShortcut); !custom {
		return
	}
	if c, ok := fyne.CurrentApp().Driver().CanvasForObject(o).(fyne.Shortcutable); ok {
		c.TypedShortcut(s)
	}
}

// TypedKey forwards F1, F3 and Esc to the window and sends other keys to e, which o embeds.
func TypedKey(o fyne.CanvasObject, e *widget.Entry, k *fyne.KeyEvent) {
	if k.Name == HelpKey || k.Name == fyne.KeyF3 || k.Name == fyne.KeyEscape {
		ForwardKey(o, k)
		return
	}
	e.TypedKey(k)
}

// HelpKey opens the list of keyboard shortcuts.
const HelpKey = fyne.KeyF1

// SetText replaces the text and ends its selection. Fyne would keep the selection, and let the
// second typed character replace the first.
func (e *Entry) SetText(text string) {
	if text != e.Text && e.SelectedText() != "" {
		e.Entry.TypedKey(&fyne.KeyEvent{Name: fyne.KeyRight})
	}
	e.Entry.SetText(text)
}
