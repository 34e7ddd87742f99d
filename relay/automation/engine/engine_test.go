package engine

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"hearth/internal/base/clock"
	"hearth/internal/base/testhook"
	"hearth/relay/store"

	"github.com/google/go-cmp/cmp"

	"hearth/internal/testutil/needtest"
)

const (
	onPing = `{"name":"pong","when":{"filter":{"kind":"on","types":["ping"]}},"then":{"action":"note"}}`
	quiet  = `{"name":"quiet","when":{"filter":{"kind":"on","types":["ping"]},"pattern":{"kind":"absence","within":"PT30S"}},"then":{"action":"note"}}`
)

// types returns the event types in the log.
func (p *testEngine) types() (list []string) {
	p.t.Helper()
	for _, e := range p.events() {
		kind, _, _ := strings.Cut(strings.TrimPrefix(e, `{"type":"`), `"`)
		list = append(list, kind)
	}
	return list
}

func equal(t *testing.T, what string, want, got any) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s (-want +got)\n%s", what, diff)
	}
}

// Installing a rule and publishing an event wake the engine without polling, even for a
// stream created later.
func TestWakesOnPublish(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestEngine(t, 0)
		stop := p.start()
		defer stop()
		p.put(onPing)
		synctest.Wait()
		start := time.Now()
		p.publish(`{"type":"ping"}`)
		synctest.Wait()
		p.publish(`{"type":"ping"}`, `{"type":"other"}`)
		synctest.Wait()
		equal(t, "log", []string{"ping", "rule_fired", "ping", "other", "rule_fired"}, p.types())
		equal(t, "elapsed time", time.Duration(0), time.Since(start).Round(time.Second))
		equal(t, "errors", 0, len(p.Troubles()))
	})
}

// An absence fires on time through a rule_due event. No rule matches that event, and a
// replay fires at the same position.
func TestAbsenceOnTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestEngine(t, 0)
		p.put(quiet)
		p.put(`{"name":"any","when":{"filter":{"kind":"on","types":["rule_due"]}},"then":{"action":"note"}}`)
		stop := p.start()
		p.publish(`{"type":"ping"}`)
		synctest.Wait()
		published := p.log()[0].TS
		synctest.Sleep(29 * time.Second)
		equal(t, "before the deadline", []string{"ping"}, p.types())
		synctest.Sleep(2 * time.Second)
		equal(t, "after the deadline", []string{"ping", "rule_due", "rule_fired"}, p.types())
		if late := p.log()[2].TS.Sub(published.Add(30 * time.Second)); late < 0 || late > time.Second {
			t.Errorf("fired %v late, want at most 1s", late)
		}
		equal(t, "rule_due event", fmt.Sprintf(`{"type":"rule_due","rule":"quiet","at":%q}`,
			published.Add(30*time.Second).Format(time.RFC3339Nano)), p.events()[1])
		stop()

		if _, _, err := p.Replay(t.Context(), Replay{Ref: home, Rule: "quiet", Refire: true, Actor: testUser}); err != nil {
			t.Fatal(err)
		}
		p.evaluate()
		runs := p.runs()
		if len(runs) != 2 || runs[0].FiredSeq != 2 || runs[1].FiredSeq != 2 || runs[0].ID == runs[1].ID {
			t.Errorf("got %+v, want two distinct runs fired at 2", runs)
		}
	})
}

// A deadline that passes during downtime fires after the restart.
func TestAbsenceAcrossRestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestEngine(t, 0)
		p.put(quiet)
		stop := p.start()
		p.publish(`{"type":"ping"}`)
		synctest.Wait()
		stop()
		time.Sleep(time.Hour)
		again := &testEngine{Engine: New(Options{Store: p.store, Hub: p.hub, Now: time.Now, Logger: p.logger}), t: t, store: p.store}
		stop = again.start()
		defer stop()
		synctest.Wait()
		equal(t, "log", []string{"ping", "rule_due", "rule_fired"}, p.types())
	})
}

// When the clock is set back an hour, an absence takes as long as before, even across a
// restart.
func TestAbsenceWithClockSetBack(t *testing.T) {
	t.Cleanup(func() { testhook.ClockOffset.Store(0) })
	synctest.Test(t, func(t *testing.T) {
		p := newTestEngine(t, 0)
		p.Engine = New(Options{Store: p.store, Hub: p.hub, Now: clock.Now, Logger: p.logger})
		p.put(quiet)
		stop := p.start()
		p.publish(`{"type":"ping"}`)
		synctest.Wait()
		testhook.ClockOffset.Store(int64(-time.Hour))
		time.Sleep(20 * time.Second)
		stop()
		equal(t, "before the restart", []string{"ping"}, p.types())

		p.Engine = New(Options{Store: p.store, Hub: p.hub, Now: clock.Now, Logger: p.logger})
		stop = p.start()
		defer stop()
		synctest.Sleep(9 * time.Second)
		equal(t, "before the deadline", []string{"ping", "rule_due"}, p.types())
		synctest.Sleep(2 * time.Second)
		equal(t, "after the deadline", []string{"ping", "rule_due", "rule_due", "rule_fired"}, p.types())
	})
}

