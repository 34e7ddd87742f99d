package rules

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

// testCase specifies the behavior of one rule, given as a full rule, a condition or just
// a filter.
type testCase struct {
	Name   string
	Rule   json.RawMessage
	When   json.RawMessage
	Filter json.RawMessage
	Scope  []string

	MaxDepth *int `json:"max_depth"`
	testStep
	Steps []testStep // replaces testStep in cases with several steps
}

// testStep is one step of a case and its expected results.
type testStep struct {
	Log    []testEnvelope
	Unseen bool            // do not evaluate in this step
	Rule   json.RawMessage // replaces the rule
	Replay string          // rebuild or refire
	From   uint64

	Stages []Stage // one per evaluated envelope
	Fires  []testFiring
	Errors []testFailure
	Resets bool // the condition has changed
}

// testEnvelope is written as [seconds, event, {depth, chain}].
type testEnvelope struct {
	TS    float64
	Event json.RawMessage
	More  struct {
		Depth int
		Chain string
	}
}

func (e *testEnvelope) UnmarshalJSON(text []byte) error {
	return json.Unmarshal(text, &[]any{&e.TS, &e.Event, &e.More})
}

// testFiring is an expected firing. Nil optional fields are not checked.
type testFiring struct {
	At      uint64
	Matched []uint64
	Scope   json.RawMessage
	Key     *string
	Depth   *int
	Chain   *string
}

type testFailure struct {
	Seq    uint64
	Reason string // substring of the reason
}

// readCases reads the case files that match pattern. It rejects unknown fields so that a
// typo cannot disable a check.
func readCases[T any](t *testing.T, pattern string) (cases map[string][]T) {
	t.Helper()
	paths, err := filepath.Glob("testdata/cases/" + pattern)
	if err != nil || len(paths) == 0 {
		t.Fatal(paths, err)
	}
	cases = make(map[string][]T)
	for _, path := range paths {
		file, err := os.Open(path)
		if err != nil {
			t.Fatal(err)
		}
		d := json.NewDecoder(file)
		d.DisallowUnknownFields()
		var list []T
		if err := d.Decode(&list); err != nil {
			t.Fatalf("%s: %v", path, err)
		}
		file.Close()
		cases[strings.TrimSuffix(filepath.Base(path), ".json")] = list
	}
	return cases
}

func TestCases(t *testing.T) {
	for family, cases := range readCases[testCase](t, "log-*.json") {
		for _, c := range cases {
			t.Run(family+"/"+c.Name, func(t *testing.T) { c.run(t) })
		}
	}
}

// ruleJSON returns the full rule.
func (c testCase) ruleJSON(t *testing.T) []byte {
	t.Helper()
	if c.Rule != nil {
		return c.Rule
	}
	when := c.When
	if when == nil {
		when = fmt.Appendf(nil, `{"filter":%s}`, c.Filter)
	}
	scope, err := json.Marshal(append([]string{}, c.Scope...))
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Appendf(nil, `{"name":"r","when":%s,"scope":{"fields":%s},"then":{"action":"notify"}}`, when, scope)
}

func (c testCase) run(t *testing.T) {
	rule, err := Parse(c.ruleJSON(t))
	if err != nil {
		t.Fatal(err)
	}
	w := &testEvaluator{rule: rule, progress: rule.Begin(0), maxDepth: NoDepth}
	if c.MaxDepth != nil {
		w.maxDepth = *c.MaxDepth
	}
	steps := c.Steps
	if steps == nil {
		steps = []testStep{c.testStep}
	}
	var log []*Envelope
	for i, s := range steps {
		for _, e := range s.Log {
			log = append(log, e.envelope(t, uint64(len(log))+1))
		}
		head := uint64(len(log))
		switch {
		case s.Rule != nil:
			if w.rule, err = Parse(s.Rule); err != nil {
				t.Fatal(err)
			}
		case s.Replay == "rebuild":
			w.progress, w.memory = w.rule.Rebuild(w.progress, s.From, head), MapMemory{}
		case s.Replay == "refire":
			w.progress, w.memory = w.rule.Refire(w.progress, s.From), MapMemory{}
		}
		if s.Unseen {
			continue
		}
		changed := w.rule.Changed(w.progress)
		if changed {
			w.progress, w.memory = w.rule.Reset(w.progress, head), MapMemory{}
		}
		if changed != s.Resets {
			t.Errorf("step %d: Changed = %v, want the opposite", i, changed)
		}
		s.compare(t, w, log[w.progress.Cursor:])
	}
}

func (e testEnvelope) envelope(t *testing.T, seq uint64) *Envelope {
	t.Helper()
	read := &Envelope{Seq: seq, TS: int64(math.Round(e.TS * float64(Second))), Event: readEvent(t, e.Event), Depth: e.More.Depth, Chain: e.More.Chain}
	kind, _, _ := read.Event.field("type")
	read.Type, _ = kind.(string)
	if read.Chain == "" {
		read.Chain = fmt.Sprint("evt_", seq)
	}
	return read
}

