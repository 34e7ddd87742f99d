package streamlog

import (
	"testing"

	"hearth/relay/admin"
	"hearth/relay/browse"
	"hearth/ui/internal/shell"
)

func TestEachComputerHasOneName(t *testing.T) {
	env := &shell.Env{Keys: []admin.Key{{ID: "k1", Name: "laptop", Admin: true}}}
	owner := admin.Actor{Kind: "user", ID: "owner"}
	for want, records := range map[string][]browse.Record{
		"this computer": {{}, {Actor: owner}, {Actor: admin.Actor{Kind: "user", ID: "local"}}},
		"laptop":        {{Writer: "k1"}, {Writer: "k1", Actor: owner}, {Writer: "k1", Actor: admin.Actor{Kind: "source", ID: "k1"}}},
	} {
		for _, r := range records {
			if got := writerName(env, r); got != want {
				t.Errorf("key %q, actor %v: got %q, want %q", r.Writer, r.Actor, got, want)
			}
		}
	}
}
