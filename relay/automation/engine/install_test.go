package engine

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/automation"
)

// applyRules applies the rules r0, r1 and so on, which fire for the type "x", in one transaction.
// streams is their JSON list of streams.
func (p *testEngine) applyRules(n int, streams string) {
	p.t.Helper()
	var d automation.Definitions
	for i := range n {
		d.Rules = append(d.Rules, []byte(onType(fmt.Sprint("r", i), "x", `,"streams":`+streams)))
	}

	applied, err := p.Apply(p.t.Context(), owner, d)
	if err != nil {
		p.t.Fatal(err)
	}
	for _, r := range applied.Rules {
		p.versions[r.Rule] = r.Version
	}
}

func TestNewRulesShareOneSearch(t *testing.T) {
	for name, streams := range map[string]string{"same stream": `["home"]`, "other stream": `["other","home"]`} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				const count = 100
				p := newTestEngine(t, 0)
				p.publish(`{"type":"x"}`)
				time.Sleep(time.Second)
				p.applyRules(count, streams)
				time.Sleep(time.Second)
				p.publish(`{"type":"x"}`)

				s := p.count()
				p.evaluate()
				equal(t, "runs", count, len(p.runs()))
				if s.eventReads > 5*count || s.ruleWrites > 3*count {
					t.Errorf("%d new rules read %d events, and wrote their progress %d times", count, s.eventReads, s.ruleWrites)
				}
			})
		})
	}
}

// BenchmarkNewRules evaluates a stream after many rules were applied to it.
func BenchmarkNewRules(b *testing.B) {
	for _, count := range []int{60, 600} {
		b.Run(fmt.Sprint(count), func(b *testing.B) {
			for b.Loop() {
				b.StopTimer()
				p := newTestEngine(b, 0)
				p.publish(`{"type":"x"}`)
				time.Sleep(2 * time.Millisecond) // the stream must be older than the rules
				p.applyRules(count, `["home"]`)
				b.StartTimer()

				p.evaluate()
			}
		})
	}
}