// compare evaluates log and checks the results.
func (s testStep) compare(t *testing.T, w *testEvaluator, log []*Envelope) {
	t.Helper()
	var stages []Stage
	var fires []testFiring
	var failures []testFailure
	for _, e := range log {
		o := w.evaluate(t, []*Envelope{e}, 1)
		stages = append(stages, o.Stage)
		for _, f := range o.Firings {
			got := testFiring{At: f.Seq, Matched: f.Matched}
			if len(fires) < len(s.Fires) { // omitted fields match anything
				switch want := s.Fires[len(fires)]; {
				case want.Scope != nil:
					scope, err := Decode(want.Scope)
					if err != nil || !equal(scope, f.Scope) {
						t.Errorf("seq %d: scope = %s, want %s", f.Seq, Text(f.Scope), want.Scope)
					}
					got.Scope = want.Scope
					fallthrough
				default:
					got.Key, got.Depth, got.Chain = ifExpected(want.Key, f.ScopeKey), ifExpected(want.Depth, f.Depth), ifExpected(want.Chain, f.Chain)
				}
			}
			fires = append(fires, got)
		}
		for _, f := range o.Failures {
			failure := testFailure(f)
			if n := len(failures); n < len(s.Errors) && s.Errors[n].Reason != "" && strings.Contains(f.Reason, s.Errors[n].Reason) {
				failure.Reason = s.Errors[n].Reason
			}
			failures = append(failures, failure)
		}
	}
	for what, pair := range map[string][2]any{
		"stages": {s.Stages, stages}, "firings": {s.Fires, fires}, "errors": {s.Errors, failures},
	} {
		if diff := cmp.Diff(pair[0], pair[1], cmpopts.EquateEmpty()); diff != "" {
			t.Errorf("%s mismatch (-want +got):\n%s", what, diff)
		}
	}
}

// ifExpected returns &got, or nil if want is nil.
func ifExpected[T any](want *T, got T) *T {
	if want == nil {
		return nil
	}
	return &got
}

// TestWhere checks every operator with every kind of value.
func TestWhere(t *testing.T) {
	type operator struct {
		Name   string
		Op     string
		Value  json.RawMessage
		Passes []json.RawMessage // values of the event field x
		Drops  []json.RawMessage
		Absent bool // whether an event without the field passes
	}
	for _, c := range readCases[operator](t, "where.json")["where"] {
		t.Run(c.Name, func(t *testing.T) {
			rule, err := Parse(testCase{
				Filter: fmt.Appendf(nil, `{"kind":"where","field":"x","op":%q,"value":%s}`, c.Op, c.Value),
			}.ruleJSON(t))
			if err != nil {
				t.Fatal(err)
			}
			check := func(event string, want bool) {
				e := &Envelope{Seq: 1, Type: "t", Event: readEvent(t, []byte(event))}
				o, err := rule.Evaluate(new(rule.Begin(0)), new(MapMemory), e, NoDepth)
				if err != nil || (o.Stage == Fired) != want || (o.Stage == Filtered) == want {
					t.Errorf("%s %s on %s: unexpected result %s, %v", c.Op, c.Value, event, o.Stage, err)
				}
			}
			for _, x := range c.Passes {
				check(fmt.Sprintf(`{"type":"t","x":%s}`, x), true)
			}
			for _, x := range c.Drops {
				check(fmt.Sprintf(`{"type":"t","x":%s}`, x), false)
			}
			check(`{"type":"t","y":1}`, c.Absent)
		})
	}
}

// TestInvalid checks the location, type and message of every validation error.
func TestInvalid(t *testing.T) {
	type invalid struct {
		Name     string
		Rule     json.RawMessage
		When     json.RawMessage
		Schedule json.RawMessage
		Text     *string // raw input, which need not be JSON
		Errors   [][3]string
	}
	for family, cases := range readCases[invalid](t, "invalid-*.json") {
		for _, c := range cases {
			t.Run(family+"/"+c.Name, func(t *testing.T) {
				var err error
				switch {
				case c.Schedule != nil:
					_, err = ParseSchedule(c.Schedule)
				case c.Text != nil:
					_, err = Parse([]byte(*c.Text))
				default:
					_, err = Parse(testCase{Rule: c.Rule, When: c.When}.ruleJSON(t))
				}
				var got [][3]string
				for _, e := range fieldErrors(t, err) {
					got = append(got, [3]string{strings.Join(e.Loc, "."), e.Type, e.Msg})
				}
				if diff := cmp.Diff(c.Errors, got); diff != "" {
					t.Errorf("errors mismatch (-want +got):\n%s", diff)
				}
			})
		}
	}
}

func fieldErrors(t *testing.T, err error) []FieldError {
	t.Helper()
	if err == nil {
		return nil
	}
	invalid, ok := errors.AsType[*InvalidError](err)
	if !ok || invalid.What == "" || len(invalid.Errors) == 0 {
		t.Fatalf("got %v, want a non-empty *InvalidError", err)
	}
	return invalid.Errors
}
