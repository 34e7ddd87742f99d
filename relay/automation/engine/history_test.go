package engine

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// A rule sees exactly the events published after its installation, even if it is
// evaluated much later, the clock has not advanced, or it was installed through another
// stream.
func TestRuleStartsAtInstallation(t *testing.T) {
	for _, test := range []struct {
		name string
		put  func(p *testEngine)
	}{
		{"same stream", func(p *testEngine) {
			do(t, p.service(), "1", `{"type":"install_rule","rule":`+onType("a", "x", "")+`}`)
		}},
		{"other stream", func(p *testEngine) {
			p.put(onType("a", "x", ""))
			time.Sleep(time.Microsecond)
		}},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := newTestEngine(t, 0)
				p.publish(slices.Repeat([]string{`{"type":"x"}`}, 30)...)
				time.Sleep(time.Second)
				test.put(p)
				p.publish(`{"type":"x"}`, `{"type":"x"}`)
				p.evaluate()
				equal(t, "runs", 2, len(p.runs()))
			})
		})
	}
}
