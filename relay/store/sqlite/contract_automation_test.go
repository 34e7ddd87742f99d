package sqlite_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// wantRefusedUpdate checks that UpdateAutomation returns want and changes nothing.
func wantRefusedUpdate[E error](t testing.TB, s *testStore, r store.AutomationUpdate, want E) {
	t.Helper()
	before := s.automations(t, r.Ref)
	done, err := s.UpdateAutomation(t.Context(), r)
	wantEqualError(t, err, want)
	equal(t, "result of a refused update", store.AutomationResult{}, done)
	equal(t, "state after a refused update", before, s.automations(t, r.Ref))
}

// refusalCheck checks that an update is refused with a specific error.
type refusalCheck func(testing.TB, store.AutomationUpdate)

func refusedWith[E error](s *testStore, want E) refusalCheck {
	return func(t testing.TB, r store.AutomationUpdate) {
		t.Helper()
		wantRefusedUpdate(t, s, r, want)
	}
}

// automationState is the automation state of a stream and its space.
type automationState struct {
	Head        uint64
	Rules       []store.Rule
	Revision    uint64
	Standing    store.Standing
	Deadlines   []sqlite.Deadline
	Runs        []store.RuleRun
	Due         []store.RuleRun
	DeadLetters []store.DeadLetter
	Schedules   []store.Schedule
}

func (s *testStore) automations(t testing.TB, ref store.Ref) (a automationState) {
	t.Helper()
	states, err := s.Heads(t.Context(), ref.Space, []string{ref.Name})
	errs := []error{err}
	note := func(err error) { errs = append(errs, err) }
	a.Head = states[0].Head
	a.Rules, a.Revision, err = s.Rules(t.Context(), ref.Space)
	note(err)
	a.Standing, err = s.Standing(t.Context(), ref)
	note(err)
	a.Deadlines, err = s.Deadlines(t.Context())
	note(err)
	list, err := s.RuleRuns(t.Context(), ref, store.RunFilter{}, noLimit)
	note(err)
	for _, r := range list {
		whole, err := s.RuleRun(t.Context(), ref, r.ID)
		note(err)
		a.Runs = append(a.Runs, whole)
	}
	a.Due, _, err = s.DueRuns(t.Context(), store.Due{At: farFuture, Each: noLimit})
	note(err)
	a.DeadLetters, err = s.DeadLetters(t.Context(), ref, store.DeadLetterFilter{}, noLimit)
	note(err)
	a.Schedules, err = s.Schedules(t.Context(), ref.Space)
	note(err)
	unsuccessful, err := s.Unsuccessful(t.Context())
	note(err)
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}

	want := len(a.DeadLetters) > 0 || slices.ContainsFunc(list, func(r store.RuleRun) bool { return r.Status != store.Succeeded })
	equal(t, "listed as unsuccessful", want, slices.Contains(unsuccessful, ref))
	return a
}

// Fixed times with microsecond precision.
var (
	baseTime  = time.Date(2026, 11, 30, 11, 2, 48, 123_456_000, time.UTC)
	farFuture = baseTime.AddDate(100, 0, 0)
)

// install returns an update that creates a rule.
func install(ref store.Ref, rule string) store.AutomationUpdate {
	return store.AutomationUpdate{Ref: ref, Rule: &store.Rule{Name: rule, Version: 1, Spec: []byte(`{"name":"` + rule + `"}`)}}
}

// startWithRules opens a store with a stream of three events, and rules that have
// evaluated the first.
func startWithRules(t testing.TB, open opener, rules ...string) (*testStore, store.Ref) {
	t.Helper()
	s, ref := start(t, open), named("orders")
	publish(t, s, publishTo(ref, newEvent("a", "first"), newEvent("b"), newEvent("c")))
	for _, rule := range rules {
		applyUpdate(t, s, install(ref, rule))
		applyUpdate(t, s, store.AutomationUpdate{Ref: ref, Rules: []store.RuleProgress{{Rule: rule, Now: firstProgress}}})
	}
	return s, ref
}

// firstProgress is the progress of a rule that has evaluated one event.
var firstProgress = store.Progress{Cursor: 1, Definition: "d"}

