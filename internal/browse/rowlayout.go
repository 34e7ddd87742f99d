package browse

import (
	"slices"
	"strings"
)

// deviceFields are the last names of the fields in which common devices and bridges say which device reports.
var deviceFields = []string{"room", "door", "device", "device_id", "sensor", "friendlyname", "friendly_name", "entity_id", "topic", "host", "name"}

// RowLayout names fields of a row by their whole path.
type RowLayout struct {
	First string // comes first
	Omit  string // is left out, because the window shows it elsewhere
}

// arrange applies the layout. A narrow row keeps only its first field and its match. So in a row
// with a match, the field that names the device comes first, unless the layout names a field.
func (l RowLayout) arrange(fields []rowField) []rowField {
	if i := indexOfPath(fields, l.Omit); i >= 0 && len(fields) > 1 {
		fields = slices.Delete(fields, i, i+1)
	}

	first := indexOfPath(fields, l.First)
	hasMatch := slices.ContainsFunc(fields, func(f rowField) bool { return f.passed })
	if l == (RowLayout{}) && hasMatch && !slices.Contains(headlines, fields[0].name) {
		first = slices.IndexFunc(fields, func(f rowField) bool { return NamesDevice(f.path) })
	}
	if first <= 0 {
		return fields
	}
	return slices.Concat(fields[first:first+1], fields[:first], fields[first+1:])
}

func indexOfPath(fields []rowField, path string) int {
	return slices.IndexFunc(fields, func(f rowField) bool { return path != "" && f.path == path })
}

// NamesDevice reports whether the field with a dotted path commonly says which device reports.
func NamesDevice(path string) bool {
	last := path[strings.LastIndexByte(path, '.')+1:]
	return slices.Contains(deviceFields, strings.ToLower(last))
}