// More than maxDueScopes simultaneous deadlines all fire, spread over several envelopes.
func TestManyDueScopes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestEngine(t, 0)
		p.put(`{"name":"quiet","when":{"filter":{"kind":"on","types":["ping"]},"pattern":{"kind":"absence","within":"PT30S"}},
			"scope":{"fields":["n"]},"then":{"action":"note"}}`)
		stop := p.start()
		defer stop()
		const scopes = 3*maxDueScopes + 1
		var events []string
		for i := range scopes {
			events = append(events, fmt.Sprintf(`{"type":"ping","n":%d}`, i))
		}
		p.publish(events...)
		synctest.Sleep(31 * time.Second)
		seen := make(map[string]bool)
		for _, r := range p.runs() {
			seen[r.ScopeKey] = true
		}
		equal(t, "fired scopes", scopes, len(seen))
		equal(t, "runs", scopes, len(p.runs()))
		_, s := p.status("quiet")
		equal(t, "waiting scopes", 0, s.Scopes)
	})
}

// A failed evaluation yields a dead letter and rule_errored, and the rule continues. A
// failure on rule_errored yields only a dead letter.
func TestEvaluationErrors(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestEngine(t, 0)
		p.put(`{"name":"scoped","when":{"filter":{"kind":"on","types":["ping"]}},"scope":{"fields":["host"]},"then":{"action":"note"}}`)
		p.put(`{"name":"watch","when":{"filter":{"kind":"on","types":["rule_errored"]}},"scope":{"fields":["host"]},"then":{"action":"note"}}`)
		p.publish(`{"type":"ping"}`, `{"type":"ping","host":"<a>"}`)
		p.evaluate()
		equal(t, "log", []string{"ping", "ping", "rule_errored", "rule_fired"}, p.types())
		equal(t, "correlation of rule_errored", "#1", p.log()[2].Chain)
		if fired := p.events()[3]; !strings.Contains(fired, `"scope":{"host":"<a>"}`) {
			t.Errorf("rule_fired has the wrong scope: %s", fired)
		}
		deadLetters, err := p.store.DeadLetters(t.Context(), home, store.DeadLetterFilter{}, 10)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, l := range deadLetters {
			got = append(got, fmt.Sprintf("%s %d", l.Rule, l.Seq))
		}
		equal(t, "dead letters", []string{"watch 3", "scoped 1"}, got)
	})
}

// Rules that trigger each other stop at the depth limit and report it.
func TestDepthLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestEngine(t, 3)
		for _, name := range []string{"a", "b"} {
			p.put(`{"name":"` + name + `","when":{"filter":{"kind":"on","types":["ping","rule_fired"]}},"then":{"action":"note"}}`)
		}
		p.publish(`{"type":"ping"}`)
		p.evaluate()
		deepest, errored := 0, 0
		types := p.types()
		for i, e := range p.log() {
			deepest = max(deepest, e.Depth)
			if types[i] == "rule_errored" {
				errored++
			}
		}
		equal(t, "maximum depth", 3, deepest)
		equal(t, "rule_errored events", 2, errored)
	})
}

// A new rule starts at the head or the beginning, as configured, and ends up synced.
func TestStartPosition(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestEngine(t, 0)
		p.publish(slices.Repeat([]string{`{"type":"ping"}`}, 2*maxBatch+10)...)
		time.Sleep(time.Second)
		p.put(onPing)
		p.put(`{"name":"all","start":"beginning","when":{"filter":{"kind":"on","types":["ping"]}},"then":{"action":"note"}}`)
		p.evaluate()
		p.publish(`{"type":"ping"}`)
		p.evaluate()
		count := make(map[string]int)
		for _, r := range p.runs() {
			count[r.Rule]++
		}
		equal(t, "runs", map[string]int{"pong": 1, "all": 2*maxBatch + 11}, count)
		for _, rule := range []string{"pong", "all"} {
			head, s := p.status(rule)
			if !s.InStep || s.Cursor != head {
				t.Errorf("rule %s: got %+v, want synced at %d", rule, s, head)
			}
		}
	})
}

// A reinstalled rule starts a new generation. Like a new absence rule, it counts from the
// last matching event.
func TestReinstallArchivedRule(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestEngine(t, 0)
		p.put(quiet)
		p.publish(`{"type":"ping"}`)
		p.evaluate()
		p.archive("quiet")
		p.evaluate()
		_, s := p.status("quiet")
		equal(t, "scopes after archiving", 0, s.Scopes)
		p.publish(`{"type":"ping"}`)
		p.put(quiet)
		stop := p.start()
		defer stop()
		synctest.Sleep(time.Hour)
		equal(t, "log", []string{"ping", "ping", "rule_reset", "rule_due", "rule_fired"}, p.types())
		p.publish(`{"type":"ping"}`)
		synctest.Sleep(time.Hour)
		equal(t, "log", []string{"ping", "ping", "rule_reset", "rule_due", "rule_fired", "ping", "rule_due", "rule_fired"}, p.types())
	})
}

