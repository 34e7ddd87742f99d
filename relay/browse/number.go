package browse

import (
	"bytes"
	"strconv"
	"strings"

	"hearth/internal/base/escape"
	"hearth/internal/base/input"
	"hearth/internal/series"
)

// maxPathLen is the length in bytes of the longest path that names a chart or a column.
const maxPathLen = 200

// bareName names the value of an entry that has no fields.
var bareName = []byte("value")

func (f field) name() []byte {
	if len(f.path) == 0 {
		return bareName
	}
	return f.path
}

// NumericFields lists the first fields that a chart can draw. The names are safe to display.
func (r Record) NumericFields() []string {
	var names []string
	seen := make(map[string]bool)
	r.preview().walkIndexed(func(f field) bool {
		if len(f.path) > maxPathLen {
			return true
		}

		name := string(f.name())
		if _, _, ok := chartValue(f.value); ok && IsFieldName(name) && !seen[name] {
			names = append(names, name)
		}
		seen[name] = true // a chart draws the first field of a repeated name
		return len(names) < MaxFields
	})
	return names
}

func chartValue(text []byte) (n float64, states series.StateSet, ok bool) {
	text = escape.StripColors(text)
	if n, ok := parseNumber(text); ok {
		return n, 0, true
	}
	return series.ParseBoolean(text)
}

func (r Record) walkIndexed(visit func(field) bool) {
	if d := r.document(); d.syntax != syntaxBinary {
		w := walker{indexes: true, path: make([]byte, 0, 32), levels: make([]level, 0, 4)} // enough for most records
		w.walk(d, visit)
	}
}

// parseNumber parses a decimal number. It may have a sign, unless that makes it a phone number.
func parseNumber(text []byte) (float64, bool) {
	text = bytes.TrimSpace(text)
	if len(text) == 0 || text[0] == '+' && input.IsPhoneNumber(string(text)) {
		return 0, false
	}
	for _, c := range text {
		if !isDigit(c) && strings.IndexByte("+-.eE", c) < 0 {
			return 0, false
		}
	}

	n, err := strconv.ParseFloat(string(text), 64)
	return n, err == nil
}

// spelling returns a value without color codes, and a whole number such as "21.0" in its shortest form.
func spelling(value []byte) string {
	text := string(escape.StripColors(value))
	if number, ok := input.PlainNumber(text); ok {
		return number
	}
	return text
}
