package engine

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay/automation"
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
	r, err := p.inspector().DryRun(t.Context(), caller, home.Name, automation.DryRunRequest{Rule: rule})
	if err != nil || r.UpToSeq != events || r.FromSeq == 0 || r.Counts.Scopes != int(r.Events) || len(r.Summary) != 2 {
		t.Errorf("got %+v, %v; want the newest events", r, err)
	}

	r, err = p.inspector().DryRun(t.Context(), caller, home.Name, automation.DryRunRequest{Rule: rule, FromSeq: 1})
	if err != nil || r.FromSeq != 1 || !strings.Contains(fmt.Sprint(r.Summary), "the counts lack the newest events") {
		t.Errorf("got %+v, %v; want the requested start, and a note about the rest", r, err)
	}
}

func wantSummary(t *testing.T, r automation.DryRunResult, want string) {
	t.Helper()
	equal(t, "summary after the counts", want, strings.Join(r.Summary[1:], " "))
}

func TestDryRunSaysWhenAnEventLastPassed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestEngine(t, 0)
		rule := func(id string) string { return reportRule(","+whereJSON("id", "eq", id), "") }
		wantSummary(t, p.dryRun(rule("7")), "The dry run found no event from a device or an app in this stream.")

		changed := time.Now()
		p.publish(`{"type":"r","id":7,"c":-18}`)
		time.Sleep(75 * time.Hour)
		p.publish(`{"type":"r","id":8}`)

		old := p.dryRun(rule("7"))
		wantSummary(t, old, "An event last passed the filter 3 days ago.")
		equal(t, "last passed", changed.UTC(), old.Counts.LastPassed)

		warm := reportRule(","+whereJSON("id", "eq", "7")+","+whereJSON("c", "gt", "-12"), "")
		equal(t, "age of a test", "The test that c is more than -12 last saw an event 3 days ago.", p.dryRun(warm).Summary[1])
		wantSummary(t, p.dryRun(rule("8")), "An event last passed the filter less than a minute ago.")
	})
}

// The dry run names exactly the sensors for which the saved rule does not fire.
func TestDryRunNamesSilentScopes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestEngine(t, 0)
		rule := strings.Replace(reportRule("", `,"pattern":{"kind":"absence","within":"2h"}`), `"then"`, `"scope":{"fields":["id"]},"then"`, 1)
		p.publish(`{"type":"r","id":"dead"}`, `{"type":"r","id":"back"}`)
		time.Sleep(72 * time.Hour)
		p.publish(`{"type":"r","id":"back"}`)

		const recent = "An event last passed the filter less than a minute ago."
		wantSummary(t, p.dryRun(rule), recent+` Silent already: "dead". Such a sensor is not watched until it reports again.`)
		wantSummary(t, p.dryRun(strings.Replace(rule, `"then"`, `"start":"beginning","then"`, 1)), recent)

		p.play(rule, "3h")
		runs := p.runs()
		if len(runs) != 1 || runs[0].ScopeKey != `["back"]` {
			t.Errorf("runs = %+v, want one for the sensor that came back", runs)
		}
	})
}

func TestDryRunSaysThatANewRuleHasNoState(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestEngine(t, 0)
		rule := reportRule("", `,"pattern":{"kind":"state","for":"10m","is":`+whereJSON("open", "eq", "true")+`}`)
		perDoor := strings.Replace(rule, `"then"`, `"scope":{"fields":["id"]},"then"`, 1)
		p.publish(`{"type":"r","id":"front","open":true}`, `{"type":"r","id":"back","open":true}`)
		time.Sleep(time.Hour)
		p.publish(`{"type":"r","id":"back","open":false}`, `{"type":"r","id":"garage","open":true}`)

		const start, end = "An event last passed the filter less than a minute ago. The condition holds already", ", but the saved rule waits for the next report."
		wantSummary(t, p.dryRun(rule), start+end)
		wantSummary(t, p.dryRun(perDoor), start+` for "front", "garage"`+end)

		p.play(perDoor, "1h")
		equal(t, "runs", 0, len(p.runs()))

		// An edit keeps the garage's wait.
		p.publish(`{"type":"r","id":"garage","open":true}`)
		p.evaluate()
		wantSummary(t, p.dryRun(strings.Replace(perDoor, "10m", "20m", 1)), start+` for "front"`+end)
	})
}

