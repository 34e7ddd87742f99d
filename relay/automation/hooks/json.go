package hooks

import (
	"bytes"
	"encoding/json/jsontext"
	"iter"
	"strconv"
	"strings"
)

// object builds a JSON object from encoded values. The zero value has no members.
type object []byte

// add appends a member unless value is nil.
func (o *object) add(name string, value []byte) {
	if value == nil {
		return
	}
	if len(*o) == 0 {
		*o = append(*o, '{')
	}
	*o = append(append(appendQuote(appendComma(*o), name), ':'), value...)
}

// addText appends a string member unless text is empty.
func (o *object) addText(name, text string) {
	if text != "" {
		o.add(name, quote(text))
	}
}

// close returns the object, or nil if it has no members.
func (o *object) close() []byte {
	if len(*o) == 0 {
		return nil
	}
	return append(*o, '}')
}

// appendComma prepares an open object or array for its next element.
func appendComma(open []byte) []byte {
	if len(open) > 1 {
		return append(open, ',')
	}
	return open
}

func quote(text string) []byte { return appendQuote(make([]byte, 0, len(text)+2), text) }

// appendQuote appends a JSON string, in which each byte that is not UTF-8 becomes U+FFFD.
func appendQuote(dst []byte, text string) []byte {
	quoted, _ := jsontext.AppendQuote(dst, text) // the error only reports a replacement
	return quoted
}

// children iterates over the members of a valid JSON object, or the elements of an array
// with their indexes as names. The values alias parent.
func children(parent jsontext.Value) iter.Seq2[string, jsontext.Value] {
	return func(yield func(string, jsontext.Value) bool) {
		d := jsontext.NewDecoder(bytes.NewBuffer(parent))
		if _, err := d.ReadToken(); err != nil {
			return
		}
		isObject := parent.Kind() == '{'
		for i := 0; ; i++ {
			name := strconv.Itoa(i)
			if isObject {
				token, err := d.ReadToken()
				if err != nil {
					return
				}
				name = token.String()
			}
			value, err := d.ReadValue() // fails after the last child
			end := int(d.InputOffset())
			if err != nil || !yield(name, parent[end-len(value):end]) {
				return
			}
		}
	}
}

// field returns the string, number or Boolean at a path such as "alerts.0.status", or "".
func field(value jsontext.Value, path string) string {
	if path == "" || value == nil {
		return ""
	}
	first, rest, _ := strings.Cut(path, ".")
	for name, child := range children(value) {
		switch name {
		case path:
			return scalar(child)
		case first:
			return field(child, rest)
		}
	}
	return ""
}

func scalar(value jsontext.Value) string {
	switch value.Kind() {
	case '"':
		text, _ := jsontext.AppendUnquote(nil, value) // already validated
		return string(text)
	case '0', 't', 'f':
		return string(value)
	default:
		return ""
	}
}
