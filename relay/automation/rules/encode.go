package rules

import (
	"cmp"
	"encoding/json/jsontext"
	"maps"
	"slices"
	"strconv"

	"hearth/internal/base/escape"
)

// record is a JSON object with ordered members.
type record []member

type member struct {
	name  string
	value any
}

// encoder writes values as JSON.
type encoder struct {
	sorted bool // sort record members by name
	quote  func(dst []byte, s string) []byte
}

var (
	// canonical sorts members and escapes non-ASCII characters.
	canonical = encoder{sorted: true, quote: quoteASCII}

	// readable keeps record order and non-ASCII characters.
	readable = encoder{quote: quote}
)

// Text returns the canonical JSON of v, as used in scope keys: no whitespace, sorted
// members, non-ASCII characters escaped, and integers distinct from floats.
func Text(v any) string { return string(canonical.append(nil, v)) }

// MarshalJSON implements [json.Marshaler].
func (o Object) MarshalJSON() ([]byte, error) { return readable.append(nil, o), nil }

// MarshalJSON implements [json.Marshaler].
func (l List) MarshalJSON() ([]byte, error) { return readable.append(nil, l), nil }

// MarshalJSON implements [json.Marshaler].
func (n Number) MarshalJSON() ([]byte, error) { return n.appendText(nil), nil }

func (f encoder) append(dst []byte, v any) []byte {
	switch v := v.(type) {
	case bool:
		return strconv.AppendBool(dst, v)
	case string:
		return f.quote(dst, v)
	case Number:
		return v.appendText(dst)
	case List:
		dst = append(dst, '[')
		for i, element := range v {
			if i > 0 {
				dst = append(dst, ',')
			}
			dst = f.append(dst, element)
		}
		return append(dst, ']')
	case Object:
		dst = append(dst, '{')
		for i, name := range slices.Sorted(maps.Keys(v)) {
			dst = f.appendMember(dst, i, member{name, v[name]})
		}
		return append(dst, '}')
	case record:
		if f.sorted {
			v = slices.SortedFunc(slices.Values(v), func(a, b member) int { return cmp.Compare(a.name, b.name) })
		}
		dst = append(dst, '{')
		for i, m := range v {
			dst = f.appendMember(dst, i, m)
		}
		return append(dst, '}')
	}
	return append(dst, "null"...)
}

func (f encoder) appendMember(dst []byte, i int, m member) []byte {
	if i > 0 {
		dst = append(dst, ',')
	}
	dst = append(f.quote(dst, m.name), ':')
	return f.append(dst, m.value)
}

// quote appends s as a JSON string with minimal escaping.
func quote(dst []byte, s string) []byte {
	dst, _ = jsontext.AppendQuote(dst, s) // invalid UTF-8 is replaced
	return dst
}

func quoteASCII(dst []byte, s string) []byte {
	dst = append(dst, '"')
	for _, r := range s {
		switch {
		case r == '"' || r == '\\':
			dst = append(dst, '\\', byte(r))
		case r == '\n':
			dst = append(dst, `\n`...)
		case r == '\r':
			dst = append(dst, `\r`...)
		case r == '\t':
			dst = append(dst, `\t`...)
		case r == '\f':
			dst = append(dst, `\f`...)
		case r == '\b':
			dst = append(dst, `\b`...)
		case r >= ' ' && r <= '~':
			dst = append(dst, byte(r))
		default:
			dst = escape.AppendUnicode(dst, r)
		}
	}
	return append(dst, '"')
}
