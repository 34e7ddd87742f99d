package automation_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/automation"
)

// readingSchema is a typical schema for a sensor reading.
const readingSchema = `{
	"$schema": "https://json-schema.org/draft/2020-12/schema",
	"type": "object",
	"properties": {
		"type": {"const": "reading"},
		"room": {"type": "string", "pattern": "^[a-z]+$", "maxLength": 20},
		"degrees": {"type": "number", "minimum": -90, "maximum": 60},
		"tags": {"type": "array", "items": {"$ref": "#/$defs/tag"}, "uniqueItems": true}
	},
	"required": ["room", "degrees"],
	"additionalProperties": false,
	"$defs": {"tag": {"type": "string", "minLength": 1}}
}`

func (p *testService) putType(t testing.TB, name, schema string) {
	t.Helper()
	if err := p.PutType(t.Context(), owner, name, []byte(schema)); err != nil {
		t.Fatalf("%s: %v", schema, err)
	}
}

// Events are validated against their type's schema in every request form.
func TestSchemaValidation(t *testing.T) {
	p := newService(t)
	p.putType(t, "reading", readingSchema)
	for _, c := range []struct {
		name string
		body string
		want []string
	}{
		{"valid", `{"type":"reading","room":"attic","degrees":21.50,"tags":["a","b"]}`, nil},
		{"type without a schema", `{"type":"other","room":7}`, nil},
		{"missing fields", `{"type":"reading"}`, []string{"required degrees", "required room"}},
		{"two errors", `{"type":"reading","room":"Attic","degrees":"warm"}`, []string{"type degrees", "pattern room"}},
		{"unknown field", `{"type":"reading","room":"attic","degrees":1,"x":1}`, []string{"additionalProperties x"}},
		{"nested value", `{"event":{"type":"reading","room":"attic","degrees":1,"tags":["a",""]}}`, []string{"minLength event/tags/1"}},
		{"duplicate items", `{"event":{"type":"reading","room":"attic","degrees":1,"tags":["a","a"]}}`, []string{"uniqueItems event/tags"}},
		{"a large number", `{"event":{"type":"reading","room":"attic","degrees":1e399}}`, []string{"maximum event/degrees"}},
		{"a number too large to check", `{"event":{"type":"reading","room":"attic","degrees":1e401}}`, []string{"int_type event"}},
		{"a number too precise to check", `{"event":{"type":"reading","room":"attic","degrees":0.` + strings.Repeat("1", 400) + `}}`, []string{"int_type event"}},
		{
			"in a list", `{"events":[{"event":{"type":"x"}},{"event":{"type":"reading","room":"","degrees":1}}]}`,
			[]string{"pattern events/1/event/room"},
		},
		{
			"bare in a list", `{"events":[{"type":"reading","room":"","degrees":1},{"event":{"type":"reading","room":"","degrees":1}}]}`,
			[]string{"pattern events/0/room", "pattern events/1/event/room"},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			before, _ := p.read(t, "notes", automation.Query{})
			_, err := p.Publish(t.Context(), user, "notes", mustDecode(t, c.body))
			after, _ := p.read(t, "notes", automation.Query{})
			if c.want == nil {
				if err != nil || len(after) != len(before)+1 {
					t.Errorf("event was not published: %v", err)
				}
				return
			}
			if diff := cmp.Diff(c.want, errorCodes(t, err)); diff != "" {
				t.Errorf("field errors (-want +got):\n%s\n%v", diff, err)
			}
			if len(after) != len(before) {
				t.Error("part of a rejected request was published")
			}
		})
	}
	if got := p.do(t, user, "notes", publishFrame("1", `{"type":"reading","room":7,"degrees":1}`)); !strings.Contains(got, `"errors":[{"loc":["command","event","room"]`) {
		t.Errorf("got %s, want an error at command.event.room", got)
	}
}

