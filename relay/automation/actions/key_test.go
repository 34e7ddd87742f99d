package actions

import (
	"testing"

	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// Keys distinguish equal run IDs in different streams and spaces, and do not change when
// a rule gains a stream.
func TestKey(t *testing.T) {
	run := func(space, stream string) *store.RuleRun {
		return &store.RuleRun{Space: space, Name: stream, ID: "fir_1"}
	}
	one, both := &rules.Rule{Streams: []string{"a"}}, &rules.Rule{Streams: []string{"a", "b"}}
	for _, test := range []struct {
		run  *store.RuleRun
		rule *rules.Rule
		want string
	}{
		{run("default", "a"), one, "fir_1"},
		{run("default", "a"), both, "fir_1"},
		{run("default", "b"), both, "fir_1/b"},
		{run("garden", "a"), one, "garden/fir_1"},
		{run("garden", "b"), both, "garden/fir_1/b"},
	} {
		if got := Key(test.run, test.rule); got != test.want {
			t.Errorf("Key in %s = %s, want %s", test.run.Ref, got, test.want)
		}
	}
}
