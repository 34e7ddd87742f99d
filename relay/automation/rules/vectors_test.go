package rules

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

// vectors holds results recorded from another implementation.
type vectors struct {
	Cases       []vectorCase
	Histories   []history
	IDs         []idVector
	Definitions []definitionVector
	Durations   []durationVector
	Rules       []ruleVector
}

type vectorEnvelope struct {
	Seq   uint64
	TS    time.Time
	Event json.RawMessage
	Depth int
	Chain *string
}

func readEvent(t testing.TB, text []byte) *Event {
	t.Helper()
	e, err := ReadEvent(text)
	if err != nil {
		t.Fatal(err)
	}
	return e
}

func (v vectorEnvelope) read(t *testing.T) *Envelope {
	t.Helper()
	e := &Envelope{Seq: v.Seq, TS: v.TS.UnixMicro(), Event: readEvent(t, v.Event), Depth: v.Depth}
	kind, _, _ := e.Event.field("type")
	e.Type, _ = kind.(string)
	e.Chain = fmt.Sprintf("evt_%d", v.Seq)
	if v.Chain != nil {
		e.Chain = *v.Chain
	}
	return e
}

type expected struct {
	Firings   []vectorFiring
	Errors    []struct{ Seq uint64 }
	Deadlines map[string]time.Time
	Clock     []struct {
		TS time.Time
		expected
	}
}

type vectorFiring struct {
	AtSeq    uint64 `json:"at_seq"`
	Scope    json.RawMessage
	ScopeKey string `json:"scope_key"`
	Matched  []uint64
	ID       string
	Depth    *int
	Chain    *string
}

type vectorCase struct {
	Name      string
	Surprise  bool
	Rule      json.RawMessage
	Envelopes []vectorEnvelope
	MaxDepth  *int `json:"max_depth"`
	Expect    expected
}

// loadVectors parses the 2 MB vector file once. Tests must not modify the result.
var loadVectors = sync.OnceValues(func() (v vectors, err error) {
	text, err := os.ReadFile("testdata/reflexr.json")
	if err == nil {
		err = json.Unmarshal(text, &v)
	}
	return v, err
})

func readVectors(t testing.TB) vectors {
	t.Helper()
	v, err := loadVectors()
	if err != nil {
		t.Fatal(err)
	}
	return v
}

// deviations lists the vectors that Hearth deliberately does not follow.
var deviations = []string{
	// Booleans are not numbers: true equals neither 1 nor 1.0.
	"operators/eq-bool-true", "operators/eq-bool-false", "operators/eq-int-0", "operators/eq-int-1",
	"operators/eq-list-1", "operators/eq-dict-a-1", "operators/in-list-1", "operators/in-list-0", "operators/in-list-1x",
	"operators/in-list-true-a-true", "operators/contains-int-1", "operators/contains-bool-true", "operators/contains-float-1-0",

	// Ordering against a number reads decimal text as a number.
	"operators/le-int-1", "operators/gt-float-0-5", "operators/ge-int-1", "logic/12", "logic/14", "logic/17", "logic/23",

	// Two decimal texts are ordered as numbers.
	"strings/ge-9",

	// Text equals the number or boolean that it spells.
	"logic/24",

	// Regular expressions are RE2: $ is the end of the input, and \Z and backtracking
	// features are unsupported.
	"regex/08-line", "regex/09-line-Z", "regex/15-foo-1",
	"definition/regex/09-line-Z", "definition/regex/15-foo-1", "definition/regex/17-x-x-3",

	// Counts must be numbers and flags must be booleans.
	"rule/count-bool", "rule/enabled-text",

	// Durations may be numbers with units.
	`duration/"1m"`,
}

// checkDeviation checks that a vector is followed if and only if it is not in deviations.
func checkDeviation(t *testing.T, name string, follows bool) {
	t.Helper()
	if listed := slices.Contains(deviations, name); listed == follows {
		t.Errorf("%s: matches vector = %v, listed as deviation = %v", name, follows, listed)
	}
}

