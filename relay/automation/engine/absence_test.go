package engine

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/automation"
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

// absenceRule returns a rule that waits for an event type. pattern and rest are additional
// JSON members.
func absenceRule(eventType, within, pattern, rest string) string {
	return fmt.Sprintf(`{"name":"a","when":{"filter":{"kind":"on","types":[%q]},"pattern":{"kind":"absence","within":%q%s}}%s,"then":{"action":"note"}}`,
		eventType, within, pattern, rest)
}

// Each step takes an hour and restarts the engine.
func TestAbsenceAcrossChanges(t *testing.T) {
	const (
		backup, replay   = `{"type":"backup","n":1}`, "replay"
		other            = `{"type":"other"}`
		fromSave, scoped = `,"from_save":true`, `,"scope":{"fields":["n"]}`
	)
	rule := func(within, pattern, rest string) string { return absenceRule("backup", within, pattern, rest) }
	watching := func(within, watch string) string { // the type "dead" never reports
		text := strings.Replace(rule(within, `,"watch_types":`+watch, `,"scope":{"fields":["type"]}`), `"backup"`, `"backup","dead"`, 1)
		return strings.Replace(text, `"note"`, `"notify"`, 1)
	}
	for _, test := range []struct {
		name   string
		steps  []string
		states string    // after each step
		fired  []float64 // hours
	}{
		{"longer", []string{rule("1d", "", ""), backup, rule("2d", "", "")}, "waiting armed armed", []float64{49}},
		{"shorter", []string{rule("1d", "", ""), backup, rule("2s", "", "")}, "waiting armed overdue", []float64{2}},
		{"scoped longer", []string{rule("1d", "", scoped), backup, rule("2d", "", scoped)}, "waiting armed armed", []float64{49}},
		{"scoped shorter", []string{rule("1d", "", scoped), backup, rule("2s", "", scoped)}, "waiting armed overdue", []float64{2}},
		{"already fired", []string{rule("30m", "", ""), backup, rule("20m", "", "")}, "waiting overdue overdue", []float64{1.5}},
		{"already fired, longer", []string{rule("30m", "", ""), backup, rule("1d", "", "")}, "waiting overdue armed", []float64{1.5, 25}},
		{"already fired, not long enough", []string{rule("30m", "", ""), backup, rule("45m", "", "")}, "waiting overdue overdue", []float64{1.5}},
		{"already fired, scoped", []string{rule("30m", "", scoped), backup, rule("1d", "", scoped), backup}, "waiting overdue armed armed", []float64{1.5, 27}},
		{"already fired, twice changed", []string{rule("30m", "", ""), backup, rule("20m", "", ""), rule("10m", "", scoped)}, "waiting overdue overdue overdue", []float64{1.5}},
		{"scoped shorter, later event", []string{rule("1d", "", scoped), backup, other, rule("2s", "", scoped)}, "waiting armed armed overdue", []float64{3}},
		{"other type", []string{rule("30m", "", ""), backup, absenceRule("x", "30m", "", "")}, "waiting overdue waiting", []float64{1.5}},
		{"same condition", []string{rule("30m", "", ""), backup, rule("30m", "", `,"description":"d"`)}, "waiting overdue overdue", []float64{1.5}},
		{"from save", []string{rule("1d", fromSave, "")}, "armed", []float64{24}},
		{"from save, event", []string{rule("1d", fromSave, ""), backup}, "armed armed", []float64{25}},
		{"from save, earlier event", []string{backup, rule("1d", fromSave, "")}, " armed", []float64{24}},
		{"from save, changed", []string{rule("1d", fromSave, ""), rule("2d", fromSave, "")}, "armed armed", []float64{49}},
		{"from save, replayed", []string{rule("1d", fromSave, ""), replay}, "armed armed", []float64{24}},
		{"listed types", []string{watching("1d", "true")}, "armed", []float64{24, 24}},
		{"listed types, event", []string{watching("1d", "true"), backup}, "armed armed", []float64{24, 25}},
		{"listed types, recent event", []string{backup, watching("1d", "true")}, " armed", []float64{24, 25}},
		{"listed types, old event", []string{backup, other, watching("30m", "true")}, "  overdue", []float64{2.5, 2.5}},
		{"listed types, changed", []string{watching("1d", "false"), backup, watching("1d", "true")}, "waiting armed armed", []float64{25, 26}},
		{"listed types, changed late", []string{backup, other, watching("30m", "false"), watching("30m", "true")}, "  waiting overdue", []float64{3.5, 3.5}},
		{"listed types, replayed", []string{watching("1d", "true"), backup, replay}, "armed armed armed", []float64{24, 25}},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p, start := newTestEngine(t, 0), time.Now()
				options := Options{Store: p.store, Hub: p.hub, Now: time.Now, Logger: p.logger}
				run := func(d time.Duration) {
					p.Engine = New(options)
					stop := p.start()
					time.Sleep(d)
					stop()
				}
				var states []string
				for _, step := range test.steps {
					switch step {
					case backup, other:
						p.publish(step)
					case replay:
						if _, _, err := p.Replay(t.Context(), Replay{Ref: home, Rule: "a", Actor: testUser}); err != nil {
							t.Fatal(err)
						}
					default:
						p.put(step)
					}
					run(time.Hour)
					_, row := p.status("a")
					health, err := p.RuleHealth(t.Context(), home, "a", row.LastRun)
					if err != nil {
						t.Fatal(err)
					}
					states = append(states, health.Absence)
				}
				run(50 * time.Hour)
				var fired []float64
				for _, r := range p.runs() {
					fired = append(fired, r.CreatedAt.Sub(start).Round(time.Minute).Hours())
					x, err := NewInspector(options).Explain(t.Context(), automation.Caller{Space: home.Space}, home.Name, "a", r.FiredSeq)
					var got, want []string
					for _, f := range x.Firings {
						got = append(got, f.FiringID)
					}
					for _, other := range p.runs() {
						if other.FiredSeq == r.FiredSeq {
							want = append(want, other.ID)
						}
					}
					if err != nil || !slices.Equal(got, want) {
						t.Errorf("Explain = %+v, %v; want the firings %s", x, err, want)
					}
				}
				equal(t, "states", test.states, strings.Join(states, " "))
				equal(t, "firings", test.fired, fired)
			})
		})
	}
}
