package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"

	"hearth/relay/automation"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

var caller = automation.Caller{Space: home.Space, Actor: testUser}

func (p *testEngine) inspector() *Inspector {
	return NewInspector(Options{Store: p.store, Now: time.Now})
}

// explain explains an event of the test stream.
func (p *testEngine) explain(rule string, seq uint64) automation.Explanation {
	p.t.Helper()
	x, err := p.inspector().Explain(p.t.Context(), caller, home.Name, rule, seq)
	if err != nil {
		p.t.Fatal(err)
	}
	return x
}

// Explanations match what a running engine did, even while a rule is changed, disabled
// and enabled. A dry run of an unchanged rule finds the same number of firings.
func TestAnalystMatchesEngine(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		kinds := rapid.SliceOfN(rapid.SampledFrom([]string{"ping", "pong", "other"}), 1, 8).Draw(rt, "types")
		numbers := rapid.SliceOfN(rapid.IntRange(0, 1), len(kinds), len(kinds)).Draw(rt, "numbers")
		edits := rapid.SliceOfN(rapid.SampledFrom([]string{"", "", "", "off", "on", "change"}), len(kinds), len(kinds)).Draw(rt, "edits")
		specs := rapid.Permutation(sampleRules).Draw(rt, "rules")[:3]
		edited := specs[0]
		var diff string
		synctest.Test(t, func(t *testing.T) {
			p := newTestEngine(t, 0)
			for _, r := range specs {
				p.put(r)
			}
			stop := p.start()
			defer stop()
			changed := ""
			for i, kind := range kinds {
				p.publish(fmt.Sprintf(`{"type":%q,"n":%d,"m":%d}`, kind, numbers[i], i%2))
				time.Sleep(10 * time.Second) // no deadline falls on this instant
				switch edits[i] {
				case "off":
					changed = p.put(strings.Replace(edited, `{`, `{"enabled":false,`, 1))
				case "on":
					changed = p.put(edited)
				case "change":
					edited = strings.Replace(edited, `"when":{`, `"when":{"throttle":{"at_most":3,"per":"PT1H"},`, 1)
					if strings.Count(edited, "throttle") > 1 {
						edited = strings.Replace(edited, `"throttle":{"at_most":3,"per":"PT1H"},`, "", 1)
					}
					changed = p.put(edited)
				}
				synctest.Sleep(50 * time.Second) // a deadline can fall on this instant
			}
			diff = p.diffAnalyst(specs, changed)
		})
		if diff != "" {
			rt.Fatal(diff)
		}
	})
}

// diffAnalyst describes the first difference between the inspector and the recorded runs,
// or returns "". The rule named changed is not dry-run.
func (p *testEngine) diffAnalyst(specs []string, changed string) string {
	recorded := make(map[string][]string)
	for _, run := range p.runs() {
		recorded[run.Rule] = append(recorded[run.Rule], fmt.Sprint(run.ID, run.FiredSeq, run.ScopeKey, run.Matched))
	}
	log := p.log()
	for _, text := range specs {
		rule, err := rules.Parse([]byte(text))
		if err != nil {
			p.t.Fatal(err)
		}
		var explained []string
		for _, e := range log {
			x := p.explain(rule.Name, e.Seq)
			for _, f := range x.Firings {
				explained = append(explained, fmt.Sprint(f.FiringID, f.Seq, f.ScopeKey, f.Matched))
			}
			if x.Partial || x.Detail == "" {
				return fmt.Sprintf("%+v", x)
			}
		}
		if !slices.Equal(recorded[rule.Name], explained) {
			return fmt.Sprintf("%s: want firings\n%q\nexplained firings\n%q", rule.Name, recorded[rule.Name], explained)
		}
		if rule.Name == changed {
			continue
		}
		r, err := p.inspector().DryRun(p.t.Context(), caller, home.Name, automation.DryRunRequest{Rule: []byte(text)})
		if err != nil {
			p.t.Fatal(err)
		}
		if r.Fired != len(explained) || r.UpToSeq != uint64(len(log)) {
			return fmt.Sprintf("%s: want %d firings, dry run returned %+v", rule.Name, len(explained), r)
		}
	}
	return ""
}

// Each stage has a detail text that gives the reason.
func TestExplainStages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestEngine(t, 0)
		p.put(`{"name":"loud","when":{"filter":{"kind":"all","of":[{"kind":"on","types":["error"]},{"kind":"where","field":"level","op":"ge","value":5}]},
			"dedupe":{"key":["id"],"within":"PT1M"},"pattern":{"kind":"count","at_least":2,"within":"PT1H"},"throttle":{"at_most":1,"per":"P1D"}},
			"scope":{"fields":["host"]},"then":{"action":"note"}}`)
		events := []struct{ event, stage, detail string }{
			{`{"type":"ok"}`, "filtered", `type is "ok", expected "error"`},
			{`{"type":"error","level":3}`, "filtered", `"level" is 3, expected at least 5`},
			{`{"type":"error"}`, "filtered", `field "level" is missing`},
			{`{"type":"error","level":5}`, "failed", `no field "host"`},
			{`{"type":"error","level":5,"host":"a","id":1}`, "held", "1 of 2 events within PT1H"},
			{`{"type":"error","level":5,"host":"a","id":1}`, "deduped", "less than PT1M earlier"},
			{`{"type":"error","level":5,"host":"b","id":1}`, "held", "1 of 2"},
			{`{"type":"error","level":5,"host":"a","id":2}`, "fired", "the rule fired"},
			{`{"type":"error","level":5,"host":"a","id":3}`, "held", "1 of 2"},
			{`{"type":"error","level":5,"host":"a","id":4}`, "throttled", "limit of 1 per P1D"},
		}
		for _, e := range events {
			p.publish(e.event)
		}
		p.evaluate()
		for i, want := range events {
			x := p.explain("loud", uint64(i+1))
			if x.Stage != want.stage || !strings.Contains(x.Detail, want.detail) || x.Partial {
				t.Errorf("%s: %+v", want.event, x)
			}
		}
		equal(t, "firing ID", p.runs()[0].ID, p.explain("loud", 8).Firings[0].FiringID)
		equal(t, "event about the rule", "own", p.explain("loud", 11).Stage)
		p.publish(`{"type":"ok"}`)
		equal(t, "event not evaluated yet", "unseen", p.explain("loud", uint64(len(p.log()))).Stage)
		time.Sleep(time.Hour)
		p.put(strings.Replace(onPing, "pong", "late", 1))
		p.evaluate()
		equal(t, "event before the rule", "unseen", p.explain("late", 1).Stage)
		_, err := p.inspector().Explain(t.Context(), caller, home.Name, "loud", 1000)
		if _, missing := errors.AsType[*store.NotFoundError](err); !missing {
			t.Errorf("unknown event: got %v, want NotFoundError", err)
		}
		_, err = p.inspector().Explain(t.Context(), caller, home.Name, "none", 1)
		if _, missing := errors.AsType[*store.UnknownRuleError](err); !missing {
			t.Errorf("unknown rule: got %v, want UnknownRuleError", err)
		}
	})
}