// hookStore calls before once, ahead of the next commit that creates runs.
type hookStore struct {
	Store
	before func() error
}

func (d *hookStore) UpdateAutomation(ctx context.Context, r store.AutomationUpdate) (store.AutomationResult, error) {
	if d.before != nil && len(r.NewRuns) > 0 {
		before := d.before
		d.before = nil
		if err := before(); err != nil {
			return store.AutomationResult{}, err
		}
	}
	return d.Store.UpdateAutomation(ctx, r)
}

// If rules change before a batch commits, the batch is discarded and evaluated with the
// new rules.
func TestRuleChangeDuringBatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestEngine(t, 0)
		p.put(onPing)
		d := &hookStore{Store: p.store}
		p.Engine = New(Options{Store: d, Hub: p.hub, Now: time.Now, Logger: p.logger})
		p.publish(`{"type":"other"}`)
		p.evaluate()
		d.before = func() error {
			p.put(strings.Replace(onPing, "{", `{"enabled":false,`, 1))
			return nil
		}
		p.publish(`{"type":"ping"}`)
		p.evaluate()
		equal(t, "log", []string{"other", "ping"}, p.types())
		_, s := p.status("pong")
		equal(t, "cursor", uint64(1), s.Cursor)
	})
}

// Errors and panics are reported until a retry succeeds.
func TestRetryAfterError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestEngine(t, 0)
		p.put(onPing)
		d := &hookStore{Store: p.store}
		p.Engine = New(Options{Store: d, Hub: p.hub, Now: time.Now, Logger: p.logger})
		full := errors.New("the disk is full")
		panics := func() error { panic("something") }
		stop := p.start()
		defer stop()
		p.publish(`{"type":"other"}`)
		synctest.Wait()
		for _, before := range []func() error{func() error { return full }, panics} {
			d.before = before
			p.publish(`{"type":"ping"}`)
			synctest.Wait()
			if p.Troubles()[home] == nil {
				t.Error("Troubles reports no error")
			}
			synctest.Sleep(2 * minBackoff)
			equal(t, "errors after the retry", 0, len(p.Troubles()))
		}
		equal(t, "log", []string{"other", "ping", "rule_fired", "ping", "rule_fired"}, p.types())
	})
}

// A rule with corrupt state is paused while the others continue. A replay repairs it.
func TestCorruptRuleState(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestEngine(t, 0)
		p.put(onPing)
		p.put(strings.Replace(onPing, `"pong","when":{`, `"twice","when":{"pattern":{"kind":"count","at_least":2,"within":"PT1H"},`, 1))
		p.publish(`{"type":"other"}`)
		p.evaluate()
		_, s := p.status("twice")
		_, err := p.store.UpdateAutomation(t.Context(), store.AutomationUpdate{Ref: home, Rules: []store.RuleProgress{{
			Rule: "twice", Was: s.Progress, Now: s.Progress, States: []store.ScopeState{{Scope: "[]", State: []byte(`{"deadline":1}`)}},
		}}})
		if err != nil {
			t.Fatal(err)
		}
		p.publish(`{"type":"ping"}`, `{"type":"ping"}`)
		p.evaluate()
		equal(t, "log", []string{"other", "ping", "ping", "rule_fired", "rule_fired"}, p.types())
		if _, _, err := p.Replay(t.Context(), Replay{Ref: home, Rule: "twice", Refire: true, Actor: testUser}); err != nil {
			t.Fatal(err)
		}
		p.evaluate()
		equal(t, "runs", 3, len(p.runs()))
	})
}

// Results too large for one commit are split, and each rule fires once per event.
func TestOversizedBatchIsSplit(t *testing.T) {
	needtest.Long(t, "writes many megabytes")
	synctest.Test(t, func(t *testing.T) {
		p := newTestEngine(t, 0)
		const numRules = 450
		for i := range numRules {
			p.put(fmt.Sprintf(`{"name":"r%03d","when":{"filter":{"kind":"on","types":["ping"]}},"scope":{"fields":["text"]},"then":{"action":"note"}}`, i))
		}
		long := strings.Repeat("x", 4000)
		p.publish(`{"type":"ping","text":"`+long+`"}`, `{"type":"ping","text":"`+long+`"}`)
		p.evaluate()
		seen := make(map[string]bool)
		for _, e := range p.events() {
			if seen[e] {
				t.Fatalf("duplicate event: %.200s", e)
			}
			seen[e] = !strings.HasPrefix(e, `{"type":"ping"`)
		}
		head, s := p.status("r000")
		equal(t, "head", uint64(2+2*numRules), head)
		equal(t, "cursor", head, s.Cursor)
	})
}

func TestOpaqueStreamIsIgnored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := openTestEngine(t, filepath.Join(t.TempDir(), "hearth.db"), 0)
		p.put(onPing)
		p.append("entry")
		p.evaluate()
		head, s := p.status("pong")
		if head != 1 || s.Definition != "" {
			t.Errorf("head = %d, status = %+v, want 1 and no progress", head, s)
		}
	})
}
