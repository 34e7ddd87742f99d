package reflex

import (
	"bytes"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"
	"sync"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/santhosh-tekuri/jsonschema/v6/kind"
	"golang.org/x/text/language"
	"golang.org/x/text/message"
)

const (
	// MaxSchema is the maximum size of an event type's schema in bytes, a few thousand
	// lines.
	MaxSchema = 64 << 10

	// dialect is the only kind of schemas that are taken.
	dialect = "https://json-schema.org/draft/2020-12/schema"

	// schemaURL is what a schema is called while it is compiled. Nobody sees it.
	schemaURL = "urn:hearth:type"
)

// english words what validation says.
var english = message.NewPrinter(language.English)

// schema is what events of a type have to be like. Its methods may be called from
// any goroutine; one event is checked at a time.
type schema struct {
	mu       sync.Mutex
	compiled *jsonschema.Schema
	limiter  *stepLimiter
}

// newSchema compiles a schema. The error is a *Rejection.
func newSchema(text []byte) (*schema, error) {
	doc, err := schemaDocument(text)
	if err != nil {
		return nil, err
	}
	m := newStepLimiter()
	c := jsonschema.NewCompiler()
	c.DefaultDraft(jsonschema.Draft2020)
	c.UseLoader(noLoader{})
	c.UseRegexpEngine(m.compile)
	if err := c.AddResource(schemaURL, doc); err != nil {
		return nil, schemaRejection(err)
	}
	compiled, err := c.Compile(schemaURL)
	if err != nil {
		return nil, schemaRejection(err)
	}
	if err := m.instrumentAll(compiled); err != nil {
		return nil, schemaRejection(err)
	}
	return &schema{compiled: compiled, limiter: m}, nil
}

// schemaDocument reads a schema's text as strictly as events are.
func schemaDocument(text []byte) (any, error) {
	if len(text) > MaxSchema {
		return nil, &Rejection{
			Type: TooLarge, Limit: MaxSchema,
			Message: fmt.Sprintf("schema of %d bytes exceeds the limit of %d", len(text), MaxSchema),
		}
	}
	text = bytes.Clone(text)
	r, err := newDecoder(text)
	if err != nil {
		return nil, err
	}
	if r.Peek() != '{' {
		return nil, schemaRejection(errors.New("a schema is an object"))
	}
	if nestsDeeper(text, maxDepth) {
		return nil, schemaRejection(fmt.Errorf("a schema nests at most %d levels deep", maxDepth))
	}
	doc, err := parse(text)
	if err != nil {
		return nil, schemaRejection(err)
	}
	if named, ok := doc.(map[string]any)["$schema"]; ok && named != dialect && named != dialect+"#" {
		return nil, schemaRejection(fmt.Errorf("only schemas of the draft 2020-12 are taken: %s", dialect))
	}
	for _, part := range doc.(map[string]any) {
		if hasID(part) {
			return nil, schemaRejection(errors.New("only a schema as a whole has an $id: what is in it cannot be another one"))
		}
	}
	return doc, nil
}

// hasID reports whether v embeds a schema resource. With several resources, the target of
// a $dynamicRef would not be known at compile time.
func hasID(v any) bool {
	switch v := v.(type) {
	case []any:
		return slices.ContainsFunc(v, hasID)
	case map[string]any:
		if _, ok := v["$id"].(string); ok {
			return true
		}
		for _, part := range v {
			if hasID(part) {
				return true
			}
		}
	}
	return false
}

// NestsDeeper reports whether valid JSON is nested more than levels deep.
func nestsDeeper(text []byte, levels int) bool {
	depth := 0
	for at := 0; at < len(text); {
		switch text[at] {
		case '"':
			at = stringEnd(text, at)
			continue
		case '{', '[':
			if depth++; depth > levels {
				return true
			}
		case '}', ']':
			depth--
		}
		at++
	}
	return false
}

// noLoader refuses to load external schemas.
type noLoader struct{}

var errRemote = errors.New("external references are not supported; put the definitions in $defs")

func (noLoader) Load(string) (any, error) { return nil, errRemote }

// schemaRejection converts a schema compilation error.
func schemaRejection(err error) *Rejection {
	if e, ok := errors.AsType[*jsonschema.SchemaValidationError](err); ok {
		if v, ok := errors.AsType[*jsonschema.ValidationError](e.Err); ok {
			errs := fieldErrors(nil, v)
			return invalid("invalid JSON Schema: "+errs[0].Error(), errs...)
		}
	}
	text := err.Error()
	switch e := err.(type) { //nolint:errorlint // The compiler does not wrap its errors.
	case *jsonschema.LoadURLError:
		text = errRemote.Error()
	case *jsonschema.InvalidRegexError:
		text = fmt.Sprintf("pattern %q: %v", truncateName(e.Regex), e.Err)
	}
	text = strings.ReplaceAll(text, schemaURL, "")
	return invalid("invalid JSON Schema: "+text, fieldError(text, badValue))
}

// check checks an event and returns what is wrong with it; nothing if it is as
// the schema has it. What leads to the event is put before what leads on from there.
// It also says how many steps it took.
func (s *schema) check(event []byte, loc []string) (errs []FieldError, steps int) {
	doc, err := parse(event)
	if err != nil {
		return []FieldError{fieldError(err.Error(), badNumber, loc...)}, 0
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.limiter.start(len(event))
	err = s.compiled.Validate(doc)
	steps = s.limiter.used(len(event))
	if s.limiter.exhausted() {
		return []FieldError{fieldError(errTooMuch.Error(), badValue, loc...)}, steps
	}
	if v, ok := errors.AsType[*jsonschema.ValidationError](err); ok {
		return fieldErrors(loc, v), steps
	}
	return nil, steps
}

// fieldErrors converts a validation error, prefixing each path with loc.
func fieldErrors(loc []string, found *jsonschema.ValidationError) (errs []FieldError) {
	for e := range leaves(found) {
		at := slices.Clone(loc)
		for _, step := range e.InstanceLocation {
			at = append(at, truncateName(step))
		}
		add := func(keyword, msg string, more ...string) {
			errs = append(errs, fieldError(truncate(msg, maxMessage), keyword, append(slices.Clip(at), more...)...))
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
			add(keyword, strings.ReplaceAll(k.LocalizedString(english), schemaURL, ""))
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
