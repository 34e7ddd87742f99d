package streamlog

import (
	"slices"

	"hearth/ui/internal/widgets"
)

// fieldSelect is a menu that chooses one field.
type fieldSelect struct {
	*pickerButton // the window holds this widget, which locates its picker by itself

	title  string // of the button, before the chosen field
	none   string // the choice for no field
	prefix string // of the other choices
	choose func(field string)
	modes  func() []widgets.Choice // if set, its choices precede the fields

	fields fieldList
	field  string // empty for none
}

func newFieldSelect(title, none, prefix string, choose func(field string)) *fieldSelect {
	s := &fieldSelect{title: title, none: none, prefix: prefix, choose: choose}
	s.pickerButton = newPickerButton(widgets.Picker{Choices: s.choices, Other: typedPath(choose)}, func() {})
	return s
}

func (s *fieldSelect) choices() ([]widgets.Choice, string) {
	choices := []widgets.Choice{{Label: s.none, Checked: s.field == "", Choose: func() { s.choose("") }}}
	if s.modes != nil {
		choices = append(choices, s.modes()...)
		choices[0].Checked = s.field == "" && !slices.ContainsFunc(choices[1:], func(c widgets.Choice) bool { return c.Checked })
	}
	for _, field := range s.fields.sorted(s.field) {
		choices = append(choices, widgets.Choice{Label: s.prefix + nameLabel(field), Name: field, Checked: field == s.field, Choose: func() { s.choose(field) }})
	}
	return choices, pathNote
}

// set shows the chosen field. The button has room only for the end of its path.
func (s *fieldSelect) set(field string) {
	s.field = field
	if field == "" {
		s.render(s.title)
	} else {
		s.render(s.title + ": " + shortLabel(fieldTitle(field, s.fields)))
	}
}

// reset closes and empties the menu, which can list decrypted names.
func (s *fieldSelect) reset() {
	s.Close()
	s.fields = nil
	s.set("")
}

// offer adds the fields that pick chooses from each row.
func (s *fieldSelect) offer(rows []row, pick func(fieldNames) []string) {
	if changed := s.fields.offer(rows, pick); changed {
		s.set(s.field)
	}
}
