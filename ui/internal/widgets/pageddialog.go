package widgets

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/layout"
	"fyne.io/fyne/v2/widget"

	"hearth/ui/internal/style"
)

// PagedDialog is a modal dialog that shows one page at a time and fits its height to it.
type PagedDialog struct {
	Locked bool // ignore Esc

	window  fyne.Window
	title   string
	width   float32
	onClose func()

	dialog *Dialog // nil while closed
	slot   *fyne.Container
	cancel func() // stops the work of the current page; may be nil
}

// NewPagedDialog returns a closed dialog.
func NewPagedDialog(w fyne.Window, title string, width float32, onClose func()) *PagedDialog {
	return &PagedDialog{window: w, title: title, width: width, onClose: onClose}
}

// Open shows an empty dialog. It returns false if any dialog is already open.
func (d *PagedDialog) Open() bool {
	if d.window.Canvas().Overlays().Top() != nil {
		return false
	}
	d.window.Canvas().Unfocus() // so that Esc reaches the window
	d.cancel = nil
	d.slot = container.NewStack(layout.NewSpacer())
	d.dialog = ShowDialog(d.window, d.title, fyne.NewSize(d.width, 0), d.slot)
	d.dialog.OnEscape = func() {
		if d.cancel != nil {
			d.cancel()
		} else if !d.Locked {
			d.Close()
		}
	}
	return true
}

// SetTitle replaces the title of the open dialog, so that it can repeat the button that led to a page.
func (d *PagedDialog) SetTitle(title string) {
	if d.IsOpen() {
		d.dialog.title.Set(title)
	}
}

// IsOpen reports whether the dialog is shown.
func (d *PagedDialog) IsOpen() bool { return d.dialog != nil }

// Show displays page and gives the keyboard to focus, which may be nil. For the current
// page it only adjusts the height. It does nothing while the dialog is closed.
func (d *PagedDialog) Show(page fyne.CanvasObject, focus fyne.Focusable) {
	if !d.IsOpen() {
		return
	}
	if d.slot.Objects[0] != page {
		d.window.Canvas().Unfocus()
		d.slot.Objects[0] = page
		d.cancel = nil
		if focus != nil {
			defer d.window.Canvas().Focus(focus)
		}
	}
	d.slot.Refresh()
	d.dialog.resize(fyne.NewSize(d.width, 0))
}

// ShowCancellable displays the status of running work above a Cancel button. That button and Esc
// call cancel, and leave the dialog open for the outcome.
func (d *PagedDialog) ShowCancellable(status fyne.CanvasObject, cancel func()) {
	d.Show(Page(status, ButtonRow(NewButton("Cancel", cancel))), nil)
	d.cancel = cancel
}

// CancelOnEscape makes Esc call cancel instead of closing the dialog, until the page changes.
func (d *PagedDialog) CancelOnEscape(cancel func()) { d.cancel = cancel }

// Close hides the dialog if it is open.
func (d *PagedDialog) Close() {
	if d.IsOpen() {
		d.dialog.Hide()
		d.dialog = nil
		d.onClose()
	}
}

// Page stacks the parts of a dialog page.
func Page(parts ...fyne.CanvasObject) *fyne.Container { return VBox(12, parts...) }

// ButtonRow aligns buttons to the right.
func ButtonRow(buttons ...fyne.CanvasObject) fyne.CanvasObject {
	return container.NewBorder(nil, nil, nil, HBox(style.SmallGap, buttons...))
}

// Field puts a label to the left of a control.
func Field(label string, control fyne.CanvasObject) fyne.CanvasObject {
	return HBoxGrow(style.SmallGap, 1, FixedWidth(InfoLabelWidth, NewLabel(label, style.ColorMuted)), control)
}

// CommandCard shows a command for the user to copy.
func CommandCard(command string) fyne.CanvasObject {
	lines := widget.NewLabel(command)
	lines.TextStyle.Monospace = true
	lines.Selectable = true
	lines.Wrapping = fyne.TextWrapWord
	return Card(lines)
}

// PrimaryButton returns a button in the accent color.
func PrimaryButton(label string, onTap func()) *Button {
	b := NewButton(label, onTap)
	b.Importance = widget.HighImportance
	return b
}
