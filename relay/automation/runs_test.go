package automation_test

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/automation"
	"hearth/relay/store"
)

// Runs can be selected by a scope's displayed value, of any JSON type, or by its key.
func TestRunsByScope(t *testing.T) {
	p := newService(t)
	p.publish(t, "house", `{"type":"a"}`)
	ref := store.Ref{Space: user.Space, Name: "house"}
	rule := &store.Rule{Space: ref.Space, Name: "r", Version: 1, Spec: []byte("{}"), Actor: []byte("{}")}
	if _, err := p.store.UpdateAutomation(t.Context(), store.AutomationUpdate{Ref: ref, Rule: rule}); err != nil {
		t.Fatal(err)
	}
	r := store.AutomationUpdate{Ref: ref}
	for i, key := range []string{`[1]`, `["1"]`, `[true]`, `["back door"]`, `[[1]]`, `["a",2]`, `["M\u00fcnchen"]`} {
		r.NewRuns = append(r.NewRuns, store.RuleRun{
			ID: fmt.Sprint(i), Rule: "r", ScopeKey: key, Scope: []byte("{}"), FiredSeq: 1, Matched: []uint64{1}, Chain: "c",
		})
	}
	if _, err := p.store.UpdateAutomation(t.Context(), r); err != nil {
		t.Fatal(err)
	}
	for scope, want := range map[string][]string{
		"1": {"1", "0"}, "true": {"2"}, "back door": {"3"}, "[1]": {"4", "0"}, `["1"]`: {"1"}, `["a", 2]`: {"5"}, "München": {"6"}, "[": nil, "2": nil,
	} {
		page, err := p.Runs(t.Context(), user, "house", automation.RunQuery{Scope: scope})
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, run := range page.Runs {
			got = append(got, run.ID)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", scope, diff)
		}
	}
}
