package sqlite_test

import (
	"strings"
	"testing"

	"hearth/relay/store"
)

// Only per-stream state needs an existing stream. Events create the stream.
func testUpdateAutomationWithoutStream(t *testing.T, open opener) {
	s := start(t, open)
	ref, other := named("nowhere"), named("notes")
	equal(t, "state of a missing stream", automationState{}, s.automations(t, ref))
	wantRefusedUpdate(t, s, store.AutomationUpdate{Ref: ref, Stream: &store.StreamProgress{Now: 1}}, &store.NotFoundError{Ref: ref})
	wantRefusedUpdate(t, s, store.AutomationUpdate{Ref: ref, NewRuns: []store.RuleRun{newRuleRun("alarm", "fir_1", 1)}}, &store.NotFoundError{Ref: ref})
	applyUpdate(t, s, install(ref, "alarm"))
	s.wantNoStream(t, ref)
	r := install(ref, "other")
	r.Events = []store.ReservedEvent{automationEvent(ref, "installed")}
	if done := applyUpdate(t, s, r); done.First != 1 || done.Stream != s.stream(t, ref).Identity {
		t.Errorf("got %+v, want position 1 of the new stream", done)
	}
	s.write(t, other, batch(0, "opaque"))
	_, err := s.UpdateAutomation(t.Context(), store.AutomationUpdate{Ref: other, Events: []store.ReservedEvent{automationEvent(other, "a")}})
	wantEqualError(t, err, &store.WrongKindError{Ref: other, Kind: store.Entries})
	nothing := applyUpdate(t, s, store.AutomationUpdate{Ref: ref})
	equal(t, "empty update", store.AutomationResult{At: nothing.At, Stream: s.stream(t, ref).Identity}, nothing)
}

// Invalid updates are rejected and change nothing.
func testUpdateAutomationMalformed(t *testing.T, open opener) {
	s, ref := startWithRules(t, open, "alarm")
	long := strings.Repeat("x", store.MaxRunText+1)
	before := s.automations(t, ref)
	for name, r := range map[string]store.AutomationUpdate{
		"event without type":       {Events: []store.ReservedEvent{{Origin: automationEvent(ref, "").Origin, JSON: []byte("{}")}}},
		"event of another stream":  {Events: []store.ReservedEvent{automationEvent(named("other"), "a")}},
		"rule without name":        {Rule: &store.Rule{Version: 1, Spec: []byte("{}")}},
		"rule without spec":        {Rule: &store.Rule{Name: "a", Version: 1}},
		"rule too large":           {Rule: &store.Rule{Name: "a", Version: 1, Spec: make([]byte, store.MaxSpec+1)}},
		"no definition":            {Rules: []store.RuleProgress{{Rule: "alarm", Was: firstProgress}}},
		"duplicate rule":           {Rules: []store.RuleProgress{{Rule: "alarm", Was: firstProgress, Now: firstProgress}, {Rule: "alarm", Was: firstProgress, Now: firstProgress}}},
		"rule cursor past head":    {Rules: []store.RuleProgress{{Rule: "alarm", Was: firstProgress, Now: store.Progress{Cursor: 4, Definition: "d"}}}},
		"rule cursor decreases":    {Rules: []store.RuleProgress{{Rule: "alarm", Was: firstProgress, Now: store.Progress{Definition: "d"}}}},
		"stream cursor past head":  {Stream: &store.StreamProgress{Now: 4}},
		"empty scope":              {Rules: []store.RuleProgress{{Rule: "alarm", Was: firstProgress, Now: firstProgress, States: []store.ScopeState{{State: []byte("{}")}}}}},
		"new run is running":       {NewRuns: []store.RuleRun{{ID: "a", Rule: "alarm", ScopeKey: "[]", Scope: []byte("{}"), FiredSeq: 1, Status: store.Running}}},
		"run without position":     {NewRuns: []store.RuleRun{{ID: "a", Rule: "alarm", ScopeKey: "[]", Scope: []byte("{}")}}},
		"duplicate run":            {NewRuns: []store.RuleRun{newRuleRun("alarm", "a", 1), newRuleRun("alarm", "a", 1)}},
		"error too long":           {DeadLetters: []store.DeadLetter{{Rule: "alarm", Seq: 1, Error: long}}},
		"dead letter with run ID":  {DeadLetters: []store.DeadLetter{{Rule: "alarm", Seq: 1, RunID: "a"}}},
		"update and drop schedule": {Schedule: &store.ScheduleChange{Name: "a", Spec: []byte("{}"), Drop: true}},
		"update too large":         {Rules: []store.RuleProgress{{Rule: "alarm", Was: firstProgress, Now: firstProgress, States: []store.ScopeState{{Scope: "[]", State: make([]byte, store.MaxAutomationUpdate)}}}}},
	} {
		r.Ref = ref
		if done, err := s.UpdateAutomation(t.Context(), r); err == nil {
			t.Errorf("%s: got %+v, want an error", name, done)
		}
	}
	equal(t, "state", before, s.automations(t, ref))
}
