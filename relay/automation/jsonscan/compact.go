package jsonscan

import (
	"bytes"
	"encoding/json/jsontext"
	"slices"
)

// MaxDepth limits the nesting of an event, which bounds the stack that its readers need.
// Real events stay far below it.
const MaxDepth = 64

// CompactEvent rewrites the next object in place into an event's stored form: no white
// space, and "type" first. Other strings and all numbers are preserved byte for byte.
//
// It returns the object and the raw value of "type", or nil if there is none. deep
// locates the first value nested deeper than MaxDepth, if any.
func (s *Scanner) CompactEvent() (object, kind []byte, deep jsontext.Pointer) {
	s.Open()
	start := s.Offset - 1
	end := start + 1 // end of the output so far
	moved := false   // whether "type" must move to the front
	for s.More() {
		name := s.Value()
		s.Peek()
		s.Offset++
		isType := string(Unquote(name)) == "type"
		if isType && (end > start+1 || s.Peek() != '"' || hasEscape(name) || hasEscape(s.Text[s.Offset:StringEnd(s.Text, s.Offset)])) {
			kind, moved = slices.Clone(s.Value()), true
			continue
		}
		if end > start+1 {
			s.Text[end] = ','
			end++
		}
		end += copy(s.Text[end:], name)
		s.Text[end] = ':'
		from := end + 1
		var at int
		if end, at = s.Pack(from); at > 0 && deep == "" {
			deep = PointerAtEnd(s.Text[start:at])
		}
		if isType {
			kind = s.Text[from:end]
		}
	}
	s.Text[end] = '}'
	object = s.Text[start : end+1 : s.Offset]
	if moved && kind[0] == '"' {
		object = withType(object, string(Unquote(kind)))
	}
	return object, kind, deep
}

// hasEscape reports whether a raw JSON string contains an escape sequence.
func hasEscape(value []byte) bool { return bytes.IndexByte(value, '\\') >= 0 }

// withType prepends "type" in the canonical spelling that filters match. It needs no new
// memory, because the member was removed from the same buffer.
func withType(object []byte, kind string) []byte {
	head, _ := jsontext.AppendQuote([]byte(`{"type":`), kind) // kind is valid UTF-8
	if len(object) > len(`{}`) {
		head = append(head, ',')
	}
	return slices.Replace(object, 0, 1, head...)
}

// PointerAtEnd returns the location at the end of text, a prefix of valid JSON.
func PointerAtEnd(text []byte) jsontext.Pointer {
	d := jsontext.NewDecoder(bytes.NewReader(text))
	for {
		if _, err := d.ReadToken(); err != nil {
			return d.StackPointer()
		}
	}
}

// Pack moves the next value back to offset to, removing white space. It returns the
// value's new end, and the offset where it first exceeds MaxDepth, or 0.
func (s *Scanner) Pack(to int) (end, deep int) {
	s.Peek()
	from := s.Offset // start of the input not yet moved
	for depth := 1; ; {
		switch c := s.Text[s.Offset]; {
		case c == '"':
			s.Offset = StringEnd(s.Text, s.Offset)
		case c == '{' || c == '[':
			depth++
			s.Offset++
			if depth > MaxDepth && deep == 0 {
				to += copy(s.Text[to:], s.Text[from:s.Offset])
				from, deep = s.Offset, to
			}
		case c == '}' || c == ']':
			depth--
			s.Offset++
		case c <= ' ':
			to += copy(s.Text[to:], s.Text[from:s.Offset])
			s.Peek()
			from = s.Offset
			continue
		case c == ',' || c == ':':
			s.Offset++
			continue
		default:
			s.Offset = scalarEnd(s.Text, s.Offset)
		}
		if depth == 1 {
			return to + copy(s.Text[to:], s.Text[from:s.Offset]), deep
		}
	}
}
