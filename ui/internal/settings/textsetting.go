package settings

import (
	"fmt"
	"strconv"
	"strings"
	"unicode"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// textSetting is a text field, or a label if a flag or environment variable fixes the
// value.
type textSetting struct {
	entry  *widgets.Entry
	fixed  *widget.Label // selectable; a disabled entry would be hard to read
	origin *widgets.Paragraph
	stack  *fyne.Container
	saved  string
	source console.Origin // origin of the saved value
}

func newTextSetting(onChange func()) *textSetting {
	s := &textSetting{entry: widgets.NewEntry(), fixed: widget.NewLabel(""), origin: widgets.SmallPrint("")}
	s.entry.OnChanged = widgets.GuardArg(func(string) {
		s.updateOrigin()
		onChange()
	})
	s.fixed.Selectable = true
	s.fixed.Hide()
	s.stack = container.NewStack(s.entry, widgets.Unindented(s.fixed))
	return s
}

// formRow shows a title and hint next to a control, with optional notes below the control.
func formRow(title, hint string, value fyne.CanvasObject, below ...fyne.CanvasObject) fyne.CanvasObject {
	label := widgets.VBox(2, widgets.Bold(title), widgets.Caption(hint))
	lines := widgets.VBox(5, append([]fyne.CanvasObject{value}, below...)...)
	return widgets.Padded(container.NewBorder(nil, nil, widgets.FixedWidth(210, label), nil, lines), style.Gap, 12)
}

// show sets the saved value and keeps unsaved input.
func (s *textSetting) show(value string, origin console.Origin, fixed bool) {
	typed := s.entry.Text
	if typed == s.saved {
		typed = value
	}
	s.saved = value
	s.fixed.SetText(value)
	s.entry.SetText(typed)
	s.entry.Hidden, s.fixed.Hidden = fixed, !fixed
	s.source = origin
	s.updateOrigin()
	s.stack.Refresh()
}

func (s *textSetting) updateOrigin() {
	if s.changed() != nil {
		s.origin.SetOrHide("Not saved yet.")
	} else {
		s.origin.SetOrHide(format.OriginNote(s.source))
	}
}

// changed returns the input, or nil if it equals the saved value.
func (s *textSetting) changed() *string {
	typed := strings.TrimSpace(s.entry.Text)
	if s.entry.Hidden || typed == s.saved {
		return nil
	}
	return &typed
}

// changedNumber is like changed for an unsigned integer of the given bit size. The name
// and hint appear in the error.
func (s *textSetting) changedNumber(bits int, name, hint string) (*int, error) {
	typed := s.changed()
	if typed == nil {
		return nil, nil
	}
	n, err := strconv.ParseUint(*typed, 10, bits)
	if err != nil {
		return nil, fmt.Errorf("invalid %s %q: %s", name, *typed, hint)
	}
	return new(int(n)), nil
}

// showList is like show for a comma-separated list.
func (s *textSetting) showList(list console.Value[[]string]) {
	text := strings.Join(list.Value, ", ")
	s.show(text, list.Origin, list.Fixed())
	if text == "" && list.Fixed() {
		s.fixed.SetText(s.entry.PlaceHolder)
	}
}

// changedList is like changed for a list separated by commas or spaces.
func (s *textSetting) changedList() *[]string {
	typed := s.changed()
	if typed == nil {
		return nil
	}
	list := strings.FieldsFunc(*typed, func(r rune) bool { return r == ',' || unicode.IsSpace(r) })
	if list == nil {
		list = []string{}
	}
	return &list
}