// automationEvent returns an event of the system actor with an optional ID.
func automationEvent(ref store.Ref, text string, id ...string) store.ReservedEvent {
	e := newEvent(text, id...)
	return store.ReservedEvent{
		ID: e.ID, JSON: e.JSON,
		Origin: fmt.Appendf(nil, `"stream_id":%q,"actor":{"kind":"system","name":"reactor"},"causation":{"for":%q}`, ref.Name, text),
	}
}

// newRuleRun returns a pending, ordered run.
func newRuleRun(rule, id string, seq uint64) store.RuleRun {
	return store.RuleRun{
		ID: id, Rule: rule, ScopeKey: `["auth"]`, Scope: []byte(`{"service":"auth"}`), FiredSeq: seq, Matched: []uint64{1, seq},
		Chain: "first", Depth: 2, Ordered: true, Active: new(seq%2 == 1), CausedAt: time.UnixMicro(7).UTC(),
	}
}

// All parts of an update are stored together and survive a restart. Each event keeps its
// own origin and chain.
func testUpdateAutomation(t *testing.T, open opener) {
	s, ref := startWithRules(t, open, "alarm")
	before := s.publishedHeads()
	in := automationEvent(ref, "fired")
	in.Chain = "first"
	moved := store.Progress{InStep: true, Generation: 3, Definition: "e", SilentThrough: 2}
	run := newRuleRun("alarm", "fir_1", 2)
	done := applyUpdate(t, s, store.AutomationUpdate{
		Ref:    ref,
		Stream: &store.StreamProgress{Was: 0, Now: 3},
		Rules: []store.RuleProgress{{Rule: "alarm", Was: firstProgress, Now: moved, States: []store.ScopeState{
			{Scope: `["auth"]`, State: []byte(`{"a":1}`), Deadline: baseTime}, {Scope: `[]`, State: []byte(`{}`)},
		}}},
		NewRuns:     []store.RuleRun{run},
		DeadLetters: []store.DeadLetter{{Rule: "alarm", Seq: 3, Error: "no field", Reason: "r"}},
		Rule:        &store.Rule{Name: "other", Version: 1, Spec: []byte(`{}`), Provenance: []byte(`{"by":"hand"}`), Actor: []byte(`{"kind":"user"}`)},
		Events:      []store.ReservedEvent{in, automationEvent(ref, "tick", "tick-1"), automationEvent(ref, "again", "tick-1"), automationEvent(ref, "known", "first")},
	})
	stream := s.stream(t, ref)
	equal(t, "result", store.AutomationResult{
		At: done.Runs[0].UpdatedAt, Stream: stream.Identity, First: 4, Last: 5, Runs: done.Runs,
		Events: []store.Published{{Seq: 4, ID: done.Events[0].ID}, {Seq: 5, ID: "tick-1"}, {Seq: 5, ID: "tick-1", Duplicate: true}, {Seq: 1, ID: "first", Duplicate: true}},
	}, done)
	equal(t, "published heads", []store.Moved{{
		Ref: ref, Stream: stream.Identity, Head: 5, Kind: store.Events, Before: 3,
	}}, s.publishedHeads()[len(before):])
	check := func() {
		t.Helper()
		list := s.envelopes(t, ref)[3:]
		equal(t, "events", []string{"fired", "tick"}, eventTexts(t, list))
		equal(t, "correlation IDs", []string{`"first"`, `"tick-1"`}, []string{string(list[0].CorrelationID), string(list[1].CorrelationID)})
		equal(t, "causations", []string{`{"for":"fired"}`, `{"for":"tick"}`}, []string{string(list[0].Causation), string(list[1].Causation)})
		equal(t, "actor", `{"kind":"system","name":"reactor"}`, string(list[0].Actor))

		a := s.automations(t, ref)
		moved.Cursor = 3
		equal(t, "evaluation status", store.Standing{Cursor: 3, Head: 5, Rules: []store.RuleStanding{{
			Rule: "alarm", Progress: moved, Scopes: 2, DeadLetters: 1, Waiting: 1, LastSeq: 2, LastRun: a.Runs[0].CreatedAt,
		}}}, a.Standing)
		equal(t, "deadlines", []sqlite.Deadline{{Ref: ref, Rule: "alarm", At: baseTime}}, a.Deadlines)
		want := run
		want.Ref, want.Number, want.Epoch, want.CreatedAt, want.UpdatedAt = ref, done.Runs[0].Number, 1, a.Runs[0].CreatedAt, a.Runs[0].UpdatedAt
		equal(t, "stored runs", []store.RuleRun{want}, a.Runs)
		equal(t, "returned runs", done.Runs, a.Runs)
		equal(t, "due runs", a.Runs, a.Due)
		equal(t, "dead letters", []store.DeadLetter{{
			Number: a.DeadLetters[0].Number, Rule: "alarm", Seq: 3, Error: "no field", Reason: "r", At: a.DeadLetters[0].At, Stream: ref,
		}}, a.DeadLetters)
		equal(t, "rules", []string{"alarm", "other"}, []string{a.Rules[0].Name, a.Rules[1].Name})
	}
	check()
	s.reopen(t)
	check()
}

