package eventschema

import (
	"slices"
	"strings"
	"testing"
)

func TestWarnings(t *testing.T) {
	const noType = `"type" field is not allowed`
	for _, tt := range [][]string{ // a schema, then its warnings
		{`{"requird":["c"]}`, `"requird"`},
		{`{"properties":{"c":{"anyOf":[{"min":1}]}},"d":{}}`, `"d"`, `"properties.c.anyOf.0.min"`},
		{`{"properties":{"requird":{"const":{"a":1},"x-unit":"C"}},"examples":[{"b":1}]}`},
		{`{"properties":{"c":{}},"additionalProperties":false}`, noType},
		{`{"$ref":"#/$defs/a","$defs":{"a":{"additionalProperties":false}}}`, noType},
		{`{"unevaluatedProperties":false}`, noType},
		{`{"allOf":[{"properties":{"type":{}}}],"unevaluatedProperties":false}`},
		{`{"properties":{"type":{},"c":{"additionalProperties":false}},"additionalProperties":false}`},
		{`{"patternProperties":{"^t":{}},"additionalProperties":false}`},
		{`{"anyOf":[{"additionalProperties":false},{}]}`},
	} {
		if _, err := Compile([]byte(tt[0])); err != nil {
			t.Fatal(err)
		}
		if got := Warnings([]byte(tt[0])); !slices.EqualFunc(got, tt[1:], strings.Contains) {
			t.Errorf("%s: got %q, want %q", tt[0], got, tt[1:])
		}
	}
}
