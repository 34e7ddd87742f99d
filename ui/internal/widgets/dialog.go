package widgets

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/dialog"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
)

// escapeActions maps the overlay of each open dialog to its response to Esc. UI thread only.
var escapeActions = map[fyne.CanvasObject]func(){}

// ShowDialog shows a new dialog that Esc cancels.
func ShowDialog(w fyne.Window, d dialog.Dialog) { showDialog(w, d, d.Hide) }

func showDialog(w fyne.Window, d dialog.Dialog, onEscape func()) {
	d.Show()
	overlay := w.Canvas().Overlays().Top()
	escapeActions[overlay] = onEscape
	d.SetOnClosed(Guard(func() { delete(escapeActions, overlay) }))
}

// CloseTopDialog handles Esc. It reports whether a dialog received the key.
func CloseTopDialog(c fyne.Canvas) bool {
	onEscape, ok := escapeActions[c.Overlays().Top()]
	if ok {
		onEscape()
	}
	return ok
}

// Confirm asks the user to confirm a risky action. The dialog has a red button
// labelled action and a Cancel button.
func Confirm(w fyne.Window, title, text, action string, onAnswer func(yes bool)) {
	d := dialog.NewCustomConfirm(title, action, "Cancel", NewParagraph(text, theme.ColorNameForeground), GuardArg(onAnswer), w)
	d.SetConfirmImportance(widget.DangerImportance)
	d.Resize(fyne.NewSize(440, 190)) // fits three lines of text
	ShowDialog(w, d)
}

// WindowOf returns the window that contains o.
func WindowOf(o fyne.CanvasObject) fyne.Window {
	driver := fyne.CurrentApp().Driver()
	c := driver.CanvasForObject(o)
	for _, w := range driver.AllWindows() {
		if w.Canvas() == c {
			return w
		}
	}
	return driver.AllWindows()[0] // o is not on screen, and there is only one window
}

// DialogSize returns a size for a dialog with a list, whose minimum size is too small.
func DialogSize(o fyne.CanvasObject) fyne.Size {
	window := WindowOf(o).Canvas().Size()
	return fyne.NewSize(min(window.Width-4*style.Gap, style.ReadableWidth), min(window.Height-4*style.Gap, 520))
}

// ShowError reports err in a dialog.
func ShowError(w fyne.Window, title string, err error) {
	d := dialog.NewCustom(title, "Close", NewParagraph(format.Error(err), theme.ColorNameForeground), w)
	d.Resize(fyne.NewSize(440, 190)) // fits three lines of text
	ShowDialog(w, d)
}
