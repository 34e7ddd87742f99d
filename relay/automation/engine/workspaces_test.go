package engine

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	gocmp "github.com/google/go-cmp/cmp"
)

// workspace is a scenario and its results, recorded from another implementation.
type workspace struct {
	Name           string            `json:"name"`
	Rules          []json.RawMessage `json:"rules"`
	Ops            []operation       `json:"ops"`
	MaxDepth       int               `json:"max_depth"`
	BatchDependent bool              `json:"batch_dependent"`
	Expect         struct {
		Log         []logEvent    `json:"log"`
		Runs        []expectedRun `json:"runs"`
		DeadLetters []struct{}    `json:"dead_letters"` // always empty
		Rules       []ruleStatus  `json:"rules"`
	} `json:"expect"`
}

type operation struct {
	Op      string            `json:"op"`
	At      time.Time         `json:"at"`
	Events  []json.RawMessage `json:"events"`
	Rules   []json.RawMessage `json:"rules"`
	Rule    string            `json:"rule"`
	Mode    string            `json:"mode"`
	FromSeq uint64            `json:"from_seq"`
}

type expectedRun struct {
	ID       string   `json:"id"`
	Rule     string   `json:"rule"`
	ScopeKey string   `json:"scope_key"`
	FiredSeq uint64   `json:"fired_seq"`
	Matched  []uint64 `json:"matched"`
	Depth    int      `json:"depth"`
}

type ruleStatus struct {
	Rule          string `json:"rule"`
	Enabled       bool   `json:"enabled"`
	Cursor        uint64 `json:"cursor"`
	Lag           uint64 `json:"lag"`
	Generation    uint64 `json:"generation"`
	DeadLetters   int    `json:"dead_letters"`
	SilentThrough uint64 `json:"silent_through"`
}

// The recorded scenarios yield the same log, runs and progress. Where the recorded order
// depends on batch size, Hearth orders by triggering event.
func TestWorkspaces(t *testing.T) {
	text, err := os.ReadFile("testdata/workspaces.json")
	if err != nil {
		t.Fatal(err)
	}
	var list []workspace
	if err := json.Unmarshal(text, &list); err != nil {
		t.Fatal(err)
	}
	for _, w := range list {
		t.Run(w.Name, func(t *testing.T) { synctest.Test(t, w.check) })
	}
}

func (w workspace) check(t *testing.T) {
	time.Sleep(time.Until(w.Ops[0].At.Add(-time.Hour)))
	p := newTestEngine(t, w.MaxDepth)
	p.replaceRules(w.Rules)
	for _, op := range w.Ops {
		time.Sleep(time.Until(op.At))
		p.apply(op)
	}
	want := w.Expect.Log
	if w.BatchDependent {
		want, w.Expect.Runs = sortByTrigger(t, want), byFiring(w.Expect.Runs)
	}
	if diff := gocmp.Diff(formatLog(t, want), formatLog(t, p.log())); diff != "" {
		t.Errorf("log mismatch (-want +got)\n%s", diff)
	}
	var runs []expectedRun
	for _, r := range p.runs() {
		runs = append(runs, expectedRun{r.ID, r.Rule, r.ScopeKey, r.FiredSeq, r.Matched, r.Depth})
	}
	if diff := gocmp.Diff(w.Expect.Runs, runs, gocmp.Transformer("", func(s []expectedRun) string { return fmt.Sprint(s) })); diff != "" {
		t.Errorf("runs mismatch (-want +got)\n%s", diff)
	}
	for _, want := range w.Expect.Rules {
		head, s := p.status(want.Rule)
		got := ruleStatus{want.Rule, want.Enabled, s.Cursor, head - s.Cursor, s.Generation, s.DeadLetters, s.SilentThrough}
		if diff := gocmp.Diff(want, got); diff != "" {
			t.Errorf("rule %s mismatch (-want +got)\n%s", want.Rule, diff)
		}
	}
}

// apply performs a recorded operation.
func (p *testEngine) apply(op operation) {
	p.t.Helper()
	switch op.Op {
	case "publish":
		events := make([]string, len(op.Events))
		for i, e := range op.Events {
			events[i] = string(e)
		}
		p.publish(events...)
	case "evaluate":
		p.evaluate()
	case "replay":
		r := Replay{Ref: home, Rule: op.Rule, From: op.FromSeq, Refire: op.Mode == "refire", Actor: testUser}
		if _, _, err := p.Replay(p.t.Context(), r); err != nil {
			p.t.Fatal(err)
		}
	case "rules":
		p.replaceRules(op.Rules)
	default:
		p.t.Fatalf("unknown operation %q", op.Op)
	}
}

// replaceRules stores the given rules and archives all others.
func (p *testEngine) replaceRules(list []json.RawMessage) {
	p.t.Helper()
	kept := make(map[string]bool)
	for _, r := range list {
		kept[p.put(string(r))] = true
	}
	for name := range p.versions {
		if !kept[name] {
			p.archive(name)
		}
	}
}

// formatLog returns one canonical line per event.
func formatLog(t *testing.T, log []logEvent) []string {
	t.Helper()
	var list []string
	for _, e := range log {
		var event map[string]any
		if err := json.Unmarshal(e.Event, &event); err != nil {
			t.Fatal(err)
		}
		text, err := json.Marshal(event)
		if err != nil {
			t.Fatal(err)
		}
		list = append(list, fmt.Sprintf("%d %s %s depth %d chain %s", e.Seq, e.TS.Format(time.RFC3339Nano), text, e.Depth, e.Chain))
	}
	return list
}

// sortByTrigger sorts events with equal timestamps by the event that triggered them.
func sortByTrigger(t *testing.T, log []logEvent) []logEvent {
	t.Helper()
	trigger := func(e logEvent) uint64 {
		var f struct {
			Matched []uint64 `json:"matched"`
		}
		if err := json.Unmarshal(e.Event, &f); err != nil {
			t.Fatal(err)
		}
		if len(f.Matched) == 0 {
			return 0
		}
		return f.Matched[len(f.Matched)-1]
	}
	sorted := slices.Clone(log)
	slices.SortStableFunc(sorted, func(a, b logEvent) int {
		return cmp.Or(a.TS.Compare(b.TS), cmp.Compare(trigger(a), trigger(b)))
	})
	for i := range sorted {
		sorted[i].Seq = uint64(i + 1)
	}
	return sorted
}

func byFiring(runs []expectedRun) []expectedRun {
	return slices.SortedStableFunc(slices.Values(runs), func(a, b expectedRun) int { return cmp.Compare(a.FiredSeq, b.FiredSeq) })
}
