package streamlog

import (
	"slices"

	"hearth/ui/internal/widgets"
)

// fieldSelect is a drop-down list of the fields of the loaded rows. It is hidden while it is empty.
type fieldSelect struct {
	*widgets.DropDown // the window holds this widget, which locates its list by itself

	none   string // the option for no field
	prefix string // of the other options
	choose func(field string)

	fields fieldList
	field  string // empty for none
}

func newFieldSelect(placeHolder, none, prefix string, choose func(field string)) *fieldSelect {
	s := &fieldSelect{none: none, prefix: prefix, choose: choose}
	s.DropDown = widgets.NewDropDown(nil, s.onOption)
	s.PlaceHolder = placeHolder
	return s
}

func (s *fieldSelect) label(field string) string { return s.prefix + nameLabel(field) }

func (s *fieldSelect) onOption(option string) {
	field := ""
	fields := s.fields.sorted(s.field)
	if i := slices.IndexFunc(fields, func(field string) bool { return s.label(field) == option }); i >= 0 {
		field = fields[i]
	}
	s.choose(field)
}

// set shows the chosen field.
func (s *fieldSelect) set(field string) {
	s.field = field
	s.render()
}

// reset closes and empties the menu, which can list decrypted names.
func (s *fieldSelect) reset() {
	s.CloseMenu()
	s.fields = nil
	s.set("")
}

// offer adds the fields that pick chooses from each row.
func (s *fieldSelect) offer(rows []row, pick func(fieldNames) []string) {
	if changed := s.fields.offer(rows, pick); changed {
		s.render()
	}
}

// render lists the whole paths. The button has room only for the end of the chosen path.
func (s *fieldSelect) render() {
	s.Current = ""
	s.Selected = ""
	if s.field != "" {
		s.Current = s.label(s.field)
		s.Selected = s.prefix + shortLabel(fieldTitle(s.field, s.fields))
	}

	options := []string{s.none}
	for _, field := range s.fields.sorted(s.field) {
		options = append(options, s.label(field))
	}
	s.Hidden = len(options) == 1
	s.SetOptions(options)
}
