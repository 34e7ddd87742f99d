package reflex

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"sync"

	"github.com/go-json-experiment/json/jsontext"
)

const (
	// maxErrors limits the field errors in a rejection. A client with more has to resend
	// anyway.
	maxErrors = 100

	// maxLoc limits the length of an error's path. It reaches a too deeply nested value
	// in an event inside a command or list.
	maxLoc = maxDepth + 4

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

var tooDeepMessage = fmt.Sprintf("nesting exceeds %d levels", maxDepth)

// decoder decodes a message from valid JSON and collects field errors.
type decoder struct {
	scanner
	path []pathElem
	errs []FieldError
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
	d := syntaxCheckers.Get().(*jsontext.Decoder)
	d.Reset(bytes.NewBuffer(body))
	defer func() {
		if len(body) <= maxPooledBody {
			d.Reset(new(bytes.Buffer)) // do not retain body
			syntaxCheckers.Put(d)
		}
	}()
	_, err := d.ReadValue()
	if err == nil {
		if _, err = d.ReadToken(); errors.Is(err, io.EOF) {
			return &decoder{scanner: scanner{Text: body}}, nil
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
func truncateName(name string) string { return truncate(name, maxQuotedName) }

// fail records an error at the current path, extended by more.
func (r *decoder) fail(kind, msg string, more ...string) {
	if len(r.errs) == maxErrors {
		return
	}
	loc := make([]string, 0, len(r.path)+len(more))
	for _, s := range r.path {
		if s.name == "" {
			s.name = strconv.Itoa(s.index)
		}
		loc = append(loc, s.name)
	}
	for _, name := range more {
		loc = append(loc, truncateName(name))
	}
	r.errs = append(r.errs, FieldError{Loc: loc, Msg: msg, Type: kind})
}

// enter descends into a field, or into an array element if name is empty.
func (r *decoder) enter(name string, index int) { r.path = append(r.path, pathElem{name, index}) }

// leave undoes the last enter.
func (r *decoder) leave() { r.path = r.path[:len(r.path)-1] }

// rejection returns the recorded errors as a *Rejection, or nil.
func (r *decoder) rejection() error {
	if len(r.errs) == 0 {
		return nil
	}
	return invalid("", r.errs...)
}

// expectObject reports whether the next value is an object. If not, it skips the value
// and records an error.
func (r *decoder) expectObject() bool {
	if r.Peek() == '{' {
		return true
	}
	r.Value()
	r.fail(badObject, "must be an object")
	return false
}

// unknown records an unknown field and skips its value.
func (r *decoder) unknown(name []byte) {
	r.fail(unknownField, "unknown field", string(name))
	r.Value()
}

// missing records a missing field.
func (r *decoder) missing(name string) { r.fail(missingField, "required field is missing", name) }

// str reads a string of at most limit bytes.
func (r *decoder) str(limit int, loc ...string) (text string, ok bool) {
	value := r.Value()
	if value[0] != '"' {
		r.fail(badString, "must be a string", loc...)
		return "", false
	}
	s := unquoted(value)
	if len(s) > limit {
		r.fail(tooLong, fmt.Sprintf("must be at most %d bytes", limit), loc...)
		return "", false
	}
	return string(s), true
}

// id reads an optional ID.
func (r *decoder) id(name string) string { return r.optionalText(name, maxID) }

// optionalText is like optionalString, but rejects NUL.
func (r *decoder) optionalText(name string, limit int) string {
	text := r.optionalString(name, limit)
	if strings.IndexByte(text, 0) >= 0 {
		r.fail(badValue, "must not contain NUL", name)
	}
	return text
}

// literal reads a string that must equal want.
func (r *decoder) literal(name, want string) {
	if value := r.Value(); value[0] != '"' || string(unquoted(value)) != want {
		r.fail(badLiteral, fmt.Sprintf("must be %q", want), name)
	}
}

func (r *decoder) boolean(name string) bool {
	value := r.Value()
	if value[0] != 't' && value[0] != 'f' {
		r.fail(badBool, "must be true or false", name)
	}
	return value[0] == 't'
}

// unsigned reads a non-negative integer.
func (r *decoder) unsigned(name string) uint64 {
	n, err := strconv.ParseUint(string(r.Value()), 10, 64)
	if err != nil {
		r.fail(badNumber, "must be a non-negative integer", name)
	}
	return n
}

// checkTypeName records an error if name is not a valid event type.
func (r *decoder) checkTypeName(name string, loc ...string) {
	switch {
	case name == "":
		r.fail(tooShort, "event type must not be empty", loc...)
	case len(name) > MaxTypeName:
		r.fail(tooLong, fmt.Sprintf("event type must be at most %d bytes", MaxTypeName), loc...)
	case !validType(name):
		r.fail(badValue, "event type must not contain control characters", loc...)
	}
}
