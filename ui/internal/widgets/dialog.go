package widgets

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
)

// messageWidth is the width of a dialog that holds only text.
const messageWidth = 440

// Dialog is the frame of every dialog: a title, the content, and buttons on the right.
type Dialog struct {
	OnEscape func() // Hide by default

	title   *Label
	popUp   *widget.PopUp
	overlay fyne.CanvasObject
}

// openDialogs holds the open dialogs by their overlay. UI thread only.
var openDialogs = map[fyne.CanvasObject]*Dialog{}

// ShowDialog opens a modal dialog of at least the given size. Each button closes it before it acts.
// The content scrolls if the window is too short for it.
func ShowDialog(w fyne.Window, title string, size fyne.Size, content fyne.CanvasObject, buttons ...*Button) *Dialog {
	d := &Dialog{title: Title(title)}
	d.title.Truncate = true
	d.title.TruncateMiddle = true
	d.OnEscape = d.Hide
	row := HBox(style.SmallGap)
	for _, b := range buttons {
		act := b.OnTapped
		b.OnTapped = Guard(func() { d.Hide(); act() })
		row.Add(b)
	}
	foot := NewContainer(TopMargin(12), ButtonRow(row))
	foot.Hidden = len(buttons) == 0
	frame := container.NewBorder(d.title, foot, nil, nil, NewContainer(TopMargin(style.SmallGap), scrolledIfShort(content)))

	bordered := NewPanel(style.ColorNone, style.ColorOutline, style.CornerRadius, Padded(frame, style.Gap, style.Gap))
	d.popUp = widget.NewModalPopUp(bordered, w.Canvas())
	d.resize(size)
	d.popUp.Show()
	d.overlay = w.Canvas().Overlays().Top()
	openDialogs[d.overlay] = d
	return d
}

func (d *Dialog) resize(size fyne.Size) {
	titleWidth := d.title.measure(d.title.Text).Width + 2*style.Gap + 1 // a rounding error would cut the title
	size.Width = max(size.Width, min(titleWidth, d.popUp.Canvas.Size().Width-2*style.Gap))

	// The height of wrapped text is known only after a layout at the final width.
	for range 2 {
		d.popUp.Resize(size.Max(d.popUp.MinSize()))
		d.popUp.Content.Refresh()
	}
	if d.overlay != nil {
		d.overlay.Refresh() // centers the dialog
	}
}

// Hide closes the dialog if it is open.
func (d *Dialog) Hide() {
	delete(openDialogs, d.overlay)
	d.popUp.Hide()
}

// CloseTopDialog handles Esc. It reports whether a dialog received the key.
func CloseTopDialog(c fyne.Canvas) bool {
	d, ok := openDialogs[c.Overlays().Top()]
	if ok {
		d.OnEscape()
	}
	return ok
}

// HandleDialogKey handles Enter and Esc where Fyne drops them, and reports whether it used the key.
// Enter presses the focused button, or else the top dialog's primary button.
func HandleDialogKey(c fyne.Canvas, key fyne.KeyName) bool {
	button, isButton := c.Focused().(*Button)
	_, isCheck := c.Focused().(*Check)
	if c.Focused() == nil || isCheck {
		button = primaryButton(c)
	}

	switch {
	case key == fyne.KeyReturn && button != nil:
		button.Tapped(nil)
	case key == fyne.KeyEscape && (isButton || isCheck) && c.OnTypedKey() != nil:
		c.OnTypedKey()(&fyne.KeyEvent{Name: key})
	default:
		return false
	}
	return true
}

// primaryButton returns the top dialog's last primary button, or nil.
func primaryButton(c fyne.Canvas) (primary *Button) {
	if d, ok := openDialogs[c.Overlays().Top()]; ok {
		for _, o := range visibleObjects(d.popUp) {
			if b, ok := o.(*Button); ok && b.Importance == widget.HighImportance {
				primary = b
			}
		}
	}
	return primary
}

// CloseButton returns a button for ShowDialog that does nothing else.
func CloseButton() *Button { return NewButton("Close", func() {}) }

// ShowMessage is like ShowDialog for a text.
func ShowMessage(w fyne.Window, title, text string, buttons ...*Button) *Dialog {
	return ShowDialog(w, title, fyne.NewSize(messageWidth, 0), NewParagraph(text, theme.ColorNameForeground), buttons...)
}

// Confirm asks the user to confirm a risky action. The dialog has a red button
// labelled action and a Cancel button.
func Confirm(w fyne.Window, title, text, action string, onAnswer func(yes bool)) {
	cancel := NewButton("Cancel", func() { onAnswer(false) })
	confirm := NewButton(action, func() { onAnswer(true) })
	confirm.Importance = widget.DangerImportance
	d := ShowMessage(w, title, text, cancel, confirm)
	d.OnEscape = cancel.OnTapped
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
	ShowMessage(w, title, format.Error(err), CloseButton())
}
