package rules

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"
)

// submit treats the JSON of a rule as apply and then the relay do, and returns the rule that is stored.
func submit(t *testing.T, text, stored []byte) (r Rule, spec []byte, err error) {
	t.Helper()
	for i := range 2 {
		r, err = Parse(text)
		if err != nil {
			return r, nil, err
		}
		if r.Streams == nil {
			r.Streams = []string{"house"}
		}
		r.Complete(text, stored)
		if err := r.CheckSpelling(text, stored); err != nil {
			return r, nil, err
		}

		spec, _ = r.MarshalJSON()
		if i > 0 && string(spec) != string(text) {
			t.Errorf("the relay changes %s to %s", text, spec)
		}
		text = spec
	}
	return r, spec, nil
}

// mustSubmit is like submit for a rule that must be accepted.
func mustSubmit(t *testing.T, text, stored []byte) (Rule, []byte) {
	t.Helper()
	r, spec, err := submit(t, text, stored)
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return r, spec
}

// The rules that 0.13 has stored gain no default and meet no refusal while they stay unchanged.
func TestRulesOfEarlierRelease(t *testing.T) {
	t.Parallel()
	file, err := os.ReadFile("testdata/earlier/rules.yaml")
	if err != nil {
		t.Fatal(err)
	}
	drafts, err := Drafts(file)
	if err != nil {
		t.Fatal(err)
	}
	list, err := os.ReadFile("testdata/earlier/stored.json")
	if err != nil {
		t.Fatal(err)
	}
	var specs []json.RawMessage
	if err := json.Unmarshal(list, &specs); err != nil || len(specs) != len(drafts) {
		t.Fatalf("got %d stored rules, %v; want %d", len(specs), err, len(drafts))
	}

	var repeating, ending []string
	for i, stored := range specs {
		disabled := []byte(strings.Replace(string(stored), `"enabled":true`, `"enabled":false`, 1))
		for name, test := range map[string]struct{ text, stored, want []byte }{
			"file":            {drafts[i].JSON, stored, stored},
			"file, while off": {drafts[i].JSON, disabled, disabled},
			"shown":           {stored, stored, stored},
			"disabled":        {disabled, stored, disabled},
			"enabled again":   {stored, disabled, stored},
		} {
			if _, got := mustSubmit(t, test.text, test.stored); string(got) != string(test.want) {
				t.Errorf("%s: got %s, want %s", name, got, test.want)
			}
		}

		r, _ := mustSubmit(t, stored, stored)
		if r.endsWhenOffline() {
			ending = append(ending, r.Name)
		}
		if !r.repeatsAnyway() {
			continue
		}

		repeating = append(repeating, r.Name)
		strict := strings.Replace(string(stored), "{", `{"strict_once":true,`, 1)
		edited := strings.Replace(string(stored), `"description":""`, `"description":"edited"`, 1)
		for _, text := range []string{strict, edited} {
			if r, _ := mustSubmit(t, []byte(text), stored); !r.StrictOnce || r.repeatsAnyway() {
				t.Errorf("%s: false does not hold", text)
			}
		}
	}

	if want := []string{"tick with false", "tick or button", "schedule without a type", "state with false"}; !slices.Equal(repeating, want) {
		t.Errorf("these rules repeat anyway: %q, want %q", repeating, want)
	}
	if want := []string{"pump"}; !slices.Equal(ending, want) {
		t.Errorf("these states end when offline: %q, want %q", ending, want)
	}
}
