package eventschema

import (
	"errors"
	"fmt"
	"strings"
	"testing"
)

// The validator also applies keywords of older drafts, so they must count their steps.
func TestLegacyKeywordsCountSteps(t *testing.T) {
	const levels = 17 // each doubles the work
	var defs strings.Builder
	for i := range levels {
		fmt.Fprintf(&defs, `"%d":{"allOf":[{"$ref":"#/$defs/%[2]d"},{"$ref":"#/$defs/%[2]d"}]},`, i, i+1)
	}
	const (
		costly = `{"$ref":"` + BaseURL + `#/$defs/0"}`
		draft4 = `"properties":{"a":{"$schema":"http://json-schema.org/draft-04/schema#","id":"urn:example:a",`
	)
	for _, keyword := range []string{
		`"dependencies":{"a":` + costly + `}`,
		draft4 + `"items":` + costly + `}}`,
		draft4 + `"items":[` + costly + `]}}`,
		draft4 + `"items":[{}],"additionalItems":` + costly + `}}`,
	} {
		s, err := Compile(fmt.Appendf(nil, `{%s,"$defs":{%s"%d":{}}}`, keyword, &defs, levels))
		if err == nil {
			_, err = s.Validate([]byte(`{"a":[1,2]}`))
		}
		if !errors.Is(err, ErrStepLimit) {
			t.Errorf("%s: got %v, want the step limit", keyword, err)
		}
	}
}

// The release stored these schemas, so they must still compile and validate.
func TestLegacyKeywordsAllowAnyReference(t *testing.T) {
	for _, ref := range []string{"#", "https://json-schema.org/draft/2020-12/schema"} {
		s, err := Compile(fmt.Appendf(nil, `{"dependencies":{"a":{"$ref":%q}}}`, ref))
		if err != nil {
			t.Fatalf("%s: %v", ref, err)
		}
		for event, valid := range map[string]bool{`{"b":1}`: true, `{"a":1,"type":7}`: false} {
			if _, err := s.Validate([]byte(event)); (err == nil) != valid {
				t.Errorf("%s: Validate(%s) = %v, want valid = %t", ref, event, err, valid)
			}
		}
	}
}
