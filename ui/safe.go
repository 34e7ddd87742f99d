package ui

import (
	"fmt"
	"log/slog"
	"runtime/debug"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/dialog"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"
)

// A panic in a Fyne callback would end the process, including the relay. Every callback
// therefore goes through Guard or GuardArg, and the linter forbids Fyne's unguarded
// constructors outside this file.

// recoverValue calls f. It logs a panic and returns it as an error.
func recoverValue[T any](f func() (T, error)) (result T, err error) {
	defer func() {
		if p := recover(); p != nil {
			slog.Error("recovered from a panic in the window", "panic", p, "stack", string(debug.Stack()))
			err = fmt.Errorf("internal error: %v", p)
		}
	}()
	return f()
}

// recoverPanic is like RecoverValue for a function without results.
func recoverPanic(f func()) error {
	_, err := recoverValue(func() (struct{}, error) { f(); return struct{}{}, nil })
	return err
}

// guard wraps a UI callback so that a panic is logged and shown in a dialog.
func guard(f func()) func() {
	return func() {
		if err := recoverPanic(f); err != nil {
			showPanic(err)
		}
	}
}

// guardArg is like Guard for a callback with one argument.
func guardArg[T any](f func(T)) func(T) {
	return func(v T) { guard(func() { f(v) })() }
}

// errorWindow is the parent of panic dialogs. It is set explicitly because Fyne also creates
// invisible windows. UI thread only.
var errorWindow fyne.Window

// setErrorWindow selects the window in which recovered panics are shown.
func setErrorWindow(w fyne.Window) { errorWindow = w }

// openErrorWindow is the window with an open panic dialog, or nil. It keeps repeated panics from
// stacking dialogs. UI thread only.
var openErrorWindow fyne.Window

// showPanic reports a recovered panic in a dialog.
func showPanic(err error) {
	w := errorWindow
	if w == nil || openErrorWindow == w {
		return // already logged
	}
	text := vBox(smallGap,
		newParagraph(sentence(err.Error()), theme.ColorNameError),
		newParagraph("The relay is still running. If this happens again, restart Hearth. See the log for details.", theme.ColorNameForeground),
	)
	d := dialog.NewCustom("Something went wrong", "Close", text, w)
	d.SetOnClosed(func() { openErrorWindow = nil })
	d.Resize(fyne.NewSize(440, 0)) // fits each message on two lines
	openErrorWindow = w
	if err := recoverPanic(d.Show); err != nil {
		openErrorWindow = nil
	}
}

func newButton(label string, onTap func()) *widget.Button {
	return widget.NewButton(label, guard(onTap))
}

func newIconButton(label string, icon fyne.Resource, onTap func()) *widget.Button {
	return widget.NewButtonWithIcon(label, icon, guard(onTap))
}

func newCheck(label string, onChange func(bool)) *widget.Check {
	return widget.NewCheck(label, guardArg(onChange))
}

func newSelect(options []string, onChange func(string)) *widget.Select {
	return widget.NewSelect(options, guardArg(onChange))
}

func newMenuItem(label string, action func()) *fyne.MenuItem {
	return fyne.NewMenuItem(label, guard(action))
}
