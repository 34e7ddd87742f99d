package engine

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// Conditions whose state holds a list.
const (
	quietDedupe  = `"dedupe":{"key":["n"],"within":"7d"},"pattern":{"kind":"absence","within":"1d"}`
	hourlyDedupe = `"dedupe":{"key":["n"],"within":"1h"}`
	longCount    = `"pattern":{"kind":"count","at_least":1000,"within":"1h"}`
	longThrottle = `"throttle":{"at_most":1000,"per":"1h"}`
)

// listRule returns the rule "list", which has the given condition for events of the type "seen".
func listRule(condition string) string {
	return `{"name":"list","when":{"filter":{"kind":"on","types":["seen"]},` + condition + `},"then":{"action":"note"}}`
}

// see publishes and evaluates events with the values from first up to, but not including, end.
func (p *testEngine) see(first, end int) {
	p.t.Helper()
	var events []string
	for n := first; n < end; n++ {
		events = append(events, fmt.Sprintf(`{"type":"seen","n":%d}`, n))
	}
	for batch := range slices.Chunk(events, 1000) {
		p.publish(batch...)
	}
	p.evaluate()
}

// dropCache makes the evaluator read its states again, as after a restart.
func (p *testEngine) dropCache() { p.evaluators[home].unload() }

// putStates stores rows of the rule "list".
func (p *testEngine) putStates(states ...store.ScopeState) {
	p.t.Helper()
	_, s := p.status("list")
	change := store.RuleProgress{Rule: "list", Was: s.Progress, Now: s.Progress, States: states}
	if _, err := p.store.UpdateAutomation(p.t.Context(), store.AutomationUpdate{Ref: home, Rules: []store.RuleProgress{change}}); err != nil {
		p.t.Fatal(err)
	}
	p.dropCache()
}

// stateRows returns the number of stored states and pages.
func (p *testEngine) stateRows() (n int) {
	p.t.Helper()
	_, records, err := p.store.AutomationRecords(p.t.Context(), home)
	if err != nil {
		p.t.Fatal(err)
	}
	for _, r := range records {
		if r.State != nil {
			n++
		}
	}
	return n
}

func TestEventWritesLittleOfLongState(t *testing.T) {
	for _, test := range []struct {
		name, condition string
		items           int
	}{
		{"dedupe", quietDedupe, 10_000},
		{"count", longCount, 900},
		{"throttle", longThrottle, 900},
	} {
		t.Run(test.name, func(t *testing.T) {
			cost := func(items int) *countingStore {
				p := newTestEngine(t, 0)
				p.put(listRule(test.condition))
				p.see(0, items)

				s := p.count()
				for n := items; n < items+pageItems; n++ {
					p.see(n, n+1)
				}
				return s
			}

			few, many := cost(100), cost(test.items)
			if many.stateBytes > few.stateBytes*5/4 {
				t.Errorf("events wrote %d bytes with %d items, and %d bytes with 100", many.stateBytes, test.items, few.stateBytes)
			}
			equal(t, "reads of the state", 0, many.stateReads)
		})
	}
}

// The stored state equals the cached state while its lists grow, expire and are emptied.
func TestPagesHoldWholeState(t *testing.T) {
	for name, condition := range map[string]string{
		"dedupe":   hourlyDedupe,
		"count":    `"pattern":{"kind":"count","at_least":200,"within":"1h"}`,
		"throttle": `"throttle":{"at_most":150,"per":"1h"}`,
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := newTestEngine(t, 0)
				p.put(listRule(condition))

				next := 0
				for i, events := range []int{63, 1, 1, 70, 5, 130, 59, 1, 1, 1, 128, 72, 1, 1, 1, 1} {
					time.Sleep(19 * time.Minute)
					p.see(next, next+events)
					next += events

					cache := p.evaluators[home].synced.members[0].state
					want, _ := json.Marshal(cache.states[rules.UnscopedKey])
					fresh := newStateCache(cache.evaluator, &cache.evaluator.synced.members[0].spec)
					stored, err := fresh.Load(rules.UnscopedKey)
					if err != nil {
						t.Fatal(err)
					}
					got, _ := json.Marshal(stored)
					equal(t, "state", string(want), string(got))

					scopes := 0
					if stored != nil {
						scopes = 1
					}
					_, status := p.status("list")
					equal(t, "scopes", scopes, status.Scopes)

					pages := 0
					if row := fresh.paged[rules.UnscopedKey]; row != nil {
						pages = row.pages.count()
					}
					equal(t, "rows", scopes+pages, p.stateRows())

					if i%3 == 0 {
						p.dropCache()
					}
				}
			})
		})
	}
}

// Releases up to 0.11 stored all dedupe keys in the scope's row.
func TestStateWithoutPagesKeepsItsKeys(t *testing.T) {
	p := newTestEngine(t, 0)
	p.put(listRule(hourlyDedupe))
	p.see(0, 1)

	text := `{"scope":{},"seen":[`
	for n := range 200 {
		text += fmt.Sprintf(`{"key":"[%d]","at":%d},`, n, time.Now().UnixMicro())
	}
	p.putStates(store.ScopeState{Scope: rules.UnscopedKey, State: []byte(text[:len(text)-1] + "]}")})

	for range 2 {
		p.see(0, 201)
		equal(t, "runs", 2, len(p.runs()))
		equal(t, "rows", 1+201/pageItems, p.stateRows())
		p.dropCache()
	}
}

func TestMissingPagePausesRuleUntilReplay(t *testing.T) {
	p := newTestEngine(t, 0)
	p.put(listRule(hourlyDedupe))
	p.see(0, 200)
	p.putStates(store.ScopeState{Scope: store.PageKey(rules.UnscopedKey, seenList, 1)})

	p.see(0, 200)
	if p.Trouble(home, "list", 1) == nil {
		t.Error("the rule reports no trouble")
	}

	if _, _, err := p.Replay(t.Context(), Replay{Ref: home, Rule: "list", Actor: testUser}); err != nil {
		t.Fatal(err)
	}
	p.see(0, 201)
	equal(t, "runs", 201, len(p.runs()))
}

// After a repair, an absence continues with the dedupe keys of the remaining pages.
func TestRepairKeepsRemainingPages(t *testing.T) {
	p := newTestEngine(t, 0)
	p.put(listRule(quietDedupe))
	p.see(0, 200)
	p.putStates(store.ScopeState{Scope: store.PageKey(rules.UnscopedKey, seenList, 1)})

	r := reset{engine: p.Engine, stream: store.Stream{Ref: home}, rule: p.rules(home.Space).rules["list"]}
	states, err := r.remainingStates(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	equal(t, "states", 1, len(states))
	equal(t, "keys", 200-pageItems, len(states[rules.UnscopedKey].Seen))
}

// BenchmarkDedupe evaluates and commits one event for a rule that remembers many values.
func BenchmarkDedupe(b *testing.B) {
	for _, values := range []int{100, 10_000} {
		b.Run(fmt.Sprint(values), func(b *testing.B) {
			p := newTestEngine(b, 0)
			p.put(listRule(quietDedupe))
			p.see(0, values)
			s := p.count()

			next := values
			for b.Loop() {
				p.see(next, next+1)
				next++
			}
			b.ReportMetric(float64(s.stateBytes)/float64(b.N), "state-B/op")
		})
	}
}
