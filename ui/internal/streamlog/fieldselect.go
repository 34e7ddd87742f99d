package streamlog

import (
	"slices"

	"hearth/internal/browse"
	"hearth/relay/console/render"
	"hearth/ui/internal/format"
	"hearth/ui/internal/widgets"
)

const (
	// maxMenuFields limits a menu. It keeps the fields that rows have shown most recently.
	maxMenuFields = 100

	// maxShortLabel is in characters. A name and a value of this length fit the smallest window.
	maxShortLabel = 24
)

// fieldNames lists the fields of a record that can be charted, and that can be a group.
type fieldNames struct{ numbers, groups []string }

// newFieldNames parses a match of q, so call it in the background.
func newFieldNames(r browse.Record, q browse.Query) fieldNames {
	if q.SkipsEvent(r) {
		return fieldNames{}
	}

	names := fieldNames{numbers: r.NumericFields()}
	for _, f := range r.Fields() {
		if !f.InList {
			names.groups = append(names.groups, f.Name)
		}
	}
	return names
}

func fieldLabel(field string) string { return render.Line(field, format.MaxNoticeLen) }

func shortLabel(text string) string { return format.ShortenMiddle(text, maxShortLabel) }

// fieldSelect is a drop-down list of the fields of the loaded rows. It is hidden while it is empty.
type fieldSelect struct {
	*widgets.DropDown // the window holds this widget, which locates its list by itself

	none     string // the option for no field
	prefix   string // of the other options
	onChange func()

	fields []string // latest last
	field  string   // empty for none
}

func newFieldSelect(placeHolder, none, prefix string, onChange func()) *fieldSelect {
	s := &fieldSelect{none: none, prefix: prefix, onChange: onChange}
	s.DropDown = widgets.NewDropDown(nil, s.onOption)
	s.PlaceHolder = placeHolder
	return s
}

func (s *fieldSelect) label(field string) string { return s.prefix + fieldLabel(field) }

func (s *fieldSelect) onOption(option string) {
	field := ""
	if i := slices.IndexFunc(s.fields, func(field string) bool { return s.label(field) == option }); i >= 0 {
		field = s.fields[i]
	}
	s.choose(field)
}

// choose selects a field, or none for "".
func (s *fieldSelect) choose(field string) {
	s.set(field)
	s.onChange()
}

// set is like choose, but does not call onChange.
func (s *fieldSelect) set(field string) {
	s.field = field
	s.Selected = ""
	if field != "" {
		s.Selected = s.label(field)
		s.add([]string{field})
	}
	s.Refresh()
}

// reset closes and empties the menu, which can list decrypted names.
func (s *fieldSelect) reset() {
	s.field = ""
	s.fields = nil

	s.CloseMenu()
	s.Selected = ""
	s.SetOptions(nil)
	s.Hide()
}

// offer adds the fields that pick chooses from each row.
func (s *fieldSelect) offer(rows []row, pick func(fieldNames) []string) {
	var fields []string
	for _, r := range rows {
		for _, field := range pick(r.fields) {
			if len(fields) < maxMenuFields && !slices.Contains(fields, field) {
				fields = append(fields, field)
			}
		}
	}
	s.add(fields)
}

func (s *fieldSelect) add(fields []string) {
	fields = slices.DeleteFunc(fields, func(field string) bool { return slices.Contains(s.fields, field) })
	if len(fields) == 0 {
		return
	}
	s.fields = append(s.fields, fields...)
	s.fields = s.fields[max(0, len(s.fields)-maxMenuFields):]

	options := []string{s.none}
	for _, field := range s.fields {
		options = append(options, s.label(field))
	}
	slices.Sort(options[1:])
	s.SetOptions(options)
	s.Show()
}
