package eventschema

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"
)

// walker visits every subschema of a compiled schema.
type walker struct {
	limiter *stepLimiter
	seen    map[*jsonschema.Schema]bool // false while on the current path
	pending []*jsonschema.Schema        // subschemas that apply to nested values
	legacy  []*jsonschema.Schema        // subschemas under keywords of older drafts
}

// instrumentAll instruments every subschema of s. It rejects external references, and
// cycles that do not descend into the value.
func (l *stepLimiter) instrumentAll(s *jsonschema.Schema) error {
	w := &walker{limiter: l, seen: make(map[*jsonschema.Schema]bool), pending: []*jsonschema.Schema{s}}
	for len(w.pending) > 0 {
		last := len(w.pending) - 1
		next := w.pending[last]
		w.pending = w.pending[:last]
		if err := w.walk(next); err != nil {
			return err
		}
	}
	w.instrumentLegacy()
	return nil
}

// instrumentLegacy instruments the subschemas that only keywords of older drafts reach. It
// rejects nothing, because stored schemas may have cycles or metaschema references there.
func (w *walker) instrumentLegacy() {
	for i := 0; i < len(w.legacy); i++ {
		// Metaschemas are shared by all compilers and must not be changed.
		if s := w.legacy[i]; s != nil && !w.seen[s] && strings.HasPrefix(s.Location, BaseURL) {
			w.seen[s] = true
			w.limiter.instrument(s)
			w.legacy = append(w.legacy, slices.Concat(inPlaceSchemas(s), childSchemas(s), legacySchemas(s))...)
		}
	}
}

// walk visits the subschemas that apply to one value.
func (w *walker) walk(s *jsonschema.Schema) error {
	if s == nil {
		return nil
	}
	if done, ok := w.seen[s]; ok {
		if !done {
			return fmt.Errorf("%s refers to itself in a cycle", strings.TrimPrefix(s.Location, BaseURL))
		}
		return nil
	}
	if !strings.HasPrefix(s.Location, BaseURL) {
		return errRemote
	}
	w.seen[s] = false
	for _, part := range inPlaceSchemas(s) {
		if err := w.walk(part); err != nil {
			return err
		}
	}
	w.seen[s] = true
	w.limiter.instrument(s)
	w.pending = append(w.pending, childSchemas(s)...)
	w.legacy = append(w.legacy, legacySchemas(s)...)
	return nil
}

// inPlaceSchemas returns the subschemas that apply to the same value as s.
func inPlaceSchemas(s *jsonschema.Schema) []*jsonschema.Schema {
	parts := slices.Concat(s.AllOf, s.AnyOf, s.OneOf, slices.Collect(maps.Values(s.DependentSchemas)))
	parts = append(parts, s.Ref, s.RecursiveRef, s.Not, s.If, s.Then, s.Else)
	if s.DynamicRef != nil {
		parts = append(parts, s.DynamicRef.Ref)
	}
	return parts
}

// legacySchemas returns the subschemas under keywords of older drafts.
func legacySchemas(s *jsonschema.Schema) []*jsonschema.Schema {
	return appendSchemas(nil, append(slices.Collect(maps.Values(s.Dependencies)), s.Items, s.AdditionalItems)...)
}

// childSchemas returns the subschemas that apply to a value's contents.
func childSchemas(s *jsonschema.Schema) []*jsonschema.Schema {
	parts := slices.Concat(
		s.PrefixItems, slices.Collect(maps.Values(s.Properties)), slices.Collect(maps.Values(s.PatternProperties)))
	parts = appendSchemas(parts, s.AdditionalProperties)
	return append(parts, s.PropertyNames, s.UnevaluatedProperties, s.Contains, s.Items2020, s.UnevaluatedItems, s.ContentSchema)
}

// appendSchemas appends the subschemas of keywords that may also hold other values.
func appendSchemas(parts []*jsonschema.Schema, values ...any) []*jsonschema.Schema {
	for _, value := range values {
		switch value := value.(type) {
		case *jsonschema.Schema:
			parts = append(parts, value)
		case []*jsonschema.Schema:
			parts = append(parts, value...)
		}
	}
	return parts
}