// Validation precedes deduplication, so an invalid duplicate is rejected.
func TestDuplicatesAreChecked(t *testing.T) {
	p := newService(t)
	p.publish(t, "notes", `{"event":{"type":"reading"},"id":"a"}`)
	p.putType(t, "reading", readingSchema)
	_, err := p.Publish(t.Context(), user, "notes", mustDecode(t, `{"event":{"type":"reading"},"id":"a"}`))
	if diff := cmp.Diff([]string{"required event/degrees", "required event/room"}, errorCodes(t, err)); diff != "" {
		t.Errorf("field errors (-want +got):\n%s", diff)
	}
}

// A schema applies only in its space, survives a restart, and can be replaced or deleted.
func TestTypesChange(t *testing.T) {
	p := newService(t)
	works := func(want bool, body string) {
		t.Helper()
		if _, err := p.Publish(t.Context(), user, "notes", mustDecode(t, body)); (err == nil) != want {
			t.Errorf("%s: %v", body, err)
		}
	}
	works(true, `{"type":"x","n":"a"}`)
	p.putType(t, "x", `{"properties":{"n":{"type":"number"}}}`)
	works(false, `{"type":"x","n":"a"}`)
	works(true, `{"type":"x","n":1}`)
	p.putType(t, "x", `{"properties":{"n":{"type":"string"}}}`)
	works(true, `{"type":"x","n":"a"}`)
	works(false, `{"type":"x","n":1}`)

	otherSpace := user
	otherSpace.Space = "work"
	if _, err := p.Publish(t.Context(), otherSpace, "notes", mustDecode(t, `{"type":"x","n":1}`)); err != nil {
		t.Errorf("in another space: %v", err)
	}
	list, err := p.Types(t.Context(), user)
	if err != nil || len(list) != 1 || list[0].Name != "x" || list[0].ChangedAt.IsZero() || string(list[0].Schema) != `{"properties":{"n":{"type":"string"}}}` {
		t.Errorf("Types = %+v, %v; want the latest schema of x", list, err)
	}
	if _, err := p.Type(t.Context(), user, "y"); automation.Reject(err).Type != automation.NotFound {
		t.Errorf("unknown type: got %v, want not_found", err)
	}

	if err := p.store.Close(); err != nil {
		t.Fatal(err)
	}
	p = openService(t, p.path)
	works(false, `{"type":"x","n":1}`)
	if err := p.DropType(t.Context(), owner, "x"); err != nil {
		t.Fatal(err)
	}
	works(true, `{"type":"x","n":1}`)
	if err := p.DropType(t.Context(), owner, "x"); automation.Reject(err).Type != automation.NotFound {
		t.Errorf("second DropType: got %v, want not_found", err)
	}
}

// Publishing during schema changes must not leave a stale schema in the cache.
func TestConcurrentSchemaChanges(t *testing.T) {
	p := newService(t)
	var wg sync.WaitGroup
	for range 4 {
		wg.Go(func() {
			for range 50 {
				_, _ = p.Publish(t.Context(), user, "notes", mustDecode(t, `{"type":"x","n":1}`))
			}
		})
	}
	for i := range 20 {
		p.putType(t, "x", fmt.Sprintf(`{"properties":{"n":{"minimum":%d}}}`, i))
	}
	wg.Wait()
	if _, err := p.Publish(t.Context(), user, "notes", mustDecode(t, `{"type":"x","n":18}`)); err == nil {
		t.Error("an event that violates the latest schema was published")
	}
}

