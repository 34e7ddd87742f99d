package rules

import (
	"bytes"
	"encoding/json/jsontext"
	"fmt"
	"strings"
)

// Event is a published JSON object. Members are decoded on first use, because events can
// be large and rules read few fields. It is not safe for concurrent use.
type Event struct {
	members []eventMember
	err     error          // set if there are too many members
	native  map[string]any // cached by makeNative
}

// eventMember is a lazily decoded top-level member.
type eventMember struct {
	name    []byte
	text    []byte
	decoded bool
	value   any
	values  int   // number of JSON values in it
	err     error // set if it exceeds a limit
}

// typicalMembers is enough capacity for most events.
const typicalMembers = 8

// ReadEvent indexes the members of an event. It retains text and fails if text is not a
// JSON object.
func ReadEvent(text []byte) (*Event, error) {
	e := &Event{members: make([]eventMember, 0, typicalMembers)}
	d := getTokenReader(text)
	defer putTokenReader(d)
	switch token, err := d.ReadToken(); {
	case err != nil:
		return nil, err
	case token.Kind() != '{':
		return nil, errNotObject
	}
	for d.PeekKind() != '}' {
		name, err := nextRaw(d, text)
		if err != nil {
			return nil, err
		}
		value, err := nextRaw(d, text)
		if err != nil {
			return nil, err
		}
		if len(e.members) == maxValues {
			e.err = fmt.Errorf("event: %w", errTooManyValues)
			return e, nil
		}
		e.members = append(e.members, eventMember{name: unquote(name), text: value})
	}
	if _, err := d.ReadToken(); err != nil {
		return nil, err
	}
	if len(bytes.TrimRight(text[d.InputOffset():], " \t\r\n")) > 0 {
		return nil, errTrailingData
	}
	return e, nil
}

// nextRaw returns the next name or value as a slice of text. The slice that the decoder
// returns must not be retained.
func nextRaw(d *tokenReader, text []byte) ([]byte, error) {
	value, err := d.ReadValue()
	end := int(d.InputOffset())
	return text[end-len(value) : end], err
}

// field returns the value at a dotted path. Paths do not index lists.
func (e *Event) field(path string) (v any, found bool, err error) {
	name, rest, deeper := strings.Cut(path, ".")
	m := e.member(name)
	if m == nil {
		return nil, false, e.err
	}
	m.decode()
	if m.err != nil || !deeper {
		return m.value, m.err == nil, m.err
	}
	o, _ := m.value.(Object)
	v, found = o.field(rest)
	return v, found, nil
}

// member returns the named member, or nil.
func (e *Event) member(name string) *eventMember {
	for i := range e.members {
		if string(e.members[i].name) == name {
			return &e.members[i]
		}
	}
	return nil
}

// decode decodes the member once.
func (m *eventMember) decode() {
	if m.decoded {
		return
	}
	m.decoded, m.values = true, 1
	switch first := m.text[0]; {
	case first == 'n':
	case first == 't', first == 'f':
		m.value = first == 't'
	case first == '"':
		m.value = string(unquote(m.text))
	case first != '{' && first != '[':
		m.value = parseNumber(string(m.text))
	default:
		if m.value, m.values, m.err = decode(m.text); m.err != nil {
			m.err = fmt.Errorf("event field %.100q: %w", m.name, m.err)
		}
	}
}

// unquote decodes a JSON string. It copies only if there are escapes.
func unquote(text []byte) []byte {
	if bytes.IndexByte(text, '\\') < 0 {
		return text[1 : len(text)-1]
	}
	plain, _ := jsontext.AppendUnquote(nil, text) // already validated
	return plain
}

func (o Object) field(path string) (v any, found bool) {
	for {
		name, rest, deeper := strings.Cut(path, ".")
		v, found = o[name]
		if !found || !deeper {
			return v, found
		}
		if o, found = v.(Object); !found {
			return nil, false
		}
		path = rest
	}
}

// fieldEquals reports whether the named field is the given string.
func (e *Event) fieldEquals(name, text string) bool {
	v, _, _ := e.field(name)
	return v == text
}
