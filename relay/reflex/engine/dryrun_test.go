package engine

import (
	"fmt"
	"strings"
	"testing"

	"hearth/relay/reflex"
)

func TestDryRunAtItsLimitKeepsTheNewestEvents(t *testing.T) {
	const events = 3000 // their scopes exceed maxSimulationState
	p := newTestEngine(t, 0)
	for i := 0; i < events; i += 100 {
		var batch []string
		for j := range 100 {
			batch = append(batch, fmt.Sprintf(`{"type":"a","key":"%4000d"}`, i+j))
		}
		p.publish(batch...)
	}

	rule := []byte(`{"name":"r","when":{"filter":{"kind":"on","types":["a"]},"pattern":{"kind":"count","at_least":2,"within":"P1D"}},
		"scope":{"fields":["key"]},"then":{"action":"note"}}`)
	r, err := p.analyst().Rehearse(t.Context(), caller, home.Name, reflex.DryRunRequest{Rule: rule})
	if err != nil || r.UpToSeq != events || r.FromSeq == 0 || r.Counts.Scopes != int(r.Events) || len(r.Summary) != 1 {
		t.Errorf("got %+v, %v; want the newest events", r, err)
	}

	r, err = p.analyst().Rehearse(t.Context(), caller, home.Name, reflex.DryRunRequest{Rule: rule, FromSeq: 1})
	if err != nil || r.FromSeq != 1 || !strings.Contains(fmt.Sprint(r.Summary), "the counts lack the newest events") {
		t.Errorf("got %+v, %v; want the requested start, and a note about the rest", r, err)
	}
}