// TestVectors checks firings, errors and deadlines with several batch sizes, serializing
// the state between batches.
func TestVectors(t *testing.T) {
	for _, c := range readVectors(t).Cases {
		t.Run(c.Name, func(t *testing.T) {
			rule, err := Parse(c.Rule)
			if slices.Contains(deviations, c.Name) {
				checkDeviation(t, c.Name, err == nil && c.follows(t, rule))
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			log := c.log(t)
			maxDepth := NoDepth
			if c.MaxDepth != nil {
				maxDepth = *c.MaxDepth
			}
			for _, batch := range []int{len(log) + 1, 3, 1} {
				w := &testEvaluator{rule: rule, maxDepth: maxDepth}
				got := w.evaluate(t, log, batch)
				c.Expect.compare(t, got)
				deadlines := make(map[string]int64)
				for key, at := range c.Expect.Deadlines {
					deadlines[key] = at.UnixMicro()
				}
				if diff := cmp.Diff(deadlines, w.memory.Deadlines()); diff != "" {
					t.Errorf("deadlines mismatch (-want +got): %s", diff)
				}
				for _, tick := range c.Expect.Clock {
					later := w.copy(t)
					e := &Envelope{Seq: uint64(len(log)) + 1, TS: tick.TS.UnixMicro(), Type: "tick", Event: readEvent(t, []byte(`{"type":"tick"}`))}
					tick.compare(t, later.evaluate(t, []*Envelope{e}, 1))
				}
			}
		})
	}
}

func (c vectorCase) log(t *testing.T) []*Envelope {
	t.Helper()
	log := make([]*Envelope, len(c.Envelopes))
	for i, e := range c.Envelopes {
		log[i] = e.read(t)
	}
	return log
}

// follows reports whether the rule produces the vector's firings.
func (c vectorCase) follows(t *testing.T, rule Rule) bool {
	t.Helper()
	got := (&testEvaluator{rule: rule, maxDepth: NoDepth}).evaluate(t, c.log(t), 1)
	return slices.EqualFunc(c.Expect.Firings, got.Firings, func(want vectorFiring, got Firing) bool { return want.ID == got.ID })
}

// testEvaluator is a rule with its progress and state.
type testEvaluator struct {
	rule     Rule
	progress Progress
	memory   MapMemory
	maxDepth int
}

// evaluate evaluates log and round-trips the state through JSON after each batch.
func (w *testEvaluator) evaluate(t *testing.T, log []*Envelope, batch int) (all Outcome) {
	t.Helper()
	for part := range slices.Chunk(log, batch) {
		for _, e := range part {
			o, err := w.rule.Evaluate(&w.progress, &w.memory, e, w.maxDepth)
			if err != nil {
				t.Fatal(err)
			}
			all.Stage = o.Stage
			all.Firings = append(all.Firings, o.Firings...)
			all.Failures = append(all.Failures, o.Failures...)
		}
		*w = *w.copy(t)
	}
	return all
}

func (w *testEvaluator) copy(t *testing.T) *testEvaluator {
	t.Helper()
	c := &testEvaluator{rule: w.rule, maxDepth: w.maxDepth}
	copyViaJSON(t, w.progress, &c.progress)
	for scope, s := range w.memory.states {
		var kept State
		copyViaJSON(t, s, &kept)
		_ = c.memory.Save(scope, &kept)
	}
	return c
}

// copyViaJSON marshals src and unmarshals it into dst.
func copyViaJSON(t *testing.T, src, dst any) {
	t.Helper()
	text, err := json.Marshal(src)
	if err == nil {
		err = json.Unmarshal(text, dst)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func (x expected) compare(t *testing.T, got Outcome) {
	t.Helper()
	var want []Firing
	for i, f := range x.Firings {
		scope, err := Decode(f.Scope)
		if err != nil {
			t.Fatal(err)
		}
		one := Firing{ID: f.ID, Seq: f.AtSeq, Scope: scope.(Object), ScopeKey: f.ScopeKey, Matched: f.Matched}
		if i < len(got.Firings) { // omitted fields match anything
			one.Depth, one.Chain = got.Firings[i].Depth, got.Firings[i].Chain
		}
		if f.Depth != nil {
			one.Depth = *f.Depth
		}
		if f.Chain != nil {
			one.Chain = *f.Chain
		}
		want = append(want, one)
	}
	// The vectors do not record causes.
	if diff := cmp.Diff(want, got.Firings, cmp.Comparer(func(a, b Number) bool { return Text(a) == Text(b) }), cmpopts.IgnoreFields(Firing{}, "Cause")); diff != "" {
		t.Errorf("firings mismatch (-want +got): %s", diff)
	}
	var failed, wantFailed []uint64
	for _, f := range got.Failures {
		failed = append(failed, f.Seq)
	}
	for _, e := range x.Errors {
		wantFailed = append(wantFailed, e.Seq)
	}
	if diff := cmp.Diff(wantFailed, failed); diff != "" {
		t.Errorf("errors mismatch (-want +got): %s", diff)
	}
}

// history is a log that grows while the rule changes and is replayed.
type history struct {
	Name  string
	Rule  json.RawMessage
	Steps []struct {
		Do        string
		Envelopes []vectorEnvelope
		Rule      json.RawMessage
		Mode      string
		FromSeq   uint64 `json:"from_seq"`
		Expect    struct {
			expected
			Changed  bool
			Progress struct {
				Cursor        uint64
				Generation    int
				SilentThrough uint64 `json:"silent_through"`
				Deadlines     map[string]time.Time
			}
		}
	}
}

// TestHistories checks the vectors for rule changes, rebuilds and refires.
func TestHistories(t *testing.T) {
	for _, h := range readVectors(t).Histories {
		t.Run(h.Name, func(t *testing.T) {
			rule, err := Parse(h.Rule)
			if err != nil {
				t.Fatal(err)
			}
			w := &testEvaluator{rule: rule, progress: rule.Begin(0), maxDepth: NoDepth}
			var log []*Envelope
			for _, step := range h.Steps {
				head := uint64(len(log))
				switch step.Do {
				case "log":
					for _, e := range step.Envelopes {
						log = append(log, e.read(t))
					}
					continue
				case "rule":
					if w.rule, err = Parse(step.Rule); err != nil {
						t.Fatal(err)
					}
					continue
				case "replay":
					if step.Mode == "rebuild" {
						w.progress = w.rule.Rebuild(w.progress, step.FromSeq, head)
					} else {
						w.progress = w.rule.Refire(w.progress, step.FromSeq)
					}
					w.memory = MapMemory{}
				case "evaluate":
					changed := w.rule.Changed(w.progress)
					if changed {
						w.progress, w.memory = w.rule.Reset(w.progress, head), MapMemory{}
					}
					if changed != step.Expect.Changed {
						t.Errorf("Changed = %v, want the opposite", changed)
					}
					step.Expect.compare(t, w.evaluate(t, log[w.progress.Cursor:], 7))
				default:
					t.Fatalf("unknown step %q", step.Do)
				}
				want := step.Expect.Progress
				if got := w.progress; got.Cursor != want.Cursor || got.Generation != want.Generation || got.SilentThrough != want.SilentThrough {
					t.Errorf("progress = %+v, want %+v", got, want)
				}
				if got := w.memory.Deadlines(); len(got) != len(want.Deadlines) {
					t.Errorf("deadlines = %v, want %v", got, want.Deadlines)
				}
			}
		})
	}
}

type idVector struct {
	Name       string
	Rule       string
	Generation int
	ScopeKey   string `json:"scope_key"`
	Seq        uint64
	ID         string
}

// Firing IDs match the vectors, so they survive a migration to Hearth.
func TestIDs(t *testing.T) {
	for _, v := range readVectors(t).IDs {
		if got := firingID(v.Rule, v.Generation, v.ScopeKey, v.Seq); got != v.ID {
			t.Errorf("%s: got %s, want %s", v.Name, got, v.ID)
		}
	}
}

type definitionVector struct {
	Name       string
	Rule       json.RawMessage
	Canonical  string
	Definition string
}

// The definition is the digest of the condition with defaults applied.
func TestDefinitions(t *testing.T) {
	for _, v := range readVectors(t).Definitions {
		rule, err := Parse(v.Rule)
		checkDeviation(t, v.Name, err == nil)
		if err != nil {
			continue
		}
		if diff := cmp.Diff(v.Canonical, rule.condition()); diff != "" || rule.Definition() != v.Definition {
			t.Errorf("%s: %s %s", v.Name, rule.Definition(), diff)
		}
	}
}

type durationVector struct {
	Name         string
	Input        json.RawMessage
	Valid        bool
	Microseconds Duration
	Text         string
}

// Durations are parsed to the microsecond and formatted canonically.
func TestDurations(t *testing.T) {
	for _, v := range readVectors(t).Durations {
		input, err := Decode(v.Input)
		if err != nil {
			t.Fatal(err)
		}
		d, err := durationOf(input)
		checkDeviation(t, v.Name, (err == nil) == v.Valid)
		if v.Valid && (d != v.Microseconds || d.String() != v.Text) {
			t.Errorf("%s: %d, %s", v.Name, d, d)
		}
	}
}

type ruleVector struct {
	Name     string
	Surprise bool
	Rule     json.RawMessage
	Valid    bool
}

// Parse accepts exactly the rules that the vectors mark as valid.
func TestRules(t *testing.T) {
	for _, v := range readVectors(t).Rules {
		_, err := Parse(v.Rule)
		checkDeviation(t, v.Name, (err == nil) == v.Valid)
	}
}
