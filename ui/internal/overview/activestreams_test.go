package overview

import (
	"testing"

	"hearth/internal/recovery"
	"hearth/relay/console"
)

func TestMostActiveOmitsOwnStreams(t *testing.T) {
	all := make([]console.Stream, 3)
	for i, name := range []string{console.RelayStream, recovery.Stream, "notes"} {
		all[i].Name = name
	}
	if got := mostActive(all); len(got) != 1 || got[0].Name != "notes" {
		t.Errorf("got %+v", got)
	}
}
