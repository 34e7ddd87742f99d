package engine

import (
	"fmt"
	"testing"

	"hearth/relay/store"
)

func TestChangeReadsOnlyChangedRule(t *testing.T) {
	const count = 50
	p := newTestEngine(t, 0)
	p.applyRules(count, `["home"]`)
	p.put(listRule(hourlyDedupe))
	p.see(0, 1)

	s := p.count()
	for i := range count - 1 {
		p.put(onType(fmt.Sprint("r", i), "x", `,"enabled":false`))
		p.see(0, 1)
	}
	equal(t, "versions and progress read", 2*(count-1), s.ruleRows)
	equal(t, "states read", 0, s.stateReads)

	p.publish(`{"type":"x"}`)
	p.evaluate()
	equal(t, "runs", 2, len(p.runs()))
}

// A change makes the batch in progress stale. The other rules evaluate it again from their stored states.
func TestChangeDuringBatch(t *testing.T) {
	const count = 50
	p := newTestEngine(t, 0)
	p.applyRules(count, `["home"]`)
	p.put(listRule(hourlyDedupe))
	p.see(0, 100)

	p.put(onType("r0", "x", `,"enabled":false`))
	p.publish(`{"type":"x"}`, `{"type":"seen","n":0}`, `{"type":"seen","n":100}`)
	s := p.count()
	v := p.evaluators[home]
	if err := v.repeat(t.Context(), v.step); err != nil {
		t.Fatal(err)
	}
	equal(t, "versions and progress read", 2, s.ruleRows)
	equal(t, "runs", 101+count-1, len(p.runs()))
}

// A rule loses its progress in a stream that it leaves, also by way of an invalid version.
func TestRuleLeavesStream(t *testing.T) {
	for _, invalid := range []bool{false, true} {
		p := newTestEngine(t, 0)
		p.put(onType("a", "x", ""))
		p.publish(`{"type":"x"}`)
		p.evaluate()
		if invalid {
			p.putVersion(store.Rule{Name: "a", Spec: []byte("{}")})
			p.evaluate()
		}

		p.putVersion(store.Rule{Name: "a", Spec: []byte(onType("a", "x", `,"streams":["other"]`))})
		p.evaluate()
		_, s := p.status("a")
		equal(t, "definition", store.RetiredDefinition, s.Definition)
	}
}