// An edit keeps the deadlines, but does not start from the beginning.
func TestDryRunOfAnEditedAbsence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestEngine(t, 0)
		rule := func(ids, within string) string {
			text := reportRule(","+whereJSON("id", "in", ids), `,"pattern":{"kind":"absence","within":"`+within+`"}`)
			return strings.Replace(text, `"then"`, `"start":"beginning","scope":{"fields":["id"]},"then"`, 1)
		}
		p.play(rule("[1]", "9h"), `{"type":"r","id":1}`, `{"type":"r","id":2}`, "3h", `{"type":"other"}`)

		edited := rule("[1,2]", "2h")
		wantSummary(t, p.dryRun(edited), `An event last passed the filter 3 hours ago. Silent already: "2". Such a sensor is not watched until it reports again.`)

		p.put(edited)
		stop := p.restart()
		time.Sleep(time.Hour)
		stop()
		if runs := p.runs(); len(runs) != 1 || runs[0].ScopeKey != "[1]" {
			t.Errorf("runs = %+v, want one for the sensor that had a deadline", runs)
		}
	})
}

// The sentence follows what the engine does with the installed rule.
func TestDryRunOfAnInstalledState(t *testing.T) {
	const open = `{"type":"r","open":true}`
	state := reportRule("", `,"pattern":{"kind":"state","for":"10m","is":`+whereJSON("open", "eq", "true")+`}`)
	with := func(member string) string { return strings.Replace(state, `"then"`, member+`,"then"`, 1) }
	for name, test := range map[string]struct {
		before []string
		rule   string
		fires  bool
	}{
		"paused":         {[]string{with(`"enabled":false`), open}, state, true},
		"was an absence": {[]string{reportRule("", `,"pattern":{"kind":"absence","within":"1d"}`), open}, state, false},
		"changed start":  {[]string{open, state}, with(`"start":"beginning"`), false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := newTestEngine(t, 0)
				p.play(test.before...)
				summary := fmt.Sprint(p.dryRun(test.rule).Summary)
				equal(t, summary, test.fires, !strings.Contains(summary, "waits for the next report"))

				p.put(test.rule)
				stop := p.restart()
				time.Sleep(time.Hour)
				stop()
				equal(t, "fired", test.fires, len(p.runs()) > 0)
			})
		})
	}
}

// In these cases, the saved rule fires for a sensor that is silent already.
func TestDryRunDeniesNoFiring(t *testing.T) {
	const open = `{"type":"r","id":1,"open":true}`
	perID := func(pattern string) string {
		return strings.Replace(reportRule("", `,"pattern":`+pattern), `"then"`, `"scope":{"fields":["id"]},"then"`, 1)
	}
	absence := perID(`{"kind":"absence","within":"2h"}`)
	state := perID(`{"kind":"state","for":"1d","is":` + whereJSON("open", "eq", "true") + `}`)
	for name, test := range map[string]struct {
		before []string
		rule   string
	}{
		"quiet second stream": {[]string{open, "3h"}, strings.Replace(absence, `"then"`, `"streams":["first","`+home.Name+`"],"then"`, 1)},
		"was a pending state": {[]string{state, open, "3h", `{"type":"other"}`}, absence},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := newTestEngine(t, 0)
				p.play(test.before...)
				wantSummary(t, p.dryRun(test.rule), "An event last passed the filter 3 hours ago.")

				p.put(test.rule)
				stop := p.restart()
				time.Sleep(time.Minute)
				stop()
				equal(t, "runs", 1, len(p.runs()))
			})
		})
	}
}

func TestDryRunSaysThatItSkipsOlderEvents(t *testing.T) {
	p := newTestEngine(t, 0)
	p.publish(`{"type":"r"}`, `{"type":"other"}`)

	r, err := p.inspector().DryRun(t.Context(), caller, home.Name, automation.DryRunRequest{Rule: []byte(reportRule("", "")), FromSeq: 1})
	if err != nil || !strings.HasSuffix(fmt.Sprint(r.Summary), "has not tried the stream's older events.]") {
		t.Errorf("got %q, %v", r.Summary, err)
	}
}
