package browse

import (
	"bytes"
	"slices"
	"strconv"
	"strings"

	"hearth/internal/escape"
)

const (
	// maxNumericFields limits the fields that a record offers for a chart.
	maxNumericFields = 64

	// maxPathLen is the length in bytes of the longest path that names a chart or a column.
	maxPathLen = 200
)

// bareName names the value of an entry that has no fields.
var bareName = []byte("value")

func (f field) name() []byte {
	if len(f.path) == 0 {
		return bareName
	}
	return f.path
}

// NumericFields lists the first fields for which [Record.Number] succeeds. The names are safe
// to display.
func (r Record) NumericFields() []string {
	var names []string
	r.preview().walkIndexed(func(f field) bool {
		if _, ok := chartValue(f.value); !ok || len(f.path) > maxPathLen {
			return true
		}

		name := string(f.name())
		if name == escape.TerminalLine(name) && !slices.Contains(names, name) {
			names = append(names, name)
		}
		return len(names) < maxNumericFields
	})
	return names
}

// Number returns the finite number in a field. Text such as "21.5" counts, because forms and
// many sensors send numbers that way. False and true are 0 and 1.
func (r Record) Number(name string) (n float64, ok bool) {
	r.walkIndexed(func(f field) bool {
		if string(f.name()) == name {
			n, ok = chartValue(f.value)
		}
		return !ok
	})
	return n, ok
}

// IsBoolean reports whether the result of [Record.Number] stands for false or true.
func (r Record) IsBoolean(name string) (boolean bool) {
	r.walkIndexed(func(f field) bool {
		if string(f.name()) != name {
			return true
		}
		_, boolean = parseBoolean(f.value)
		_, found := chartValue(f.value)
		return !found
	})
	return boolean
}

func chartValue(text []byte) (float64, bool) {
	if n, ok := parseBoolean(text); ok {
		return n, true
	}
	return parseNumber(text)
}

func parseBoolean(text []byte) (float64, bool) {
	switch string(bytes.TrimSpace(text)) {
	case "false":
		return 0, true
	case "true":
		return 1, true
	default:
		return 0, false
	}
}

func (r Record) walkIndexed(visit func(field) bool) {
	if r.State.readable() {
		w := walker{indexes: true, path: make([]byte, 0, 32), levels: make([]level, 0, 4)} // enough for most records
		w.walk(r.document(), visit)
	}
}

// parseNumber parses a decimal number. A leading plus sign marks a phone number instead.
func parseNumber(text []byte) (float64, bool) {
	text = bytes.TrimSpace(text)
	if len(text) == 0 || text[0] == '+' {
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
