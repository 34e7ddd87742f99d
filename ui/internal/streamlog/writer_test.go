package streamlog

import (
	"testing"

	"hearth/internal/admin/browse"
	"hearth/relay/console"
	"hearth/ui/internal/shell"
)

func TestEachComputerHasOneName(t *testing.T) {
	env := &shell.Env{Keys: []console.Key{{ID: "k1", Name: "laptop", Admin: true}}}
	owner := console.Actor{Kind: "user", ID: "owner"}
	for want, records := range map[string][]browse.Record{
		"this computer": {{}, {Actor: owner}, {Actor: console.Actor{Kind: "user", ID: "local"}}},
		"laptop":        {{Writer: "k1"}, {Writer: "k1", Actor: owner}, {Writer: "k1", Actor: console.Actor{Kind: "source", ID: "k1"}}},
	} {
		for _, r := range records {
			if got := writerName(env, r); got != want {
				t.Errorf("key %q, actor %v: got %q, want %q", r.Writer, r.Actor, got, want)
			}
		}
	}
}
