package eventmcp_test

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestDryRunWarnings(t *testing.T) {
	r := start(t)
	s := r.connect(credentials{}, nil)
	r.call(s, "publish_event", `{"stream_id":"home","event":{"type":"a","c":"09","n":1}}`, nil)
	for filter, want := range map[string]string{
		`{"kind":"where","field":"c","op":"gt","value":"30"}`: "when.filter.value",
		`{"kind":"where","field":"c","op":"eq","value":5}`:    "event 1",
		`{"kind":"cel","expression":"int(event.n) / 0 > 1"}`:  "division by zero",
	} {
		var got struct{ Warnings json.RawMessage }
		rule := `{"name":"r","when":{"filter":` + filter + `},"then":{"action":"worker"}}`
		refused := r.call(s, "test_rule", `{"stream_id":"home","rule":`+rule+`}`, &got)
		if !strings.Contains(string(got.Warnings), want) {
			t.Errorf("%s: got %s, %v; want a warning with %q", filter, got.Warnings, refused, want)
		}
	}
}

func TestMisleadingSpellingIsRefused(t *testing.T) {
	t.Parallel()
	r := start(t)
	s := r.connect(credentials{}, nil)
	for filter, want := range map[string]string{
		`{"kind":"where","field":"id","op":"eq","value":123E45}`: "for an ID",
		`{"kind":"where","field":"a","op":"gt","to_field":"b"}`:  "in CEL",
		`{"kind":"where","field":"c","op":"gt","value":"30°C"}`:  "without quotes or unit",
	} {
		rule := `{"name":"r","when":{"filter":` + filter + `},"then":{"action":"worker"}}`
		refused := r.call(s, "test_rule", `{"stream_id":"home","rule":`+rule+`}`, nil)
		if refused == nil || !strings.Contains(refused.Message, want) {
			t.Errorf("%s: got %v, want a refusal with %q", filter, refused, want)
		}
	}
}

// A field counts as missing only if the rule compares it and no event has it.
func TestMissingFieldWarning(t *testing.T) {
	t.Parallel()
	r := start(t)
	s := r.connect(credentials{}, nil)
	for _, event := range []string{`{"type":"a","data":{"c":31}}`, `{"type":"a","data":{"c":2}}`, `{"type":"b"}`} {
		r.call(s, "publish_event", `{"stream_id":"home","event":`+event+`}`, nil)
	}

	const (
		wrong = `{"kind":"where","field":"c","op":"gt","value":30}`
		right = `{"kind":"where","field":"data.c","op":"gt","value":30}`
		later = `{"kind":"on","types":["later"]}`
	)
	join := func(kind, a, b string) string { return `{"kind":"` + kind + `","of":[` + a + "," + b + "]}" }
	for _, test := range []struct {
		filter string
		warns  bool
	}{
		{wrong, true},
		{join("all", right, wrong), true},
		{join("any", wrong, wrong), true},
		{join("all", right, `{"kind":"cel","expression":"event.c > 1"}`), true},
		{right, false},
		{`{"kind":"where","field":"data.c","op":"gt","value":99}`, false},
		{`{"kind":"where","field":"c","op":"exists","value":true}`, false},
		{`{"kind":"not","filter":` + wrong + "}", true},
		{join("all", wrong, later), false},
		{join("any", later, wrong), true},
	} {
		var got struct{ Warnings []string }
		rule := `{"name":"r","when":{"filter":` + test.filter + `},"then":{"action":"worker"}}`
		refused := r.call(s, "test_rule", `{"stream_id":"home","rule":`+rule+`}`, &got)
		warns := len(got.Warnings) > 0
		if refused != nil || warns != test.warns || warns && !strings.Contains(got.Warnings[0], `field "c" is missing`) {
			t.Errorf("%s: got %q, %v; want a warning: %t", test.filter, got.Warnings, refused, test.warns)
		}
	}
}
