package widgets

import "fyne.io/fyne/v2"

// pickerFilter is the text field of a Picker, and takes all of its keys.
type pickerFilter struct {
	Entry
	menu   *pickerPopUp
	typing bool // Space continues the text instead of choosing
}

func newPickerFilter(m *pickerPopUp) *pickerFilter {
	f := &pickerFilter{menu: m}
	f.ExtendBaseWidget(f)
	f.PlaceHolder = "Type to filter"
	f.OnChanged = GuardArg(func(text string) {
		f.typing = text != ""
		m.search()
	})
	return f
}

// restart lets the next character replace the text.
func (f *pickerFilter) restart() {
	f.typing = false
	f.TypedShortcut(&fyne.ShortcutSelectAll{})
}

// AcceptsTab implements fyne.Tabbable.
func (*pickerFilter) AcceptsTab() bool { return true }

// TypedKey implements fyne.Focusable.
func (f *pickerFilter) TypedKey(e *fyne.KeyEvent) {
	m := f.menu
	steps := map[fyne.KeyName]int{fyne.KeyUp: -1, fyne.KeyDown: 1, fyne.KeyPageUp: -pickerRows, fyne.KeyPageDown: pickerRows}
	switch key := e.Name; {
	case steps[key] != 0:
		f.typing = false
		m.activate(m.active + steps[key])
	case key == fyne.KeyReturn, key == fyne.KeyEnter, key == fyne.KeySpace && !f.typing:
		GuardArg(m.choose)(m.active)
	case key == fyne.KeyEscape, key == fyne.KeyTab:
		m.picker.Close()
	default:
		f.Entry.TypedKey(e)
	}
}

// TypedRune implements fyne.Focusable.
func (f *pickerFilter) TypedRune(r rune) {
	if r != ' ' || f.typing {
		f.Entry.TypedRune(r)
	}
}
