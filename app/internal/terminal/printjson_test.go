package terminal

import (
	"encoding/json"
	"strings"
	"testing"
	"time"
)

// PrintJSON prints the same values as package json, except for nil slices.
func TestPrintJSON(t *testing.T) {
	type value struct {
		List    []string        `json:"list"`
		Omitted []string        `json:"omitted,omitempty"`
		Number  json.Number     `json:"number"`
		Raw     json.RawMessage `json:"raw"`
		NoRaw   json.RawMessage `json:"no_raw"`
		Took    time.Duration   `json:"took"`
		Map     map[string]any  `json:"map"`
	}
	v := value{Number: "1.50", Raw: []byte(`{"a":[1e3]}`), Took: 5, Map: map[string]any{"b": "<ü", "a": json.Number("7")}}

	var got strings.Builder
	if err := PrintJSON(&got, v); err != nil {
		t.Fatal(err)
	}
	v.List = []string{}
	want, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	if got, want := got.String(), string(want)+"\n"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
