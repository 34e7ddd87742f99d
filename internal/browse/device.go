package browse

// NamesDevice reports whether the field with a dotted path commonly says which device reports.
func NamesDevice(path string) bool { return rowField{path: path}.namesDevice() }
