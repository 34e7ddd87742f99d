package engine

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

// An absence counts from the last match before the rule was installed, and fires
// immediately if overdue. A scoped rule ignores overdue scopes.
func TestAbsenceStartsAtLastMatch(t *testing.T) {
	const backup = `{"name":"a","when":{"filter":{"kind":"on","types":["backup"]},"pattern":{"kind":"absence","within":"P1D"}}%s,"then":{"action":"note"}}`
	for _, test := range []struct {
		name, scope string
		gaps        []time.Duration // delay before each backup, then before the rule
		after       []time.Duration // firing times, relative to the installation
		matched     []uint64
	}{
		{"recent match", "", []time.Duration{0, 72 * time.Hour, time.Hour}, []time.Duration{23 * time.Hour}, []uint64{3}},
		{"overdue match", "", []time.Duration{0, 72 * time.Hour, 50 * time.Hour}, []time.Duration{0}, []uint64{3}},
		{"no match", "", []time.Duration{time.Hour}, nil, nil},
		{"overdue scope", `,"scope":{"fields":["n"]}`, []time.Duration{0, 72 * time.Hour, time.Hour}, []time.Duration{23 * time.Hour}, []uint64{3}},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := newTestEngine(t, 0)
				for n, gap := range test.gaps {
					time.Sleep(gap)
					if n < len(test.gaps)-1 {
						p.publish(fmt.Sprintf(`{"type":"backup","n":%d}`, n), `{"type":"other"}`)
					}
				}
				p.publish(`{"type":"other"}`)
				time.Sleep(time.Second)
				put := time.Now()
				p.put(fmt.Sprintf(backup, test.scope))
				stop := p.start()
				time.Sleep(100 * time.Hour)
				stop()
				var matched []uint64
				var after []time.Duration
				for _, r := range p.runs() {
					matched, after = append(matched, r.Matched...), append(after, r.CreatedAt.Sub(put).Round(time.Minute))
				}
				equal(t, "matched events", test.matched, matched)
				equal(t, "when", test.after, after)
			})
		})
	}
}
