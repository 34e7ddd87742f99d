package eventschema

import (
	"fmt"
	"slices"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"
)

// maxWarnings limits the warnings to what a user can fix in one pass.
const maxWarnings = 20

// The keywords of draft 2020-12 and the older ones that still work, by the type of their
// value: a schema or list of schemas, an object of schemas, or anything else.
var (
	schemaKeywords = strings.Fields(`additionalProperties allOf anyOf contains contentSchema else if items not oneOf
		prefixItems propertyNames then unevaluatedItems unevaluatedProperties`)
	schemaMapKeywords = strings.Fields(`$defs definitions dependencies dependentSchemas patternProperties properties`)
	valueKeywords     = strings.Fields(`$anchor $comment $dynamicAnchor $dynamicRef $id $ref $schema $vocabulary const
		contentEncoding contentMediaType default dependentRequired deprecated description enum examples exclusiveMaximum
		exclusiveMinimum format maxContains maximum maxItems maxLength maxProperties minContains minimum minItems minLength
		minProperties multipleOf pattern readOnly required title type uniqueItems writeOnly`)
)

// Warnings returns the probable mistakes in a schema, or nil if it is invalid.
func Warnings(text []byte) []string {
	s, err := Compile(text)
	if err != nil {
		return nil
	}
	doc, _ := parseSchema(text) // it compiled
	warnings := unknownKeywords(nil, doc, "")
	slices.Sort(warnings)
	if slices.ContainsFunc(reachable(s.compiled, unconditionalSchemas), forbidsType) {
		warnings = slices.Insert(warnings, 0, `every event will be rejected, because its "type" field is not allowed: add "type": {} to "properties"`)
	}
	return warnings[:min(len(warnings), maxWarnings)]
}

// unknownKeywords appends a warning for each keyword in v that validation ignores, except
// for extensions that start with "x-".
func unknownKeywords(warnings []string, v any, path string) []string {
	list, _ := v.([]any)
	for i, item := range list {
		warnings = unknownKeywords(warnings, item, fmt.Sprintf("%s%d.", path, i))
	}
	object, _ := v.(map[string]any)
	for keyword, value := range object {
		switch {
		case slices.Contains(schemaKeywords, keyword):
			warnings = unknownKeywords(warnings, value, path+keyword+".")
		case slices.Contains(schemaMapKeywords, keyword):
			named, _ := value.(map[string]any)
			for name, schema := range named {
				warnings = unknownKeywords(warnings, schema, fmt.Sprintf("%s%s.%.64s.", path, keyword, name))
			}
		case !slices.Contains(valueKeywords, keyword) && !strings.HasPrefix(keyword, "x-"):
			warnings = append(warnings, fmt.Sprintf(`unknown keyword %.200q is ignored: check its spelling; fields belong in "properties"`, path+keyword))
		}
	}
	return warnings
}

// forbidsType reports whether s is a closed object without the field "type".
func forbidsType(s *jsonschema.Schema) bool {
	if allowed, ok := s.AdditionalProperties.(bool); ok && !allowed {
		return !declaresType(s)
	}
	if rest := s.UnevaluatedProperties; rest == nil || rest.Bool == nil || *rest.Bool {
		return false
	}
	return !slices.ContainsFunc(reachable(s, inPlaceSchemas), func(part *jsonschema.Schema) bool {
		return declaresType(part) || part.AdditionalProperties != nil
	})
}

func declaresType(s *jsonschema.Schema) bool {
	for p := range s.PatternProperties {
		if p.(*pattern).Regexp.MatchString("type") { // without a step budget
			return true
		}
	}
	return s.Properties["type"] != nil
}

// unconditionalSchemas returns the subschemas that every value of s must match.
func unconditionalSchemas(s *jsonschema.Schema) []*jsonschema.Schema {
	return append(slices.Clip(s.AllOf), s.Ref)
}

// reachable returns s and all schemas that next leads to, each once.
func reachable(s *jsonschema.Schema, next func(*jsonschema.Schema) []*jsonschema.Schema) []*jsonschema.Schema {
	all := []*jsonschema.Schema{s}
	seen := map[*jsonschema.Schema]bool{s: true, nil: true}
	for i := 0; i < len(all); i++ {
		for _, part := range next(all[i]) {
			if !seen[part] {
				seen[part], all = true, append(all, part)
			}
		}
	}
	return all
}
