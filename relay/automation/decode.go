package automation

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"sync"

	"hearth/internal/base/escape"
	"hearth/relay/automation/jsonscan"
)

const (
	// maxErrors limits the field errors in a rejection. A client with more has to resend
	// anyway.
	maxErrors = 100

	// maxLoc limits the length of an error's path. It reaches a too deeply nested value
	// in an event inside a command or list.
	maxLoc = jsonscan.MaxDepth + 4

	// maxQuotedName limits a field name quoted in an error, in bytes.
	maxQuotedName = 64

	// maxPooledBody is the size of the largest body whose decoder is reused. Detecting
	// duplicate names takes up to 14 times the body's size, which the decoder retains.
	maxPooledBody = 64 << 10
)

// Values of FieldError.Type. They are the codes that reflexr.v1 clients know, plus our
// own for input that most JSON parsers accept.
const (
	badJSON      = "json_invalid"
	badMember    = "duplicate_member"
	badDepth     = "too_deep"
	badValue     = "value_error"
	badString    = "string_type"
	badNumber    = "int_type"
	badRange     = "out_of_range"
	badBool      = "bool_type"
	badObject    = "model_type"
	badList      = "list_type"
	badLiteral   = "literal_error"
	missingField = "missing"
	unknownField = "extra_forbidden"
	tooShort     = "string_too_short"
	tooLong      = "string_too_long"
	tooManyItems = "too_long"
)

var tooDeepMessage = fmt.Sprintf("nesting exceeds %d levels", jsonscan.MaxDepth)

// decoder decodes a message from valid JSON and collects field errors.
type decoder struct {
	jsonscan.Scanner
	path []pathElem
	errs []FieldError

	untyped string // the path of the first list item that has neither a type nor an event
}

// pathElem is one element of the path to a value.
type pathElem struct {
	name  string // field name
	index int    // array index, if name is empty
}

// syntaxCheckers pools the decoders that check a body's syntax.
var syntaxCheckers = sync.Pool{New: func() any { return jsontext.NewDecoder(new(bytes.Buffer)) }}

// newDecoder checks that body is exactly one JSON value in UTF-8 without duplicate names,
// or returns a *Rejection. Decoding modifies body, and the results alias it.
func newDecoder(body []byte) (*decoder, error) {
	dec := syntaxCheckers.Get().(*jsontext.Decoder)
	dec.Reset(bytes.NewBuffer(body))
	defer func() {
		if len(body) <= maxPooledBody {
			dec.Reset(new(bytes.Buffer)) // do not retain body
			syntaxCheckers.Put(dec)
		}
	}()
	_, err := dec.ReadValue()
	if err == nil {
		if _, err = dec.ReadToken(); errors.Is(err, io.EOF) {
			return &decoder{Text: body}, nil
		}
		if err == nil {
			return nil, invalid("", fieldError("unexpected data after the end of the message", badJSON))
		}
	}
	return nil, syntaxRejection(err)
}

// syntaxRejection converts a JSON syntax error.
func syntaxRejection(err error) *Rejection {
	e, ok := errors.AsType[*jsontext.SyntacticError](err)
	if !ok {
		return invalid("", fieldError("the message is empty", badJSON))
	}
	loc := locOf(e.JSONPointer)
	if len(loc) == maxLoc {
		return invalid("", fieldError(tooDeepMessage, badDepth, loc...))
	}
	if errors.Is(e, jsontext.ErrDuplicateName) {
		return invalid("", fieldError("duplicate field", badMember, loc...))
	}
	return invalid("", fieldError(fmt.Sprintf("invalid JSON at byte %d: %.200v", e.ByteOffset, e.Err), badJSON, loc...))
}

// locOf converts a JSON pointer to a FieldError.Loc.
func locOf(p jsontext.Pointer) []string {
	loc := []string{}
	for token := range p.Tokens() {
		if len(loc) == maxLoc {
			break
		}
		loc = append(loc, truncateName(token))
	}
	return loc
}

