// Package widgets provides the widgets and layouts that screens share. They recover from
// panics, so that a bug in the window cannot stop the relay.
package widgets

import (
	"fmt"
	"log/slog"
	"runtime/debug"

	"fyne.io/fyne/v2"

	"hearth/ui/internal/format"
)

// A panic in a Fyne callback would end the process, including the relay. Every callback
// therefore goes through Guard or GuardArg, and the linter forbids Fyne's unguarded
// constructors outside this file.

// RecoverValue calls f. It logs a panic and returns it as an error.
func RecoverValue[T any](f func() (T, error)) (result T, err error) {
	defer func() {
		if p := recover(); p != nil {
			slog.Error("recovered from a panic in the window", "panic", p, "stack", string(debug.Stack()))
			err = fmt.Errorf("internal error: %v", p)
		}
	}()
	return f()
}

// RecoverPanic is like RecoverValue for a function without results.
func RecoverPanic(f func()) error {
	_, err := RecoverValue(func() (struct{}, error) { f(); return struct{}{}, nil })
	return err
}

// Guard wraps a UI callback so that a panic is logged and shown in a dialog.
func Guard(f func()) func() {
	return func() {
		if err := RecoverPanic(f); err != nil {
			showPanic(err)
		}
	}
}

// GuardArg is like Guard for a callback with one argument.
func GuardArg[T any](f func(T)) func(T) {
	return func(v T) { Guard(func() { f(v) })() }
}

// errorWindow is the parent of panic dialogs. It is set explicitly because Fyne also
// creates invisible windows. UI thread only.
var errorWindow fyne.Window

// SetErrorWindow selects the window in which recovered panics are shown.
func SetErrorWindow(w fyne.Window) { errorWindow = w }

// openErrorWindow is the window with an open panic dialog, or nil. It keeps repeated
// panics from stacking dialogs. UI thread only.
var openErrorWindow fyne.Window

// showPanic reports a recovered panic in a dialog.
func showPanic(err error) {
	w := errorWindow
	if w == nil || openErrorWindow == w {
		return // already logged
	}
	text := format.Error(err) + " The relay is still running. If this happens again, restart Hearth. See the log for details."
	done := NewButton("Close", func() { openErrorWindow = nil })
	openErrorWindow = w
	show := func() {
		d := ShowMessage(w, "Something went wrong", text, done)
		d.OnEscape = done.OnTapped
	}
	if err := RecoverPanic(show); err != nil {
		openErrorWindow = nil
	}
}

// NewButton returns a button with a guarded callback.
func NewButton(label string, onTap func()) *Button { return NewIconButton(label, nil, onTap) }

// NewIconButton returns a button with an icon and a guarded callback.
func NewIconButton(label string, icon fyne.Resource, onTap func()) *Button {
	b := &Button{Text: label, Icon: icon, OnTapped: Guard(onTap)}
	b.ExtendBaseWidget(b)
	return b
}

// NewCheck returns a checkbox with a guarded callback.
func NewCheck(label string, onChange func(bool)) *Check {
	c := &Check{Text: label, OnChanged: GuardArg(onChange)}
	c.ExtendBaseWidget(c)
	return c
}

// NewMenuItem returns a menu item with a guarded callback.
func NewMenuItem(label string, action func()) *fyne.MenuItem {
	return fyne.NewMenuItem(label, Guard(action))
}
