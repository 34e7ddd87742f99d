package shell

import (
	"fmt"
	"strconv"
	"strings"
	"unicode"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// TextSetting is a text field, or a label if a flag or environment variable fixes the
// value.
type TextSetting struct {
	Entry  *widgets.Entry
	fixed  *widget.Label // selectable; a disabled entry would be hard to read
	Origin *widgets.Paragraph
	Stack  *fyne.Container
	Saved  string
	source admin.Origin // origin of the saved value
}

// NewTextSetting returns a field that calls onChange after each edit.
func NewTextSetting(onChange func()) *TextSetting {
	s := &TextSetting{Entry: widgets.NewEntry(), fixed: widget.NewLabel(""), Origin: widgets.SmallPrint("")}
	s.Entry.OnChanged = widgets.GuardArg(func(string) {
		s.updateOrigin()
		onChange()
	})
	s.fixed.Selectable = true
	s.fixed.Wrapping = fyne.TextWrapBreak
	s.fixed.Hide()
	s.Stack = container.NewStack(s.Entry, widgets.Unindented(s.fixed))
	return s
}

// FormRow shows a title and hint next to a control, with optional notes below the control.
func FormRow(title, hint string, value fyne.CanvasObject, below ...fyne.CanvasObject) fyne.CanvasObject {
	label := widgets.VBox(2, widgets.Bold(title), widgets.Caption(hint))
	lines := widgets.VBox(5, append([]fyne.CanvasObject{value}, below...)...)
	return widgets.Padded(container.NewBorder(nil, nil, widgets.FixedWidth(210, label), nil, lines), style.Gap, 12)
}

// Show sets the saved value and keeps unsaved input.
func (s *TextSetting) Show(value string, origin admin.Origin, fixed bool) {
	typed := s.Entry.Text
	if typed == s.Saved {
		typed = value
	}
	s.Saved = value
	s.fixed.SetText(value)
	s.Entry.SetText(typed)
	s.Entry.Hidden, s.fixed.Hidden = fixed, !fixed
	s.source = origin
	s.updateOrigin()
	s.Stack.Refresh()
}

func (s *TextSetting) updateOrigin() {
	if s.Changed() != nil {
		s.Origin.SetOrHide("Not saved yet.")
	} else {
		s.Origin.SetOrHide(format.OriginNote(s.source))
	}
}

// Changed returns the input, or nil if it equals the saved value.
func (s *TextSetting) Changed() *string {
	typed := strings.TrimSpace(s.Entry.Text)
	if s.Entry.Hidden || typed == s.Saved {
		return nil
	}
	return &typed
}

// ChangedNumber is like Changed for an unsigned integer of the given bit size. The name
// and hint appear in the error.
func (s *TextSetting) ChangedNumber(bits int, name, hint string) (*int, error) {
	typed := s.Changed()
	if typed == nil {
		return nil, nil
	}
	n, err := strconv.ParseUint(*typed, 10, bits)
	if err != nil {
		return nil, fmt.Errorf("invalid %s %q: %s", name, *typed, hint)
	}
	return new(int(n)), nil
}

// ShowList is like Show for a comma-separated list.
func (s *TextSetting) ShowList(list admin.Value[[]string]) {
	text := strings.Join(list.Value, ", ")
	s.Show(text, list.Origin, list.Fixed())
	if text == "" && list.Fixed() {
		s.fixed.SetText(s.Entry.PlaceHolder)
	}
}

// ChangedList is like Changed for a list separated by commas or spaces.
func (s *TextSetting) ChangedList() *[]string {
	typed := s.Changed()
	if typed == nil {
		return nil
	}
	list := strings.FieldsFunc(*typed, func(r rune) bool { return r == ',' || unicode.IsSpace(r) })
	if list == nil {
		list = []string{}
	}
	return &list
}
