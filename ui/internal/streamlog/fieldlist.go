package streamlog

import (
	"cmp"
	"slices"
	"strings"

	"hearth/relay/admin/render"
	"hearth/relay/browse"
	"hearth/ui/internal/format"
	"hearth/ui/internal/widgets"
)

// maxShortLabel is in characters. A name and a value of this length fit the smallest window.
const maxShortLabel = 24

// typeField is the field that every event has.
const typeField = "type"

// fieldNames lists the fields of a record that can be a column, be charted, and be a group.
type fieldNames struct{ columns, numbers, groups []string }

// newFieldNames parses a match of q, so call it in the background.
func newFieldNames(r browse.Record, q browse.Query) fieldNames {
	if q.SkipsEvent(r) {
		return fieldNames{}
	}

	names := fieldNames{numbers: r.NumericFields()}
	for _, f := range r.Fields() {
		names.columns = append(names.columns, f.Name)
		if !f.InList {
			names.groups = append(names.groups, f.Name)
		}
	}
	return names
}

// nameLabel returns a whole field name or type that is safe to display.
func nameLabel(name string) string { return render.Line(name, format.MaxNotificationLen) }

func shortLabel(text string) string { return format.ShortenMiddle(nameLabel(text), maxShortLabel) }

// pathNote ends each menu of fields, because a menu knows only some fields of the loaded rows.
const pathNote = "If a field is not listed, type its whole path."

// typedPath returns the [widgets.Picker.Other] of a menu of fields.
func typedPath(choose func(field string)) func(string) (widgets.Choice, bool) {
	return func(path string) (widgets.Choice, bool) {
		return widgets.Choice{Label: "Use the path “" + nameLabel(path) + "”", Name: path, Choose: func() { choose(path) }}, browse.IsFieldName(path)
	}
}

// fieldList holds the fields that a menu offers, latest last. It keeps the [browse.MaxFields] fields
// that rows have shown most recently.
type fieldList []string

// offer adds the fields that pick chooses from each row, and reports whether any field is new.
func (l *fieldList) offer(rows []row, pick func(fieldNames) []string) (changed bool) {
	seen := map[string]bool{}
	for _, r := range rows {
		for _, field := range pick(r.fields) {
			if seen[field] || len(seen) == browse.MaxFields {
				continue
			}
			seen[field] = true

			i := slices.Index(*l, field)
			if i >= 0 {
				*l = slices.Delete(*l, i, i+1)
			}
			*l = append(*l, field)
			changed = changed || i < 0
		}
	}

	*l = (*l)[max(0, len(*l)-browse.MaxFields):]
	return changed
}

// sorted returns the fields and the chosen fields in the order of a menu, which starts with the type.
func (l *fieldList) sorted(chosen ...string) []string {
	key := func(field string) string {
		if field == typeField {
			return ""
		}
		return strings.ToLower(field)
	}

	fields := slices.DeleteFunc(slices.Concat(*l, chosen), func(field string) bool { return field == "" })
	slices.SortFunc(fields, func(a, b string) int { return cmp.Or(cmp.Compare(key(a), key(b)), cmp.Compare(a, b)) })
	return slices.Compact(fields)
}

// fieldTitle returns the last names of a field's path, as many as tell it from the other fields.
func fieldTitle(field string, others []string) string {
	for i := len(field) - 2; i > 0; i-- {
		if field[i] != '.' {
			continue
		}

		title := field[i+1:]
		endsAlike := func(other string) bool {
			return other == title || other != field && strings.HasSuffix(other, field[i:])
		}
		if !slices.ContainsFunc(others, endsAlike) {
			return nameLabel(title)
		}
	}
	return nameLabel(field)
}
