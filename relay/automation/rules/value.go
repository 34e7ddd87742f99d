package rules

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"
	"unicode/utf8"
)

// A JSON value is nil, a bool, a Number, a string, a List or an Object.
type (
	// List is a JSON array.
	List []any

	// Object is a JSON object.
	Object map[string]any
)

var (
	_ json.Marshaler   = Object{}
	_ json.Unmarshaler = (*Object)(nil)
)

const (
	// maxDepth limits the nesting of arrays and objects, to bound recursion.
	maxDepth = 64

	// maxValues limits the number of values decoded at once. Each takes about 50 bytes of
	// memory, and a 16 MiB event can hold eight million.
	maxValues = 100_000
)

var (
	errTooDeep       = errors.New("value is nested too deeply")
	errTooManyValues = fmt.Errorf("contains more than %d values", maxValues)
	errTrailingData  = errors.New("unexpected data after the value")
)

// Decode parses a JSON value. It rejects duplicate member names and values that are too
// large or too deeply nested.
func Decode(text []byte) (any, error) {
	v, _, err := decode(text)
	return v, err
}

// decode is like Decode but also returns the number of values.
func decode(text []byte) (v any, values int, err error) {
	var d decoder
	v, err = d.decode(text)
	return v, d.values, err
}

// tokenReaders pools readers, because every event needs at least one.
var tokenReaders = sync.Pool{New: func() any { return new(tokenReader) }}

// tokenReader decodes from a [bytes.Buffer], which jsontext reads without copying.
type tokenReader struct {
	jsontext.Decoder
	buf bytes.Buffer
}

func getTokenReader(text []byte) *tokenReader {
	d := tokenReaders.Get().(*tokenReader)
	d.buf = *bytes.NewBuffer(text)
	d.Reset(&d.buf)
	return d
}

func putTokenReader(d *tokenReader) {
	d.Reset(eof{}) // drop the reference to the caller's input
	d.buf = bytes.Buffer{}
	tokenReaders.Put(d)
}

// eof is an empty reader.
type eof struct{}

func (eof) Read([]byte) (int, error) { return 0, io.EOF }

// decoder builds a value from tokens and enforces the limits.
type decoder struct {
	tokens *tokenReader
	values int // number decoded so far

	keepsSpelling bool // a number becomes a [json.Number]
}

func (d *decoder) decode(text []byte) (any, error) {
	d.tokens = getTokenReader(text)
	defer putTokenReader(d.tokens)

	v, err := d.value()
	if err != nil {
		return nil, err
	}
	if _, err := d.tokens.ReadToken(); !errors.Is(err, io.EOF) {
		return nil, errTrailingData
	}
	return v, nil
}

func (d *decoder) value() (any, error) {
	if d.tokens.StackDepth() > maxDepth {
		return nil, errTooDeep
	}
	d.values++
	if d.values > maxValues {
		return nil, errTooManyValues
	}
	token, err := d.tokens.ReadToken()
	if err != nil {
		return nil, err
	}
	switch token.Kind() {
	case 'n':
		return nil, nil //nolint:nilnil // null is a value
	case 't', 'f':
		return token.Bool(), nil
	case '"':
		return token.String(), nil
	case '0':
		if d.keepsSpelling {
			return json.Number(token.String()), nil
		}
		return parseNumber(token.String()), nil
	case '[':
		return d.list()
	default:
		return d.object()
	}
}

func (d *decoder) list() (any, error) {
	list := List{}
	for d.tokens.PeekKind() != ']' {
		v, err := d.value()
		if err != nil {
			return nil, err
		}
		list = append(list, v)
	}
	_, err := d.tokens.ReadToken()
	return list, err
}

func (d *decoder) object() (any, error) {
	object := Object{}
	for d.tokens.PeekKind() != '}' {
		token, err := d.tokens.ReadToken()
		if err != nil {
			return nil, err
		}
		name := token.String()
		if object[name], err = d.value(); err != nil {
			return nil, err
		}
	}
	_, err := d.tokens.ReadToken()
	return object, err
}

// equal reports whether two values are deeply equal. 1 equals 1.0 but not true.
func equal(a, b any) bool {
	switch a := a.(type) {
	case nil:
		return b == nil
	case bool:
		b, ok := b.(bool)
		return ok && a == b
	case string:
		b, ok := b.(string)
		return ok && a == b
	case Number:
		b, ok := b.(Number)
		return ok && a.compare(b) == 0
	case List:
		b, ok := b.(List)
		return ok && slices.EqualFunc(a, b, equal)
	case Object:
		b, ok := b.(Object)
		return ok && maps.EqualFunc(a, b, equal)
	}
	return false
}

// UnmarshalJSON implements [json.Unmarshaler].
func (o *Object) UnmarshalJSON(text []byte) error {
	v, err := Decode(text)
	if err != nil {
		return err
	}
	object, ok := v.(Object)
	if !ok {
		return errNotObject
	}
	*o = object
	return nil
}

var errNotObject = errors.New("not a JSON object")

func runeCount(s string) int { return utf8.RuneCountInString(s) }
