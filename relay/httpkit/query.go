package httpkit

import (
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"hearth/relay/protocol"
)

// ParamError describes an invalid query parameter.
type ParamError struct {
	Name    string // at most 80 characters; empty if the query does not parse
	Kind    string // the error type in reflexr.v1
	Message string
}

func (e *ParamError) Error() string {
	if e.Name == "" {
		return "invalid query: " + e.Message
	}
	return fmt.Sprintf("query parameter %q: %s", e.Name, e.Message)
}

// Query is a parsed query string. Its getters collect errors; check Err before using
// their results.
type Query struct {
	Values    url.Values
	Errors    []ParamError
	AllowPlus bool // numbers may start with a plus sign
}

// ParseQuery parses raw. Unlike [url.URL.Query], it reports malformed pairs and
// parameters that are not in known.
func ParseQuery(raw string, known ...string) Query {
	values, err := url.ParseQuery(raw)
	q := Query{Values: values}
	if err != nil {
		q.Fail("", "query_parsing", "%.200s", err.Error())
	}
	for name := range values {
		if !slices.Contains(known, name) {
			q.Fail(name, "extra_forbidden", "unknown parameter")
		}
	}
	slices.SortFunc(q.Errors, func(a, b ParamError) int { return strings.Compare(a.Name, b.Name) })
	return q
}

// Fail records an error for a parameter.
func (q *Query) Fail(name, kind, format string, args ...any) {
	q.Errors = append(q.Errors, ParamError{fmt.Sprintf("%.80s", name), kind, fmt.Sprintf(format, args...)})
}

// Err returns the first error as a *ParamError, or nil.
func (q *Query) Err() error {
	if len(q.Errors) == 0 {
		return nil
	}
	return &q.Errors[0]
}

// One returns a parameter that must not repeat.
func (q *Query) One(name string) (value string, ok bool) {
	values := q.Values[name]
	if len(values) == 1 {
		return values[0], true
	}
	if len(values) > 1 {
		q.Fail(name, "repeated", "must not be repeated")
	}
	return "", false
}

// Uint returns a decimal parameter in [low, high], or fallback if it is absent.
func (q *Query) Uint(name string, fallback, low, high uint64) uint64 {
	text, ok := q.One(name)
	if !ok {
		return fallback
	}
	digits := text
	if q.AllowPlus {
		digits = strings.TrimPrefix(text, "+")
	}
	n, err := strconv.ParseUint(digits, 10, 64)
	if err != nil || n < low || n > high {
		q.Fail(name, "int_parsing", "must be an integer from %d to %d, got %.40q", low, high, text)
		return fallback
	}
	return n
}

// Cursor returns a cursor parameter, or nil if it is absent.
func (q *Query) Cursor(name string) *protocol.Cursor {
	text, ok := q.One(name)
	if !ok {
		return nil
	}
	c, err := protocol.ParseCursor(text)
	if err != nil {
		q.Fail(name, "cursor_parsing", "%v", err)
		return nil
	}
	return &c
}
