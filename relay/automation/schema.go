package automation

import (
	"bytes"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/santhosh-tekuri/jsonschema/v6/kind"
	"golang.org/x/text/language"
	"golang.org/x/text/message"

	"hearth/internal/base/escape"
	"hearth/relay/automation/eventschema"
)

// MaxSchema is the maximum size of an event type's schema in bytes, a few thousand
// lines.
const MaxSchema = 64 << 10

// english formats the validator's messages.
var english = message.NewPrinter(language.English)

// compileSchema checks a schema's syntax as strictly as an event's, then compiles it.
// The error is a *Rejection.
func compileSchema(text []byte) (*eventschema.Schema, error) {
	if len(text) > MaxSchema {
		return nil, &Rejection{
			Type: TooLarge, Limit: MaxSchema,
			Message: fmt.Sprintf("schema of %d bytes exceeds the limit of %d", len(text), MaxSchema),
		}
	}
	text = bytes.Clone(text)
	if _, err := newDecoder(text); err != nil {
		return nil, err
	}
	s, err := eventschema.Compile(text)
	if err != nil {
		return nil, schemaRejection(err)
	}
	return s, nil
}

// schemaRejection converts a schema compilation error.
func schemaRejection(err error) *Rejection {
	if e, ok := errors.AsType[*jsonschema.SchemaValidationError](err); ok {
		if v, ok := errors.AsType[*jsonschema.ValidationError](e.Err); ok {
			errs := fieldErrors(nil, v)
			return invalid("invalid JSON Schema: "+errs[0].Error(), errs...)
		}
	}
	text := err.Error()
	if e, ok := errors.AsType[*jsonschema.InvalidRegexError](err); ok {
		text = fmt.Sprintf("pattern %q: %v", truncateName(e.Regex), e.Err)
	}
	text = strings.ReplaceAll(text, eventschema.BaseURL, "")
	return invalid("invalid JSON Schema: "+text, fieldError(text, badValue))
}

// validateEvent returns an event's schema violations, with paths prefixed by loc, and
// the number of steps used.
func validateEvent(s *eventschema.Schema, event []byte, loc []string) (errs []FieldError, steps int) {
	steps, err := s.Validate(event)
	if err == nil {
		return nil, steps
	}
	if v, ok := errors.AsType[*jsonschema.ValidationError](err); ok {
		return fieldErrors(loc, v), steps
	}
	code := badValue
	if errors.Is(err, eventschema.ErrNumberLimit) {
		code = badNumber
	}
	return []FieldError{fieldError(err.Error(), code, loc...)}, steps
}

// fieldErrors converts a validation error, prefixing each path with loc.
func fieldErrors(loc []string, found *jsonschema.ValidationError) (errs []FieldError) {
	for e := range leaves(found) {
		at := slices.Clone(loc)
		for _, step := range e.InstanceLocation {
			at = append(at, truncateName(step))
		}
		add := func(keyword, msg string, more ...string) {
			errs = append(errs, fieldError(escape.Abbreviate(msg, maxMessage), keyword, append(slices.Clip(at), more...)...))
		}
		switch k := e.ErrorKind.(type) {
		case *kind.Required:
			for _, name := range k.Missing {
				add("required", "required field is missing", truncateName(name))
			}
		case *kind.AdditionalProperties:
			for _, name := range k.Properties {
				add("additionalProperties", "unknown field", truncateName(name))
			}
		case *kind.Format:
			add("format", k.Err.Error()) // omits the value, which may be long
		default:
			keyword := badValue
			if path := k.KeywordPath(); len(path) > 0 {
				keyword = path[len(path)-1]
			}
			add(keyword, strings.ReplaceAll(k.LocalizedString(english), eventschema.BaseURL, ""))
		}
		if len(errs) >= maxErrors {
			errs = errs[:maxErrors]
			break
		}
	}
	slices.SortStableFunc(errs, func(a, b FieldError) int { return slices.Compare(a.Loc, b.Loc) }) // the validator's order is random
	return errs
}

// maxMessage limits a validator message, which may quote a whole value, in bytes.
const maxMessage = 300

// leaves iterates over the root causes of e.
func leaves(e *jsonschema.ValidationError) iter.Seq[*jsonschema.ValidationError] {
	return func(yield func(*jsonschema.ValidationError) bool) {
		if len(e.Causes) == 0 {
			yield(e)
			return
		}
		for _, cause := range e.Causes {
			for leaf := range leaves(cause) {
				if !yield(leaf) {
					return
				}
			}
		}
	}
}
