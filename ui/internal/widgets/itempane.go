package widgets

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/ui/internal/style"
)

// ItemPane is the frame around an open run: a title with tools and a
// close button, an error message and a body.
type ItemPane struct {
	Name      *Label
	Content   *fyne.Container // initially hidden
	errorText *Paragraph
}

// NewItemPane returns a frame that shows header between the title and the body.
func NewItemPane(header, body fyne.CanvasObject, onClose func(), tools ...fyne.CanvasObject) *ItemPane {
	p := &ItemPane{Name: Bold(""), errorText: NewMessage(theme.ColorNameError)}
	p.Name.Truncate = true
	closeButton := NewIconButton("", theme.CancelIcon(), onClose)
	closeButton.Importance = widget.LowImportance
	top := VBox(2, HBoxGrow(0, 0, p.Name, HBox(0, tools...), closeButton), header, p.errorText)
	p.Content = HeaderBody(VBox(0, widget.NewSeparator(), Padded(top, style.Gap, 4)), body)
	p.Content.Hide()
	return p
}

// ShowError displays a message, or hides it if it is empty.
func (p *ItemPane) ShowError(message string) {
	p.errorText.SetOrHide(message)
	p.Content.Refresh()
}
