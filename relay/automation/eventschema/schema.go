// Package eventschema validates events against JSON Schemas in bounded time.
package eventschema

import (
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"hearth/relay/automation/jsonscan"
)

const (
	// BaseURL is the internal name of every schema. It appears in the validator's
	// errors and should be removed before they are shown.
	BaseURL = "urn:hearth:type"

	// dialect is the only supported JSON Schema draft.
	dialect = "https://json-schema.org/draft/2020-12/schema"
)

// Schema is a compiled schema. It is safe for concurrent use, but validates one
// event at a time.
type Schema struct {
	mu       sync.Mutex
	compiled *jsonschema.Schema
	limiter  *stepLimiter
}

// Compile compiles a self-contained schema. text must be valid JSON. Errors of
// package jsonschema are returned unwrapped.
func Compile(text []byte) (*Schema, error) {
	doc, err := parseSchema(text)
	if err != nil {
		return nil, err
	}
	limiter := newStepLimiter()
	c := jsonschema.NewCompiler()
	c.DefaultDraft(jsonschema.Draft2020)
	c.UseLoader(noLoader{})
	c.UseRegexpEngine(limiter.compile)
	if err := c.AddResource(BaseURL, doc); err != nil {
		return nil, err
	}
	compiled, err := c.Compile(BaseURL)
	if _, ok := errors.AsType[*jsonschema.LoadURLError](err); ok {
		return nil, errRemote
	}
	if err != nil {
		return nil, err
	}
	if err := limiter.instrumentAll(compiled); err != nil {
		return nil, err
	}
	return &Schema{compiled: compiled, limiter: limiter}, nil
}

// Validate validates an event, which must be valid JSON, and returns the number of
// steps used. The error is a *jsonschema.ValidationError or matches ErrStepLimit or
// ErrNumberLimit.
func (s *Schema) Validate(event []byte) (steps int, err error) {
	doc, err := parse(event)
	if err != nil {
		return 0, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.limiter.start(len(event))
	err = s.compiled.Validate(doc)
	if s.limiter.exhausted() {
		err = ErrStepLimit
	}
	return s.limiter.used(len(event)), err
}

// parseSchema decodes a schema and rejects unsupported features.
func parseSchema(text []byte) (map[string]any, error) {
	if jsonscan.NestsDeeper(text, jsonscan.MaxDepth) {
		return nil, fmt.Errorf("nesting exceeds %d levels", jsonscan.MaxDepth)
	}
	value, err := parse(text)
	if err != nil {
		return nil, err
	}
	doc, ok := value.(map[string]any)
	if !ok {
		return nil, errors.New("must be an object")
	}
	if draft, ok := doc["$schema"]; ok && draft != dialect && draft != dialect+"#" {
		return nil, fmt.Errorf("only draft 2020-12 is supported: %s", dialect)
	}
	for _, part := range doc {
		if hasID(part) {
			return nil, errors.New(`$id is supported only at the top level: remove it and refer to "#/$defs/NAME" or an $anchor`)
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

// noLoader refuses to load external schemas.
type noLoader struct{}

var errRemote = errors.New("external references are not supported; put the definitions in $defs")

func (noLoader) Load(string) (any, error) { return nil, errRemote }