// No version evaluates the events between a change and the reset that follows it.
func TestExplainBetweenChangeAndReset(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestEngine(t, 0)
		p.put(absenceRule("ping", "1d", "", ""))
		p.publish(`{"type":"ping"}`)
		p.evaluate()
		time.Sleep(time.Hour)
		p.put(absenceRule("ping", "1m", "", ""))
		p.publish(`{"type":"other"}`)
		p.evaluate()
		equal(t, "before the change", "held", p.explain("a", 1).Stage)
		equal(t, "after the change", "unseen", p.explain("a", 2).Stage)
		equal(t, "difference", "", p.diffAnalyst([]string{absenceRule("ping", "1m", "", "")}, "a"))
	})
}

// Explain reads only as far back as earlier events can affect the result.
func TestExplainLookBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestEngine(t, 0)
		const pair = `{"name":"pair","when":{"filter":{"kind":"on","types":["ping"]},"pattern":{"kind":"count","at_least":2,"within":"PT1M"}},"then":{"action":"note"}}`
		p.put(pair)
		p.publish(slices.Repeat([]string{`{"type":"ping"}`}, 1101)...)
		time.Sleep(time.Hour)
		p.publish(`{"type":"ping"}`, `{"type":"ping"}`)
		p.evaluate()
		equal(t, "after a gap", fmt.Sprint("fired", 102, false), func() string {
			x := p.explain("pair", 1103)
			return fmt.Sprint(x.Stage, x.FromSeq, x.Partial)
		}())
		equal(t, "without a gap", fmt.Sprint("held", 0, false), func() string {
			x := p.explain("pair", 1101)
			return fmt.Sprint(x.Stage, x.FromSeq, x.Partial)
		}())
	})
}

// The owner does not wait for the analyses of other clients.
func TestAnalystOwnerSlot(t *testing.T) {
	p := newTestEngine(t, 0)
	a := p.inspector()
	release, err := a.acquire(t.Context(), caller)
	if err != nil {
		t.Fatal(err)
	}
	defer release()
	owner := caller
	owner.Owner = true
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	rule := automation.DryRunRequest{Rule: []byte(sampleRules[0])}
	if _, err := a.DryRun(t.Context(), owner, home.Name, rule); err != nil {
		t.Errorf("owner: %v", err)
	}
	if _, err := a.DryRun(ctx, caller, home.Name, rule); !errors.Is(err, context.Canceled) {
		t.Errorf("other client: got %v, want context.Canceled", err)
	}
}

// A dry run evaluates an uninstalled rule, fires absences at their deadlines and writes
// nothing.
func TestDryRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestEngine(t, 0)
		p.publish(`{"type":"ping"}`)
		first := p.log()[0].TS
		time.Sleep(time.Minute)
		p.publish(`{"type":"other"}`, `{"type":"ping"}`)
		time.Sleep(time.Minute)
		p.publish(`{"type":"ping"}`)
		time.Sleep(time.Second)
		r, err := p.inspector().DryRun(t.Context(), caller, home.Name, automation.DryRunRequest{Rule: []byte(quiet)})
		if err != nil {
			t.Fatal(err)
		}
		equal(t, "firings", 2, r.Fired)
		equal(t, "when", first.Add(30*time.Second), r.Firings[0].At)
		equal(t, "next deadline", p.log()[3].TS.Add(30*time.Second), *r.Due)
		equal(t, "start time", first, r.Since)
		time.Sleep(time.Hour)
		r, err = p.inspector().DryRun(t.Context(), caller, home.Name, automation.DryRunRequest{Rule: []byte(quiet), FromSeq: 3})
		if err != nil {
			t.Fatal(err)
		}
		equal(t, "dry run after the deadline", []any{1, uint64(1), uint64(4), true}, []any{r.Fired, r.Events, r.UpToSeq, r.Due == nil})
		equal(t, "log length", 4, len(p.log()))

		_, err = p.inspector().DryRun(t.Context(), caller, home.Name, automation.DryRunRequest{Rule: []byte(`{"name":"x"}`)})
		if _, invalid := errors.AsType[*rules.InvalidError](err); !invalid {
			t.Errorf("invalid rule: got %v, want InvalidError", err)
		}
	})
}