func TestPutTypeRestrictions(t *testing.T) {
	p := newService(t)
	for _, c := range []struct {
		name   string
		caller automation.Caller
		typ    string
		want   []string
	}{
		{"not the owner", user, "x", []string{"forbidden"}},
		{"reserved type", owner, "tick", []string{"forbidden"}},
		{"empty type", owner, "", []string{"value_error name"}},
		{"too long", owner, strings.Repeat("x", 129), []string{"value_error name"}},
		{"a control character", owner, "a\n", []string{"value_error name"}},
	} {
		if diff := cmp.Diff(c.want, errorCodes(t, p.PutType(t.Context(), c.caller, c.typ, []byte(`{}`)))); diff != "" {
			t.Errorf("%s (-want +got):\n%s", c.name, diff)
		}
	}
	if diff := cmp.Diff([]string{"forbidden"}, errorCodes(t, p.DropType(t.Context(), user, "x"))); diff != "" {
		t.Errorf("dropping (-want +got):\n%s", diff)
	}
}

func TestBadSchemas(t *testing.T) {
	p := newService(t)
	for _, c := range []struct {
		name    string
		schema  string
		want    []string
		message string
	}{
		{"nothing", ``, []string{"json_invalid"}, "empty"},
		{"not JSON", `type: object`, []string{"json_invalid"}, "invalid JSON"},
		{"duplicate field", `{"type":"object","type":"object"}`, []string{"duplicate_member type"}, "duplicate"},
		{"not an object", `true`, []string{"value_error"}, "an object"},
		{"an unknown type", `{"properties":{"n":{"type":"float"}}}`, []string{"enum properties/n/type", "type properties/n/type"}, "invalid JSON Schema"},
		{"a negative length", `{"maxLength":-1}`, []string{"minimum maxLength"}, "invalid JSON Schema"},
		{"an older draft", `{"$schema":"http://json-schema.org/draft-07/schema#"}`, []string{"value_error"}, "2020-12"},
		{"an unknown draft", `{"$schema":"https://example.com/schema"}`, []string{"value_error"}, "2020-12"},
		{"a remote reference", `{"$ref":"https://example.com/schema"}`, []string{"value_error"}, "$defs"},
		{"a reference to a file", `{"$ref":"file:///etc/passwd"}`, []string{"value_error"}, "$defs"},
		{"a reference to the draft", `{"$ref":"https://json-schema.org/draft/2020-12/schema"}`, []string{"value_error"}, "$defs"},
		{"a dangling reference", `{"$ref":"#/$defs/none"}`, []string{"value_error"}, "none"},
		{"a reference to itself", `{"$ref":"#"}`, []string{"value_error"}, "itself"},
		{"a cycle", `{"allOf":[{"$ref":"#/$defs/a"}],"$defs":{"a":{"not":{"$ref":"#/$defs/b"}},"b":{"anyOf":[{"$ref":"#/$defs/a"}]}}}`, []string{"value_error"}, "itself"},
		{"an invalid pattern", `{"pattern":"("}`, []string{"format pattern"}, "RE2"},
		{"a lookahead", `{"pattern":"(?=a)"}`, []string{"format pattern"}, "RE2"},
		{"a pattern that is too long", `{"pattern":"` + strings.Repeat("a", 1025) + `"}`, []string{"format pattern"}, "1024"},
		{"a pattern that is too large", `{"pattern":"((a{100}){10}b){100}"}`, []string{"format pattern"}, ""},
		{"patterns that are too large together", `{"patternProperties":{` + patterns(52) + `}}`, []string{"format", "format", "format"}, "too large"},
		{"an embedded resource", `{"$defs":{"a":{"$id":"urn:other"}}}`, []string{"value_error"}, "$id"},
		{"too deep", strings.Repeat(`{"not":`, 64) + `{}` + strings.Repeat(`}`, 64), []string{"value_error"}, "64"},
		{"a number that is too large", `{"minimum":1e1000000}`, []string{"value_error"}, "too large"},
		{"too long", `{"title":"` + strings.Repeat("a", 64<<10) + `"}`, []string{"too_large"}, "65536"},
	} {
		t.Run(c.name, func(t *testing.T) {
			err := p.PutType(t.Context(), owner, "x", []byte(c.schema))
			if diff := cmp.Diff(c.want, errorCodes(t, err)); diff != "" {
				t.Errorf("field errors (-want +got):\n%s", diff)
			}
			if !strings.Contains(err.Error(), c.message) || strings.Contains(err.Error(), "urn:") {
				t.Errorf("unexpected message %q", err)
			}
		})
	}
}

