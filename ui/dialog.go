package ui

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/dialog"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"
)

// confirm asks the user to confirm a risky action. The dialog has a red button
// labelled action and a Cancel button.
func confirm(w fyne.Window, title, text, action string, onAnswer func(yes bool)) {
	d := dialog.NewCustomConfirm(title, action, "Cancel", newParagraph(text, theme.ColorNameForeground), guardArg(onAnswer), w)
	d.SetConfirmImportance(widget.DangerImportance)
	d.Resize(fyne.NewSize(440, 190)) // fits three lines of text
	d.Show()
}
