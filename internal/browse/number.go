package browse

import (
	"bytes"
	"slices"
	"strconv"
	"strings"

	"hearth/internal/escape"
)

// maxPathLen is the length in bytes of the longest path that names a chart or a column.
const maxPathLen = 200

// States names the two values of a boolean field: first the value that a chart draws as 0.
type States [2]string

// booleans are the words that a chart draws as 0 and 1.
var booleans = []States{{"false", "true"}, {"off", "on"}, {"closed", "open"}}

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
		return len(names) < MaxFields
	})
	return names
}

// Number returns the finite number in a field. Text such as "21.5" counts, because forms and
// many sensors send numbers that way. False, off and closed are 0, and their opposites are 1.
func (r Record) Number(name string) (n float64, ok bool) {
	r.walkIndexed(func(f field) bool {
		if string(f.name()) == name {
			n, ok = chartValue(f.value)
		}
		return !ok
	})
	return n, ok
}

// States returns the words for 0 and 1, if the result of [Record.Number] stands for such a word.
func (r Record) States(name string) (states States, ok bool) {
	r.walkIndexed(func(f field) bool {
		if string(f.name()) != name {
			return true
		}
		_, states, ok = parseBoolean(f.value)
		_, found := chartValue(f.value)
		return !found
	})
	return states, ok
}

func chartValue(text []byte) (float64, bool) {
	if n, ok := parseNumber(text); ok {
		return n, true
	}
	n, _, ok := parseBoolean(text)
	return n, ok
}

// parseBoolean accepts any letter case.
func parseBoolean(text []byte) (n float64, states States, ok bool) {
	text = bytes.TrimSpace(text)
	if string(text) == "CLOSE" { // as Zigbee blinds spell it
		text = []byte("closed")
	}

	for _, states := range booleans {
		for i, word := range states {
			if len(text) == len(word) && strings.EqualFold(string(text), word) {
				return float64(i), states, true
			}
		}
	}
	return 0, States{}, false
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
