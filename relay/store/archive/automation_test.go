package archive_test

import (
	"bytes"
	"errors"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"hearth/relay/store"
	"hearth/relay/store/archive"
)

// drawAutomation generates a random subset of a stream's automation records, in store
// order.
func drawAutomation(t *rapid.T, s store.Stream) (list []store.AutomationRecord) {
	if s.Kind != store.Events {
		return nil
	}
	at := time.UnixMicro(rapid.Int64Range(1, 1<<50).Draw(t, "at")).UTC()
	state := store.ScopeState{Scope: "[]", State: rapid.SliceOfN(rapid.Byte(), 1, 9).Draw(t, "state"), Deadline: at}
	for _, c := range []store.AutomationRecord{
		{Evaluated: &store.Evaluated{Cursor: s.Head}},
		{Progress: &store.ProgressRecord{Rule: "a", InStep: true, Cursor: 1, Generation: 2, Definition: "d", SilentThrough: 3}},
		{State: &store.StateRecord{Rule: "a", ScopeState: state}},
		{Run: &store.RuleRun{
			Active: new(false), CausedAt: at, Requeued: true,
			Number: 7, ID: "fir_1", Rule: "a", ScopeKey: "[]", Scope: []byte("{}"), FiredSeq: 1, Matched: []uint64{1}, Chain: "c", Depth: 1, CreatedAt: at,
			Ordered: true, Blocks: true, Status: store.DeadLettered, Epoch: 3, Tried: 1, UpdatedAt: at, Error: "e", Reason: "r", Step: "s", Checkpoints: 1,
			Checkpoint: []byte("{}"), Output: []byte("1"), Attempts: []store.Attempt{{Number: 1, Started: at, Ended: at, Error: "e", Reason: "r"}},
		}},
		{DeadLetter: &store.DeadLetter{Number: 3, Rule: "a", Seq: 1, RunID: "fir_1", Error: "e", Reason: "r", At: at}},
	} {
		if rapid.Bool().Draw(t, "has records") {
			list = append(list, c)
		}
	}
	return list
}

// drawSpaces generates rules and schedules.
func drawSpaces(t *rapid.T) (list []store.AutomationRecord) {
	at := time.UnixMicro(rapid.Int64Range(1, 1<<50).Draw(t, "at")).UTC()
	for version := range rapid.Uint64Range(0, 2).Draw(t, "versions") {
		list = append(list, store.AutomationRecord{Rule: &store.Rule{
			Space: "default", Name: "a", Version: version + 1, Archived: version == 1, Spec: []byte(`{"a": 1}`), Provenance: []byte("{}"),
			Actor: []byte("{}"), Reason: "r", At: at,
		}})
	}
	if rapid.Bool().Draw(t, "schedule") {
		list = append(list, store.AutomationRecord{Schedule: &store.Schedule{
			Space: "default", Name: "daily", Spec: []byte("{}"), ChangedAt: at, Ticks: map[string]time.Time{"notes": at},
		}})
	}
	return list
}

func TestInvalidAutomationRecords(t *testing.T) {
	s, r := oneEntryStream()
	at := time.UnixMilli(5)
	rule := store.Rule{Space: "default", Name: "a", Version: 1, Spec: []byte("{}"), At: at}
	run := store.RuleRun{Number: 1, ID: "a", Rule: "a", ScopeKey: "[]", FiredSeq: 1, Epoch: 1, CreatedAt: at, UpdatedAt: at}
	withRun := func(change func(*store.RuleRun)) store.AutomationRecord {
		n := run
		change(&n)
		return store.AutomationRecord{Run: &n}
	}
	withRule := func(change func(*store.Rule)) store.AutomationRecord {
		v := rule
		change(&v)
		return store.AutomationRecord{Rule: &v}
	}
	roundTrip := func(parts ...store.AutomationRecord) error {
		var out bytes.Buffer
		w, err := archive.NewWriter(&out, archive.Manifest{})
		if err = errors.Join(err, w.Stream(s), w.Segment(r)); err != nil {
			t.Fatal(err)
		}
		for _, c := range parts {
			if err := w.Automation(c); err != nil {
				t.Fatal(err)
			}
		}
		if err := w.Close(); err != nil {
			t.Fatal(err)
		}
		_, err = read(&out)
		return err
	}
	if err := roundTrip(store.AutomationRecord{Evaluated: &store.Evaluated{Cursor: 1}}, store.AutomationRecord{Run: &run}, store.AutomationRecord{Rule: &rule}); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]store.AutomationRecord{
		"nothing":                    {},
		"two fields set":             {Rule: &rule, Schedule: &store.Schedule{Space: "default", Name: "a", Spec: []byte("{}"), ChangedAt: at}},
		"stream cursor past head":    {Evaluated: &store.Evaluated{Cursor: 2}},
		"rule cursor past head":      {Progress: &store.ProgressRecord{Rule: "a", Cursor: 2}},
		"empty state":                {State: &store.StateRecord{Rule: "a", Scope: "[]"}},
		"run without ID":             withRun(func(n *store.RuleRun) { n.ID = "" }),
		"finished run":               withRun(func(n *store.RuleRun) { n.Status = store.Succeeded }),
		"unknown run status":         withRun(func(n *store.RuleRun) { n.Status = 200 }),
		"gap in attempts":            withRun(func(n *store.RuleRun) { n.Attempts = []store.Attempt{{Number: 2, Started: at}} }),
		"dead letter without event":  {DeadLetter: &store.DeadLetter{Number: 1, Rule: "a", At: at}},
		"gap in versions":            withRule(func(v *store.Rule) { v.Version = 2 }),
		"invalid rule space":         withRule(func(v *store.Rule) { v.Space = "/" }),
		"invalid rule JSON":          withRule(func(v *store.Rule) { v.Spec = []byte("{") }),
		"long rule name":             withRule(func(v *store.Rule) { v.Name = strings.Repeat("a", store.MaxRuleName+1) }),
		"schedule without timestamp": {Schedule: &store.Schedule{Space: "default", Name: "a", Spec: []byte("{}")}},
	} {
		if roundTrip(c) == nil {
			t.Errorf("%s: accepted, want error", name)
		}
	}
	if roundTrip(store.AutomationRecord{Rule: &rule}, store.AutomationRecord{Run: &run}) == nil {
		t.Error("run after rule: accepted, want error")
	}
}
