package reflexmcp_test

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestDryRunWarnings(t *testing.T) {
	r := start(t)
	s := r.connect(credentials{}, nil)
	r.call(s, "publish_event", `{"stream_id":"home","event":{"type":"a","c":"9","n":1}}`, nil)
	for filter, want := range map[string]string{
		`{"kind":"where","field":"c","op":"gt","value":"30°C"}`: "when.filter.value",
		`{"kind":"where","field":"c","op":"gt","value":5}`:      "event 1",
		`{"kind":"cel","expression":"event.n / 0 > 1"}`:         "division by zero",
	} {
		var got struct{ Warnings json.RawMessage }
		rule := `{"name":"r","when":{"filter":` + filter + `},"then":{"action":"worker"}}`
		refused := r.call(s, "test_rule", `{"stream_id":"home","rule":`+rule+`}`, &got)
		if !strings.Contains(string(got.Warnings), want) {
			t.Errorf("%s: got %s, %v; want a warning with %q", filter, got.Warnings, refused, want)
		}
	}
}
