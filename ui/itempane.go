package ui

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"
)

// itemPane is the frame around an open entry, event or run: a title with tools and a
// close button, an error message and a body.
type itemPane struct {
	name      *label
	content   *fyne.Container // initially hidden
	errorText *paragraph
}

// newItemPane returns a frame that shows header between the title and the body.
func newItemPane(header, body fyne.CanvasObject, onClose func(), tools ...fyne.CanvasObject) *itemPane {
	p := &itemPane{name: bold(""), errorText: newMessage(theme.ColorNameError)}
	p.name.truncate = true
	closeButton := newIconButton("", theme.CancelIcon(), onClose)
	closeButton.Importance = widget.LowImportance
	top := vBox(2, hBoxGrow(0, 0, p.name, hBox(0, tools...), closeButton), header, p.errorText)
	p.content = headerBody(vBox(0, widget.NewSeparator(), padded(top, gap, 4)), body)
	p.content.Hide()
	return p
}

// showError displays a message, or hides it if it is empty.
func (p *itemPane) showError(message string) {
	p.errorText.setOrHide(message)
	p.content.Refresh()
}
