package automation_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/automation"
)

// patterns returns n patternProperties entries of about 1,000 instructions each.
func patterns(n int) string {
	list := make([]string, n)
	for i := range list {
		list[i] = fmt.Sprintf(`"%d{1000}":{}`, i)
	}
	return strings.Join(list, ",")
}

// The events of a publication share a step budget, and validation stops on cancellation.
func TestManyCostlyEvents(t *testing.T) {
	p := newService(t)
	var costly strings.Builder
	costly.WriteString(`{"$ref":"#/$defs/s0","$defs":{`)
	for i := range 12 {
		fmt.Fprintf(&costly, `"s%d":{"allOf":[{"$ref":"#/$defs/s%d"},{"$ref":"#/$defs/s%d"}]},`, i, i+1, i+1)
	}
	p.putType(t, "x", costly.String()+`"s12":{"type":"object"}}}`)
	list := func(n int) automation.Publication {
		return mustDecode(t, `{"events":[`+strings.TrimSuffix(strings.Repeat(`{"event":{"type":"x"}},`, n), ",")+`]}`)
	}
	if _, err := p.Publish(t.Context(), user, "notes", list(3)); err != nil {
		t.Fatal(err)
	}
	_, err := p.Publish(t.Context(), user, "notes", list(500))
	if r := automation.Reject(err); err == nil || r.Type != automation.ValidationFailed || !strings.Contains(r.Message, "publish fewer") {
		t.Errorf("got %.300v, want the shared step limit", err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := p.Publish(ctx, user, "notes", list(1)); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want context.Canceled", err)
	}
	if list, _ := p.read(t, "notes", automation.Query{}); len(list) != 3 {
		t.Errorf("got %d events, want 3", len(list))
	}
}

// The step limit stops schemas that would take too long.
func TestHostileSchemas(t *testing.T) {
	deep := nestedEvent(60)
	doubling := func(ends string) string {
		var b strings.Builder
		b.WriteString(`{"$ref":"#/$defs/s0","$defs":{`)
		for i := range 40 {
			fmt.Fprintf(&b, `"s%d":{"KEY":[{"$ref":"#/$defs/s%d"},{"$ref":"#/$defs/s%d"}]},`, i, i+1, i+1)
		}
		return b.String() + `"s40":` + ends + `}}`
	}
	for _, c := range []struct {
		name   string
		schema string
		event  string
	}{
		{"exponential allOf", strings.ReplaceAll(doubling(`{"minProperties":1}`), "KEY", "allOf"), `{"type":"x"}`},
		{"exponential anyOf", strings.ReplaceAll(doubling(`{"minProperties":9}`), "KEY", "anyOf"), `{"type":"x"}`},
		{"exponential oneOf", strings.ReplaceAll(doubling(`{"minProperties":9}`), "KEY", "oneOf"), `{"type":"x"}`},
		{
			"recursive items", `{"properties":{"in":{"$ref":"#/$defs/a"}},"$defs":{"a":{"allOf":[{"items":{"$ref":"#/$defs/a"}},{"items":{"$ref":"#/$defs/a"}}]}}}`,
			deep,
		},
		{
			"recursive items under not", `{"not":{"properties":{"in":{"$ref":"#/$defs/a"}}},"$defs":{"a":{"items":{"$ref":"#/$defs/a"},"contains":{"$ref":"#/$defs/a"},"maxItems":1}}}`,
			deep,
		},
		{
			"overlapping patternProperties", `{"$ref":"#/$defs/a","$defs":{"a":{"patternProperties":{"^.":{"$ref":"#/$defs/a"},".$":{"$ref":"#/$defs/a"}}}}}`,
			strings.Repeat(`{"type":"x","a":`, 50) + `1` + strings.Repeat(`}`, 50),
		},
		{
			"recursive dynamic references", `{"$id":"urn:x","$dynamicAnchor":"n","properties":{"in":{"$ref":"#/$defs/a"}},"$defs":{"a":{"$dynamicAnchor":"a","items":{"$dynamicRef":"#a"},"contains":{"allOf":[{"$dynamicRef":"#a"},{"$dynamicRef":"#a"}]}}}}`,
			`{"type":"x","in":` + strings.Repeat(`[`, 60) + strings.Repeat(`]`, 60) + `}`,
		},
		{"a costly pattern", `{"properties":{"s":{"pattern":"^((a|b)*c?){200}$"}}}`, `{"type":"x","s":"` + strings.Repeat("ab", 1<<19) + `"}`},
		{"many required fields", `{"properties":{"l":{"items":{"required":[` + names(5000) + `]}}}}`, `{"type":"x","l":[` + strings.Repeat(`{},`, 20_000) + `{}]}`},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := newService(t)
			p.putType(t, "x", c.schema)
			_, err := p.Publish(t.Context(), user, "notes", mustDecode(t, c.event))
			if r := automation.Reject(err); err == nil || !strings.Contains(r.Message, "too long to check") {
				t.Errorf("got %.300v, want the step limit", err)
			}
		})
	}
}

// names returns n comma-separated JSON strings.
func names(n int) string {
	list := make([]string, n)
	for i := range list {
		list[i] = fmt.Sprintf(`"n%d"`, i)
	}
	return strings.Join(list, ",")
}

// A large event with a simple schema stays within the step budget.
func TestLargeEventsAreChecked(t *testing.T) {
	p := newService(t)
	p.putType(t, "x", `{"properties":{"l":{"items":{"type":"object","properties":{"n":{"type":"integer","minimum":0}},"required":["n"]}}}}`)
	list := strings.Repeat(`{"n":1},`, 20_000)
	p.publish(t, "notes", `{"type":"x","l":[`+list+`{"n":2}]}`)
	_, err := p.Publish(t.Context(), user, "notes", mustDecode(t, `{"type":"x","l":[`+list+`{"n":-2}]}`))
	if diff := cmp.Diff([]string{"minimum l/20000/n"}, errorCodes(t, err)); diff != "" {
		t.Errorf("field errors (-want +got):\n%s", diff)
	}
}

// An event that would need too much memory to validate is rejected.
func TestEventTooLargeToValidate(t *testing.T) {
	p := newService(t)
	p.putType(t, "x", `{}`)
	_, err := p.Publish(t.Context(), user, "notes", mustDecode(t, `{"type":"x","s":"`+strings.Repeat("s", 2<<20)+`"}`))
	if diff := cmp.Diff([]string{"too_large"}, errorCodes(t, err)); diff != "" {
		t.Errorf("field errors (-want +got):\n%s", diff)
	}
}
