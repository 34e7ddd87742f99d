package browse

import (
	"bytes"
	"strings"
)

// nameBytes are the characters of a folded name that the number filter searches for.
const nameBytes = "abcdefghijklmnopqrstuvwxyz0123456789_"

// numberFilter rules out events whose numbers fail a condition, without parsing them. The prefilter
// cannot, because every reading of a sensor has the name.
type numberFilter struct {
	anchor    []byte // the end of the name
	condition *condition
}

// newNumberFilter returns a filter if the condition suits one.
func newNumberFilter(c *condition) (f numberFilter, ok bool) {
	if !c.numeric || c.operator == "!=" {
		return f, false
	}
	if c.anyDepth || len(c.names) > 1 {
		return f, false
	}

	name := c.names[0]
	anchor := name[len(bytes.TrimRight(name, nameBytes)):]
	return numberFilter{anchor, c}, len(anchor) > 0
}

// mayContain tests bytes that hold any number of envelopes.
func (f numberFilter) mayContain(data []byte) bool {
	for rest := data; ; {
		i := indexASCII(rest, f.anchor)
		if i < 0 {
			break
		}
		if f.mayPass(rest[i+len(f.anchor):]) {
			return true
		}
		rest = rest[i+1:]
	}

	// These can spell the name in other bytes.
	return bytes.Contains(data, []byte(`\u0`)) || bytes.Contains(data, []byte("İ")) || bytes.Contains(data, []byte("ı"))
}

// mayPass tests the JSON that follows an occurrence of the anchor.
func (f numberFilter) mayPass(rest []byte) bool {
	value, isName := bytes.CutPrefix(rest, []byte(`":`))
	if !isName || len(value) == 0 {
		withinWord := len(rest) > 0 && strings.IndexByte(nameBytes, rest[0]) >= 0
		endsValue := bytes.HasPrefix(rest, []byte(`",`))
		return !withinWord && !endsValue
	}

	accepted, isNumber := f.condition.accepts(field{value: value[:tokenLen(value)]})
	return accepted || !isNumber
}
