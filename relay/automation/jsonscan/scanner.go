// Package jsonscan walks and compacts JSON in place. It may panic on JSON that jsontext has not checked.
//
// A jsontext.Decoder cannot go back, but a message's "type" can come last and decides how to read
// the rest. Even without going back, jsontext takes 1.6 times as long in BenchmarkCompact.
package jsonscan

import (
	"bytes"
	"encoding/json/jsontext"
)

// Scanner is a forward cursor over valid JSON. It does not recurse, and allocates only to
// unescape names.
type Scanner struct {
	Text   []byte
	Offset int // next byte to read
}

// Peek skips white space and returns the next byte.
func (s *Scanner) Peek() byte {
	for s.Text[s.Offset] <= ' ' {
		s.Offset++
	}
	return s.Text[s.Offset]
}

// Open enters the next object or array.
func (s *Scanner) Open() {
	s.Peek()
	s.Offset++
}

// More reports whether the current object or array has another element, and leaves it if
// not.
func (s *Scanner) More() bool {
	switch s.Peek() {
	case ',':
		s.Offset++
		return true
	case '}', ']':
		s.Offset++
		return false
	}
	return true
}

// SkipRest skips the remaining elements of the current array. There must be at least one.
func (s *Scanner) SkipRest() {
	for more := true; more; more = s.More() {
		s.Value()
	}
}

// Name consumes a member's name and colon, and returns the unquoted name.
func (s *Scanner) Name() []byte {
	name := Unquote(s.Value())
	s.Peek()
	s.Offset++
	return name
}

// Value consumes the next value and returns its raw text.
func (s *Scanner) Value() []byte {
	first := s.Peek()
	start := s.Offset
	switch first {
	case '"':
		s.Offset = StringEnd(s.Text, s.Offset)
	case '{', '[':
		s.skipContainer()
	default:
		s.Offset = scalarEnd(s.Text, s.Offset)
	}
	return s.Text[start:s.Offset:s.Offset]
}

// skipContainer skips the next object or array.
func (s *Scanner) skipContainer() {
	for depth := 0; ; {
		switch s.Text[s.Offset] {
		case '"':
			s.Offset = StringEnd(s.Text, s.Offset)
			continue
		case '{', '[':
			depth++
		case '}', ']':
			depth--
		}
		s.Offset++
		if depth == 0 {
			return
		}
	}
}

// StringEnd returns the end offset of the JSON string at start.
func StringEnd(text []byte, start int) int {
	for at := start + 1; ; {
		end := at + bytes.IndexByte(text[at:], '"')
		escapes := 0
		for text[end-1-escapes] == '\\' {
			escapes++
		}
		if at = end + 1; escapes%2 == 0 {
			return at
		}
	}
}

// scalarEnd returns the end offset of the number or literal at start.
func scalarEnd(text []byte, start int) int {
	at := start
	for at < len(text) {
		switch c := text[at]; {
		case c <= ' ', c == ',', c == '}', c == ']':
			return at
		}
		at++
	}
	return at
}

// Unquote decodes a valid JSON string. The result aliases value if it has no escapes.
func Unquote(value []byte) []byte {
	if bytes.IndexByte(value, '\\') < 0 {
		return value[1 : len(value)-1]
	}
	text, _ := jsontext.AppendUnquote(nil, value) // the string is valid
	return text
}

// NestsDeeper reports whether valid JSON is nested more than levels deep.
func NestsDeeper(text []byte, levels int) bool {
	d := jsontext.NewDecoder(bytes.NewReader(text), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	for d.StackDepth() <= levels {
		if _, err := d.ReadToken(); err != nil {
			return false
		}
	}
	return true
}