// truncateName shortens a field name for use in an error.
func truncateName(name string) string { return escape.Abbreviate(name, maxQuotedName) }

// fail records an error at the current path, extended by more.
func (d *decoder) fail(kind, msg string, more ...string) {
	if len(d.errs) == maxErrors {
		return
	}
	loc := make([]string, 0, len(d.path)+len(more))
	for _, s := range d.path {
		if s.name == "" {
			s.name = strconv.Itoa(s.index)
		}
		loc = append(loc, s.name)
	}
	for _, name := range more {
		loc = append(loc, truncateName(name))
	}
	d.errs = append(d.errs, FieldError{Loc: loc, Msg: msg, Type: kind})
}

// enter descends into a field, or into an array element if name is empty.
func (d *decoder) enter(name string, index int) { d.path = append(d.path, pathElem{name, index}) }

// leave undoes the last enter.
func (d *decoder) leave() { d.path = d.path[:len(d.path)-1] }

// rejection returns the recorded errors as a *Rejection, or nil.
func (d *decoder) rejection() error {
	if len(d.errs) == 0 {
		return nil
	}
	return invalid("", d.errs...)
}

// expectObject reports whether the next value is an object. If not, it skips the value
// and records an error.
func (d *decoder) expectObject() bool {
	if d.Peek() == '{' {
		return true
	}
	d.Value()
	d.fail(badObject, "expected a JSON object")
	return false
}

// unknown records an unknown field and skips its value.
func (d *decoder) unknown(name []byte) {
	d.fail(unknownField, "unknown field", string(name))
	d.Value()
}

// missing records a missing field.
func (d *decoder) missing(name string) { d.fail(missingField, "required field is missing", name) }

// str reads a string of at most limit bytes.
func (d *decoder) str(limit int, loc ...string) (text string, ok bool) {
	value := d.Value()
	if value[0] != '"' {
		d.fail(badString, "must be a string", loc...)
		return "", false
	}
	s := jsonscan.Unquote(value)
	if len(s) > limit {
		d.fail(tooLong, fmt.Sprintf("must be at most %d bytes", limit), loc...)
		return "", false
	}
	return string(s), true
}

// id reads an optional ID.
func (d *decoder) id(name string) string { return d.optionalText(name, maxID) }

// optionalText is like optionalString, but rejects NUL.
func (d *decoder) optionalText(name string, limit int) string {
	text := d.optionalString(name, limit)
	if strings.IndexByte(text, 0) >= 0 {
		d.fail(badValue, "must not contain NUL", name)
	}
	return text
}

// literal reads a string that must equal want.
func (d *decoder) literal(name, want string) {
	if value := d.Value(); value[0] != '"' || string(jsonscan.Unquote(value)) != want {
		d.fail(badLiteral, fmt.Sprintf("must be %q", want), name)
	}
}

func (d *decoder) boolean(name string) bool {
	value := d.Value()
	if value[0] != 't' && value[0] != 'f' {
		d.fail(badBool, "must be true or false", name)
	}
	return value[0] == 't'
}

// unsigned reads a non-negative integer.
func (d *decoder) unsigned(name string) uint64 {
	n, err := strconv.ParseUint(string(d.Value()), 10, 64)
	if err != nil {
		d.fail(badNumber, "must be a non-negative integer", name)
	}
	return n
}

// checkTypeName records an error if name is not a valid event type.
func (d *decoder) checkTypeName(name string, loc ...string) {
	switch {
	case name == "":
		d.fail(tooShort, "event type must not be empty", loc...)
	case len(name) > MaxTypeName:
		d.fail(tooLong, fmt.Sprintf("event type must be at most %d bytes", MaxTypeName), loc...)
	case !validType(name):
		d.fail(badValue, "event type must not contain control characters", loc...)
	}
}

// optionalString reads a string of at most limit bytes. It returns "" for null.
func (d *decoder) optionalString(name string, limit int) string {
	if d.null() {
		return ""
	}
	text, _ := d.str(limit, name)
	return text
}