// Every keyword that applies a subschema works with the step limiter.
func TestKeywords(t *testing.T) {
	p := newService(t)
	for i, c := range []struct {
		schema    string
		good, bad string // members
	}{
		{`{"properties":{"a":{"type":"string"}}}`, `"a":"x"`, `"a":1`},
		{`{"patternProperties":{"^a":{"type":"string"}}}`, `"ab":"x","b":1`, `"ab":1`},
		{`{"properties":{"type":true},"additionalProperties":{"type":"string"}}`, `"a":"x"`, `"a":1`},
		{`{"properties":{"type":true},"unevaluatedProperties":{"type":"string"}}`, `"a":"x"`, `"a":1`},
		{`{"propertyNames":{"maxLength":4}}`, `"four":1`, `"three":1`},
		{`{"properties":{"a":{"items":{"type":"string"}}}}`, `"a":["x"]`, `"a":[1]`},
		{`{"properties":{"a":{"prefixItems":[{"type":"string"}]}}}`, `"a":["x",1]`, `"a":[1]`},
		{`{"properties":{"a":{"prefixItems":[true],"unevaluatedItems":{"type":"string"}}}}`, `"a":[1,"x"]`, `"a":[1,1]`},
		{`{"properties":{"a":{"contains":{"type":"string"}}}}`, `"a":[1,"x"]`, `"a":[1]`},
		{`{"allOf":[{"required":["a"]},{"required":["b"]}]}`, `"a":1,"b":1`, `"a":1`},
		{`{"anyOf":[{"required":["a"]},{"required":["b"]}]}`, `"b":1`, `"c":1`},
		{`{"oneOf":[{"required":["a"]},{"required":["b"]}]}`, `"b":1`, `"a":1,"b":1`},
		{`{"not":{"required":["a"]}}`, `"b":1`, `"a":1`},
		{`{"if":{"required":["a"]},"then":{"required":["b"]},"else":{"required":["c"]}}`, `"a":1,"b":1`, `"a":1`},
		{`{"dependentSchemas":{"a":{"required":["b"]}}}`, `"a":1,"b":1`, `"a":1`},
		{`{"dependentRequired":{"a":["b"]}}`, `"a":1,"b":1`, `"a":1`},
		{`{"$ref":"#/$defs/a","$defs":{"a":{"required":["a"]}}}`, `"a":1`, `"b":1`},
		{`{"$id":"https://example.com/x","$ref":"#b","$defs":{"a":{"$anchor":"b","required":["a"]}}}`, `"a":1`, `"b":1`},
		{`{"properties":{"in":{"$dynamicRef":"#n"}},"$dynamicAnchor":"n","required":["n"]}`, `"n":1,"in":{"n":2}`, `"n":1,"in":{}`},
		{`{"properties":{"in":{"$ref":"#"},"a":{"enum":["x",1.0]}}}`, `"in":{"in":{"a":1}}`, `"in":{"in":{"a":2}}`},
		{`{"properties":{"a":{"multipleOf":0.01}}}`, `"a":19.99`, `"a":19.999`},
		{`{"properties":{"a":{"minimum":12345678901234567890}}}`, `"a":12345678901234567890`, `"a":12345678901234567889`},
	} {
		name := fmt.Sprint("t", i)
		p.putType(t, name, c.schema)
		for _, members := range []string{c.good, c.bad} {
			_, err := p.Publish(t.Context(), user, "notes", mustDecode(t, fmt.Sprintf(`{"type":%q,%s}`, name, members)))
			if (err == nil) != (members == c.good) {
				t.Errorf("schema %s, event %s: unexpected result %v", c.schema, members, err)
			}
		}
	}
}