// An update with a failed precondition is refused entirely, and the error names the
// cause.
func testUpdateAutomationStale(t *testing.T, open opener) {
	s, ref := startWithRules(t, open, "alarm")
	applyUpdate(t, s, store.AutomationUpdate{
		Ref: ref, Stream: &store.StreamProgress{Now: 2}, NewRuns: []store.RuleRun{newRuleRun("alarm", "fir_1", 2), newRuleRun("alarm", "fir_2", 3)},
		DeadLetters: []store.DeadLetter{{Rule: "alarm", Seq: 1, Error: "e"}},
		Schedule:    &store.ScheduleChange{Name: "daily", Spec: []byte("{}"), Tick: baseTime},
	})
	_, revision, err := s.Rules(t.Context(), ref.Space)
	if err != nil {
		t.Fatal(err)
	}
	ahead := firstProgress
	ahead.Cursor = 2
	stale := func(what, name string) refusalCheck {
		return refusedWith(s, &store.StaleError{Ref: ref, What: what, Name: name})
	}
	running := store.RuleRun{ID: "fir_2", Status: store.Running}
	for _, c := range []struct {
		name   string
		change func(r *store.AutomationUpdate)
		want   refusalCheck
	}{
		{"stale stream cursor", func(r *store.AutomationUpdate) { r.Stream = &store.StreamProgress{Was: 1, Now: 3} }, stale("stream", "")},
		{"stale revision", func(r *store.AutomationUpdate) { r.Revision = revision + 1 }, stale("rules", "")},
		{"stale rule cursor", func(r *store.AutomationUpdate) {
			r.Rules = []store.RuleProgress{{Rule: "alarm", Was: ahead, Now: ahead}}
		}, stale("rule", "alarm")},
		{"progress exists", func(r *store.AutomationUpdate) { r.Rules = []store.RuleProgress{{Rule: "alarm", Now: firstProgress}} }, stale("rule", "alarm")},
		{
			"progress of unknown rule", func(r *store.AutomationUpdate) { r.Rules = []store.RuleProgress{{Rule: "none", Now: firstProgress}} },
			refusedWith(s, &store.UnknownRuleError{Name: "none"}),
		},
		{"version exists", func(r *store.AutomationUpdate) { r.Rule = &store.Rule{Name: "alarm", Version: 1, Spec: []byte("{}")} }, stale("rule", "alarm")},
		{"version skipped", func(r *store.AutomationUpdate) { r.Rule = &store.Rule{Name: "alarm", Version: 3, Spec: []byte("{}")} }, stale("rule", "alarm")},
		{"archive unknown rule", func(r *store.AutomationUpdate) {
			r.Rule = &store.Rule{Name: "none", Version: 1, Spec: []byte("{}"), Archived: true}
		}, refusedWith(s, &store.UnknownRuleError{Name: "none"})},
		{"run exists", func(r *store.AutomationUpdate) { r.NewRuns = []store.RuleRun{newRuleRun("alarm", "fir_1", 3)} }, stale("run", "fir_1")},
		{
			"run of unknown rule", func(r *store.AutomationUpdate) { r.NewRuns = []store.RuleRun{newRuleRun("none", "fir_3", 3)} },
			refusedWith(s, &store.UnknownRuleError{Name: "none"}),
		},
		{"stale run epoch", func(r *store.AutomationUpdate) {
			r.Runs = []store.RunChange{{ID: "fir_1", Status: store.Cancelled, Was: 2}}
		}, stale("run", "fir_1")},
		{"start run out of order", func(r *store.AutomationUpdate) { r.Runs = []store.RunChange{{RuleRun: running, Was: 1}} }, stale("run", "fir_2")},
		{"renew pending run", func(r *store.AutomationUpdate) { r.Runs = []store.RunChange{{RuleRun: running, Was: 1, Renew: true}} }, stale("run", "fir_2")},
		{
			"unknown run", func(r *store.AutomationUpdate) {
				r.Runs = []store.RunChange{{ID: "fir_9", Was: 1}}
			},
			refusedWith(s, &store.UnknownRunError{Ref: ref, ID: "fir_9"}),
		},
		{"unknown dead letter", func(r *store.AutomationUpdate) { r.Settled = []uint64{99} }, refusedWith(s, &store.UnknownDeadLetterError{Ref: ref, Number: 99})},
		{
			"dead letter of unknown rule", func(r *store.AutomationUpdate) { r.DeadLetters = []store.DeadLetter{{Rule: "none", Seq: 1}} },
			refusedWith(s, &store.UnknownRuleError{Name: "none"}),
		},
		{"stale tick", func(r *store.AutomationUpdate) { r.Schedule = &store.ScheduleChange{Name: "daily", Tick: farFuture} }, stale("schedule", "daily")},
		{
			"unknown schedule", func(r *store.AutomationUpdate) { r.Schedule = &store.ScheduleChange{Name: "none", Drop: true} },
			refusedWith(s, &store.UnknownScheduleError{Name: "none"}),
		},
	} {
		// Include valid changes, none of which may be applied.
		r := store.AutomationUpdate{
			Ref: ref, Revision: revision, Stream: &store.StreamProgress{Was: 2, Now: 3},
			Rules: []store.RuleProgress{{Rule: "alarm", Was: firstProgress, Now: store.Progress{InStep: true, Definition: "e"}, States: []store.ScopeState{
				{Scope: "[]", State: []byte("{}")},
			}}},
			NewRuns:     []store.RuleRun{newRuleRun("alarm", "fir_7", 3)},
			DeadLetters: []store.DeadLetter{{Rule: "alarm", Seq: 2, Error: "e"}},
			Rule:        &store.Rule{Name: "new", Version: 1, Spec: []byte("{}")},
			Schedule:    &store.ScheduleChange{Name: "weekly", Spec: []byte("{}"), Tick: baseTime},
			Events:      []store.ReservedEvent{automationEvent(ref, "event")},
		}
		c.change(&r)
		t.Run(c.name, func(t *testing.T) { c.want(t, r) })
	}
	// A run's dead letter cannot be deleted directly.
	applyUpdate(t, s, store.AutomationUpdate{Ref: ref, Runs: []store.RunChange{{ID: "fir_1", Status: store.DeadLettered, Error: "e", Was: 1}}})
	deadLetters, err := s.DeadLetters(t.Context(), ref, store.DeadLetterFilter{}, 1)
	if err != nil || deadLetters[0].RunID != "fir_1" {
		t.Fatalf("got %+v, %v, want the dead letter of fir_1", deadLetters, err)
	}
	stale("letter", fmt.Sprint(deadLetters[0].Number))(t, store.AutomationUpdate{Ref: ref, Settled: []uint64{deadLetters[0].Number}})
}

