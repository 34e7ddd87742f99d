package streamlog

import (
	"fyne.io/fyne/v2"

	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// pickerButton looks like a drop-down list, and opens a picker.
type pickerButton struct {
	widgets.DropDown
	widgets.Picker
	onOpen func()
}

func newPickerButton(p widgets.Picker, onOpen func()) *pickerButton {
	b := &pickerButton{Picker: p, onOpen: onOpen}
	b.Ring.Border = style.ColorOutline
	b.ExtendBaseWidget(b)
	return b
}

// render shows a title, and the current choices.
func (b *pickerButton) render(title string) {
	if b.Selected != title {
		b.Selected = title
		b.Refresh()
	}
	b.Update()
}

// Tapped opens the picker.
func (b *pickerButton) Tapped(*fyne.PointEvent) { widgets.Guard(b.open)() }

// TypedKey opens the picker with the same keys as a Select.
func (b *pickerButton) TypedKey(e *fyne.KeyEvent) {
	switch e.Name {
	case fyne.KeySpace, fyne.KeyDown, fyne.KeyUp, fyne.KeyReturn, fyne.KeyEnter:
		widgets.Guard(b.open)()
	default:
		widgets.ForwardKey(b, e)
	}
}

// TypedRune forwards the character to the window.
func (b *pickerButton) TypedRune(r rune) { widgets.ForwardRune(b, r) }

func (b *pickerButton) open() {
	widgets.WindowOf(b).Canvas().Focus(b) // the keyboard returns here
	b.onOpen()
	b.ShowBelow(b)
}
