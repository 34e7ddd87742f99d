package ui

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/driver/desktop"
	"fyne.io/fyne/v2/widget"
)

// Fyne sends keys only to the focused widget. The helpers in this file forward those that
// are meant for the window.

// forwardKey sends a key event to the window that contains o.
func forwardKey(o fyne.CanvasObject, e *fyne.KeyEvent) {
	if c := fyne.CurrentApp().Driver().CanvasForObject(o); c != nil && c.OnTypedKey() != nil {
		c.OnTypedKey()(e)
	}
}

// forwardRune sends a typed character to the window that contains o.
func forwardRune(o fyne.CanvasObject, r rune) {
	if c := fyne.CurrentApp().Driver().CanvasForObject(o); c != nil && c.OnTypedRune() != nil {
		c.OnTypedRune()(r)
	}
}

// entry is a text field that forwards the window's shortcuts.
type entry struct {
	widget.Entry
}

func newEntry() *entry {
	e := &entry{}
	e.ExtendBaseWidget(e)
	return e
}

// TypedShortcut implements fyne.Shortcutable.
func (e *entry) TypedShortcut(s fyne.Shortcut) { typedShortcut(e, &e.Entry, s) }

// TypedKey implements fyne.Focusable.
func (e *entry) TypedKey(k *fyne.KeyEvent) { typedKey(e, &e.Entry, k) }

// typedShortcut sends a shortcut to e, which o embeds, and forwards custom shortcuts to the window.
func typedShortcut(o fyne.CanvasObject, e *widget.Entry, s fyne.Shortcut) {
	e.TypedShortcut(s)
	if _, custom := s.(*desktop.CustomShortcut); !custom {
		return
	}
	if c, ok := fyne.CurrentApp().Driver().CanvasForObject(o).(fyne.Shortcutable); ok {
		c.TypedShortcut(s)
	}
}

// typedKey forwards F1 and Esc to the window and sends other keys to e, which o embeds.
func typedKey(o fyne.CanvasObject, e *widget.Entry, k *fyne.KeyEvent) {
	if k.Name == helpKey || k.Name == fyne.KeyEscape {
		forwardKey(o, k)
		return
	}
	e.TypedKey(k)
}

// suggestEntry is a text field with a drop-down list of suggestions.
type suggestEntry struct {
	widget.SelectEntry
}

// maxSuggestions keeps the list short enough to scan.
const maxSuggestions = 20

func newSuggestEntry(hint string) *suggestEntry {
	o := &suggestEntry{}
	o.ExtendBaseWidget(o)
	o.SetPlaceHolder(hint)
	return o
}

func (o *suggestEntry) suggest(list []string) { o.SetOptions(list[:min(len(list), maxSuggestions)]) }

// TypedShortcut implements fyne.Shortcutable.
func (o *suggestEntry) TypedShortcut(s fyne.Shortcut) { typedShortcut(o, &o.Entry, s) }
func (o *suggestEntry) TypedKey(k *fyne.KeyEvent)     { typedKey(o, &o.Entry, k) }
