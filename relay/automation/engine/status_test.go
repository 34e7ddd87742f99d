package engine

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/automation"
	"hearth/relay/store"
)

func (p *testEngine) health() automation.RuleHealth {
	p.t.Helper()
	_, row := p.status("a")
	health, err := p.RuleHealth(p.t.Context(), home, "a", row.LastRun)
	if err != nil {
		p.t.Fatal(err)
	}
	return health
}

// reportRule returns a rule on reports. when holds the members after the filter.
func reportRule(filter, when string) string {
	return `{"name":"a","then":{"action":"x"},"when":{"filter":{"kind":"all","of":[{"kind":"on","types":["r"]}` + filter + `]}` + when + `}}`
}

// A misspelled field in until would leave a state active forever.
func TestStateWarnsOfMissingField(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestEngine(t, 0)
		rule := strings.Replace(fanRule{70, 60, 0, 0, "both"}.json(true), "event.h", "event.hum", 1)
		p.play(rule, `{"type":"climate","room":"0"}`, climateBatch(1, "", 80), climateBatch(1, "", 50))
		equal(t, "health", automation.RuleHealth{
			Warning: `event 4: field "hum" is missing; check its name and its path, such as data.NAME for a hook`,
			Active:  &automation.ActiveScopes{Count: 1, Keys: []string{`["0"]`}},
		}, p.health())
	})
}

// The warning lasts until a report has a value that the test can compare.
func TestWarnsOfWrongType(t *testing.T) {
	const on, power = `{"kind":"where","field":"v","op":"eq","value":true}`, `{"kind":"where","field":"v","op":"gt","value":10}`
	state := func(is string) string { return reportRule("", `,"pattern":{"kind":"state","is":`+is+`}`) }
	for _, test := range []struct{ rule, wrong, right, want string }{
		{state(on), "1", "false", `field "v" is 1, which eq cannot compare with true`},
		{state(power), "[1900,0]", "0", `field "v" is [1900,0], which gt cannot compare with 10`},
		{state(power), `"unavailable"`, "0", `field "v" is "unavailable", which gt cannot compare with 10`},
		{reportRule(","+on, ""), "1", "false", `field "v" is 1, which eq cannot compare with true`},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := newTestEngine(t, 0)
			p.play(test.rule, `{"type":"r","v":`+test.wrong+`}`, `{"type":"r"}`)
			equal(t, "warning", "event 1: "+test.want, p.health().Warning)

			p.publish(`{"type":"r","v":` + test.right + `}`)
			p.evaluate()
			equal(t, "warning", "", p.health().Warning)
		})
	}
}

// Only one device has a battery. A restart must not make its field look misspelled, but an edit can.
func TestRestartKeepsFoundField(t *testing.T) {
	const low = `{"kind":"where","field":"battery","op":"lt","value":10}`
	for name, rule := range map[string]string{
		"state": reportRule("", `,"pattern":{"kind":"state","is":`+low+`,"until":{"kind":"not","filter":`+low+`}}`),
		"each":  reportRule(","+low, ""),
	} {
		rule = strings.Replace(rule, `"then"`, `"scope":{"fields":["device"]},"then"`, 1)
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := newTestEngine(t, 0)
				p.play(rule, `{"type":"r","device":"door","battery":5}`, "night", `{"type":"r","device":"plug"}`)
				equal(t, "warning after a restart", "", p.health().Warning)

				time.Sleep(time.Second)
				p.put(strings.ReplaceAll(rule, "battery", "charge"))
				p.evaluate()
				p.publish(`{"type":"r","device":"plug"}`)
				p.evaluate()
				if warning := p.health().Warning; !strings.Contains(warning, `"charge" is missing`) {
					t.Errorf("warning after an edit = %q", warning)
				}
			})
		})
	}
}

func TestActiveScopes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestEngine(t, 0)
		rule := fanRule{70, 60, 0, 0, "both"}
		p.put(rule.json(true))
		equal(t, "before any report", automation.RuleHealth{}, p.health())

		const rooms = maxActiveKeys + 5
		for room := range rooms + 1 {
			p.publish(fmt.Sprintf(`{"type":"climate","room":"%02d","h":80}`, room))
		}
		p.publish(`{"type":"climate","room":"00","h":50}`)
		p.evaluate()
		p.put(rule.json(false))

		active := p.health().Active
		if active == nil || active.Count != rooms || len(active.Keys) != maxActiveKeys || active.Keys[0] != `["01"]` {
			t.Errorf("active scopes of the disabled rule = %+v", active)
		}
	})
}

func TestRestoreHoldsRunsOfDueTicks(t *testing.T) {
	for name, test := range map[string]struct {
		restored time.Duration // before the ticks are published
		held     []bool
	}{
		"between the ticks": {90 * time.Minute, []bool{true, false, false}},
		"before both":       {3 * time.Hour, []bool{false, false, false}},
		"wrong clock":       {-time.Hour, []bool{false, false, false}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := newTestEngine(t, 0)
				p.restored = time.Now().Add(-test.restored)
				p.put(`{"name":"a","then":{"action":"x"},"when":{"filter":{"kind":"on","types":["tick","r"]}}}`)
				for _, ago := range []time.Duration{2 * time.Hour, time.Hour} {
					tick, err := automation.NewReservedEvent(home.Name, scheduler, tickType, automation.Tick{Schedule: "s", At: time.Now().Add(-ago)}, "", nil)
					if err != nil {
						t.Fatal(err)
					}
					if _, err := p.store.UpdateAutomation(t.Context(), store.AutomationUpdate{Ref: home, Events: []store.ReservedEvent{tick}}); err != nil {
						t.Fatal(err)
					}
				}
				p.publish(`{"type":"r"}`)
				p.evaluate()

				var held []bool
				for _, run := range p.runs() {
					held = append(held, run.Held)
				}
				equal(t, "held", test.held, held)
			})
		})
	}
}

// A rule of an earlier release names each default that it lacks, also beside another warning and while it is off.
func TestHealthNamesMissingDefaults(t *testing.T) {
	p := newTestEngine(t, 0)
	for _, enabled := range []bool{true, false} {
		p.put(fmt.Sprintf(`{"name":"pump","enabled":%t,"safe_to_repeat":false,"then":{"action":"webhook"},"when":{"filter":{"kind":"on","types":["leak.*"]},
			"pattern":{"kind":"state","is":{"kind":"where","field":"s","op":"eq","value":"on"}}}}`, enabled))
		health, err := p.RuleHealth(t.Context(), home, "pump", time.Time{})
		if err != nil {
			t.Fatal(err)
		}

		for part, want := range map[string]bool{"not a wildcard": enabled, "false does not hold": true, `"unknown" ends the state`: true} {
			if strings.Contains(health.Warning, part) != want {
				t.Errorf("enabled: %t; got %q, want %q: %t", enabled, health.Warning, part, want)
			}
		}
	}
}