// An update with a command runs once. Its result is saved, but a StaleError is not.
func testUpdateAutomationCommand(t *testing.T, open opener) {
	s, ref := startWithRules(t, open)
	command := store.Command{Space: ref.Space, Actor: "user:local", Stream: ref.Name, ID: "cmd_1"}
	r := store.AutomationUpdate{
		Ref: ref, Command: &command, Rule: &store.Rule{Name: "alarm", Version: 2, Spec: []byte("{}")}, Events: []store.ReservedEvent{automationEvent(ref, "installed")},
		Result: func(r store.AutomationResult) []byte { return fmt.Appendf(nil, `{"outcome":{"seq":%d}}`, r.First) },
	}
	wantRefusedUpdate(t, s, r, &store.StaleError{Ref: ref, What: "rule", Name: "alarm"})
	if _, found, err := s.SavedResult(t.Context(), command); found || err != nil {
		t.Errorf("Recall of the refused command found a result or failed: %v", err)
	}
	r.Rule.Version = 1
	first := applyUpdate(t, s, r)
	equal(t, "first result", uint64(4), first.First)
	for range 2 {
		equal(t, "repeated result", store.AutomationResult{Earlier: []byte(`{"outcome":{"seq":4}}`)}, applyUpdate(t, s, r))
		equal(t, "events", 4, len(s.envelopes(t, ref)))
		s.reopen(t)
	}
}
