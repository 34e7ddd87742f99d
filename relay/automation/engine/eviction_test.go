package engine

import (
	"fmt"
	"strings"
	"testing"

	"hearth/relay/automation/rules"
)

// scopedDedupe remembers the values of n for each value of g.
var scopedDedupe = strings.Replace(listRule(hourlyDedupe), `"then"`, `"scope":{"fields":["g"]},"then"`, 1)

// seeInScopes publishes and evaluates the values up to, but not including, end in each scope.
func (p *testEngine) seeInScopes(scopes, end int) {
	p.t.Helper()
	var events []string
	for i := range scopes * end {
		events = append(events, fmt.Sprintf(`{"type":"seen","g":%d,"n":%d}`, i%scopes, i/scopes))
	}
	p.publish(events...)
	p.evaluate()
}

func TestFullDedupeScopesStayCached(t *testing.T) {
	const scopes = 20
	full := &rules.State{Seen: make([]rules.Sighting, 10_000)}
	m := &activeRule{state: newStateCache(nil, new(rules.Rule))}
	for i := range scopes {
		m.state.put(fmt.Sprint(i), full)
	}

	trimCaches([]*activeRule{m}, maxCachedState)
	equal(t, "cached scopes", scopes, len(m.state.states))
}

// A commit evicts only the excess, from the largest cache, and evicted scopes keep their pages.
func TestEviction(t *testing.T) {
	const scopes, values = 3, pageItems + 1
	p := newTestEngine(t, 0)
	p.put(scopedDedupe)
	p.put(absenceRule("seen", "1h", "", ""))
	p.seeInScopes(scopes, values)

	members := p.evaluators[home].synced.members
	var large, small *stateCache
	for _, m := range members {
		if m.Name == "list" {
			large = m.state
		} else {
			small = m.state
		}
	}
	trimCaches(members, large.footprint()+small.footprint()-1)
	equal(t, "scopes of the large cache", scopes-1, len(large.states))
	equal(t, "scopes of the small cache", 1, len(small.states))

	s := p.count()
	p.seeInScopes(scopes, values+1)
	equal(t, "reads of a row and its page", 2, s.stateReads)
	equal(t, "runs", scopes*(values+1), len(p.runs()))

	large.put("ballast", &rules.State{Chain: strings.Repeat("c", maxCachedState)})
	p.seeInScopes(1, 1)
	if size := large.footprint(); size > maxCachedState {
		t.Errorf("the cache takes %d bytes after a commit", size)
	}
}
