package browse

import (
	"slices"
	"strings"
)

// deviceFields are the last names of the fields in which common devices and bridges say which device reports.
var deviceFields = []string{"room", "door", "device", "device_id", "sensor", "friendlyname", "friendly_name", "entity_id", "topic", "host", "name"}

// NamesDevice reports whether the field with a dotted path commonly says which device reports.
func NamesDevice(path string) bool {
	last := path[strings.LastIndexByte(path, '.')+1:]
	return slices.Contains(deviceFields, strings.ToLower(last))
}
