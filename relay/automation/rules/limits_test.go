package rules

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
)

// evalFilter evaluates a rule with the given filter against one event.
func evalFilter(t *testing.T, filter, event string) Outcome {
	t.Helper()
	rule, err := Parse(testCase{Filter: json.RawMessage(filter)}.ruleJSON(t))
	if err != nil {
		t.Fatal(err)
	}
	o, err := rule.Evaluate(new(rule.Begin(0)), new(MapMemory), &Envelope{Seq: 1, Type: "t", Event: readEvent(t, []byte(event))}, NoDepth)
	if err != nil {
		t.Fatal(err)
	}
	return o
}

// wantFailure checks that o has exactly one failure, whose reason contains want.
func wantFailure(t *testing.T, o Outcome, want string) {
	t.Helper()
	if o.Stage != Failed || len(o.Failures) != 1 || !strings.Contains(o.Failures[0].Reason, want) {
		t.Errorf("got %s, %v, want a failure containing %q", o.Stage, o.Failures, want)
	}
}

// A rule decodes only the fields it reads. A field that exceeds the limits fails the
// evaluation.
func TestLargeEvents(t *testing.T) {
	many := strings.Repeat("0,", maxValues) + "0"
	event := `{"type":"t","readings":[` + many + `],"level":7}`
	if o := evalFilter(t, `{"kind":"where","field":"level","op":"eq","value":7}`, event); o.Stage != Fired {
		t.Errorf("small field of a large event: got %s, %v, want fired", o.Stage, o.Failures)
	}
	wantFailure(t, evalFilter(t, `{"kind":"where","field":"readings","op":"contains","value":7}`, event), `"readings": contains more than`)
	wantFailure(t, evalFilter(t, `{"kind":"cel","expression":"event.level == 7"}`, event), "contains more than")

	half := strings.Repeat("0,", maxValues/2) + "0"
	event = `{"type":"t","a":[` + half + `],"b":[` + half + `]}`
	wantFailure(t, evalFilter(t, `{"kind":"cel","expression":"event.a[0] == 0"}`, event), "contains more than")
	if o := evalFilter(t, `{"kind":"where","field":"b","op":"contains","value":0}`, event); o.Stage != Fired {
		t.Errorf("field within the limit: got %s, %v, want fired", o.Stage, o.Failures)
	}

	var members strings.Builder
	for n := range maxValues {
		fmt.Fprintf(&members, `"m%d":0,`, n)
	}
	event = `{"type":"t",` + members.String() + `"level":7}`
	wantFailure(t, evalFilter(t, `{"kind":"where","field":"level","op":"exists","value":false}`, event), "contains more than")
	deep := `{"type":"t","level":` + strings.Repeat("[", maxDepth+2) + strings.Repeat("]", maxDepth+2) + `}`
	wantFailure(t, evalFilter(t, `{"kind":"where","field":"level","op":"eq","value":7}`, deep), "nested too deeply")
}

// The cost limit stops expensive expressions, however large the event is.
func TestExpressionCostLimit(t *testing.T) {
	const costError = "exceeds the cost limit"
	text := strings.Repeat("a", 1<<20)
	list := "[" + strings.Repeat("1,", 999) + "1]"
	event := fmt.Sprintf(`{"type":"t","text":%q,"list":%s}`, text, list)
	for expression, want := range map[string]string{
		"event.list.all(x, event.list.all(y, event.list.all(z, x + y + z > 0)))": costError,
		"event.list.map(x, event.list.map(y, [x, y])).size() > 0":                costError,
		"event.list.exists(x, event.text.contains('b'))":                         costError,
		"[event.text]" + strings.Repeat(".map(x, x + x)", 25) + ".size() > 0":    costError,
		"[event.list]" + strings.Repeat(".map(x, x + x)", 25) + ".size() > 0":    costError,
		"[b'a']" + strings.Repeat(".map(x, x + x)", 25) + ".size() > 0":          costError,
		"event.text.matches('(.?){30}b')":                                        "too long to search",
		"matches(event.text, '(.?){30}b')":                                       "too long to search",
	} {
		o := evalFilter(t, fmt.Sprintf(`{"kind":"cel","expression":%q}`, expression), event)
		if o.Stage != Failed || !strings.Contains(o.Failures[0].Reason, want) && !strings.Contains(o.Failures[0].Reason, costError) {
			t.Errorf("%.60s: got %s, %v, want a limit error", expression, o.Stage, o.Failures)
		}
	}
}

// Deeply nested expressions, which would take hours to type-check, are rejected.
func TestDeepExpressions(t *testing.T) {
	for _, deep := range []string{
		strings.Repeat("{1:", 200) + "1" + strings.Repeat("}", 200) + " == event", strings.Repeat("[", 240) + "1" + strings.Repeat("]", 240) + " == event.x",
		strings.Repeat("[].map(x,", 40) + "1" + strings.Repeat(")", 40) + " == event.x", "event.l" + strings.Repeat(".map(x,x)", 90) + " == event.x",
	} {
		if err := (&CEL{Expression: deep}).compile(); err == nil || !strings.Contains(err.Error(), "recursion") {
			t.Errorf("%.30s: got %v, want a recursion error", deep, err)
		}
	}
}

// The expressions of a rule share one cost budget.
func TestExpressionsShareBudget(t *testing.T) {
	const filter = `{"kind":"cel","expression":"event.list.all(x, event.list.all(y, x + y < 0 || true)) && false"}`
	event := `{"type":"t","list":[` + strings.Repeat("1,", 59) + `1]}`
	if o := evalFilter(t, filter, event); o.Stage != Filtered {
		t.Errorf("one expression: got %s, %v, want filtered", o.Stage, o.Failures)
	}
	wantFailure(t, evalFilter(t, `{"kind":"any","of":[`+strings.Repeat(filter+",", MaxExpressions-1)+filter+`]}`, event), "exceeds the cost limit")
	_, err := Parse(testCase{Filter: json.RawMessage(`{"kind":"any","of":[` + strings.Repeat(filter+",", MaxExpressions) + filter + `]}`)}.ruleJSON(t))
	if got := fieldErrors(t, err); len(got) != 1 || got[0].Type != "too_long" || strings.Join(got[0].Loc, ".") != "when.filter.of.20" {
		t.Errorf("too many expressions: got %+v, want one too_long error", got)
	}
}

// Searching a long string with a large regular expression fails instead of blocking.
func TestSearchesAreBounded(t *testing.T) {
	const filter = `{"kind":"where","field":"text","op":"matches","value":%q}`
	long := fmt.Sprintf(`{"type":"t","text":%q}`, strings.Repeat("a", 1<<20))
	wantFailure(t, evalFilter(t, fmt.Sprintf(filter, "(.?){30}b"), long), "string of 1048576 bytes is too long to search")
	if o := evalFilter(t, fmt.Sprintf(filter, "a$"), long); o.Stage != Fired {
		t.Errorf("simple search: got %s, %v, want fired", o.Stage, o.Failures)
	}
	many := strings.Repeat(fmt.Sprintf(filter, "(a?){5}b")+",", 99)
	wantFailure(t, evalFilter(t, `{"kind":"any","of":[`+many+fmt.Sprintf(filter, "b")+`]}`, fmt.Sprintf(`{"type":"t","text":%q}`, strings.Repeat("a", 1<<16))),
		"reduced by the rule's other searches")
	for _, text := range []string{".{1000}", "(.{30}){33}", "((a|b|c){9}d{9}){30}", strings.Repeat(`\w{90}`, 12)} {
		if _, err := compileRegexp(text); err == nil || !strings.Contains(err.Error(), "too large") {
			t.Errorf("%s: %v", text, err)
		}
	}
}

// Integers are exact up to maxDigits. Longer numbers are parsed as floats.
func TestLongNumbers(t *testing.T) {
	digits := strings.Repeat("9", maxDigits)
	for text, want := range map[string]string{
		"1e999999999":                   "1e999",
		"-1e999999999":                  "-1e999",
		"1e-999999999":                  "0.0",
		digits:                          digits,
		"-" + digits:                    "-1e999",
		digits + "9":                    "1e999",
		strings.Repeat("9", 1<<20):      "1e999",
		"0." + strings.Repeat("1", 1e6): "0.1111111111111111",
		"9007199254740993":              "9007199254740993",
		"-9223372036854775808":          "-9223372036854775808",
		"9223372036854775808":           "9223372036854775808",
		"-0":                            "0",
		"-0.0":                          "-0.0",
	} {
		v, err := Decode([]byte(text))
		if err != nil || Text(v) != want {
			t.Errorf("%.40s: %.40s, %v", text, Text(v), err)
		}
	}
}

// Numbers compare exactly by value, regardless of notation.
func TestNumbersCompareExactly(t *testing.T) {
	ascending := []string{
		"-1e999", "-" + strings.Repeat("9", 400), "-1e300", "-9223372036854775809", "-9223372036854775808.0", "-9007199254740993", "-9007199254740992.0",
		"-1.5", "-1", "-0.5", "0", "5e-324", "0.1", "1", "1.0000000000000002", "9007199254740992", "9007199254740993", "9007199254740994.0",
		"9223372036854775807", "9223372036854775808.0", "9223372036854775809", "1e300", strings.Repeat("9", 400), "1e999",
	}
	for i, a := range ascending {
		for j, b := range ascending {
			got := parseNumber(a).compare(parseNumber(b))
			if want := max(-1, min(1, i-j)); got != want {
				t.Errorf("compare(%.30s, %.30s) = %d", a, b, got)
			}
		}
	}
}

// State stays small even if scope and dedupe fields are huge.
func TestStatesStaySmall(t *testing.T) {
	rule, err := Parse([]byte(`{"name":"r","when":{"filter":{"kind":"on","types":["t"]},"dedupe":{"key":["text"],"within":60}},
		"scope":{"fields":["room"]},"then":{"action":"notify"}}`))
	if err != nil {
		t.Fatal(err)
	}
	w := &testEvaluator{rule: rule, maxDepth: NoDepth}
	seq := uint64(0)
	evaluate := func(event string) Outcome {
		seq++
		return w.evaluate(t, []*Envelope{{Seq: seq, TS: int64(seq), Type: "t", Event: readEvent(t, []byte(event))}}, 1)
	}
	long := strings.Repeat("a", 1<<20)
	wantFailure(t, evaluate(fmt.Sprintf(`{"type":"t","room":%q}`, long)), "exceed 4096 bytes")
	wantFailure(t, evaluate(fmt.Sprintf(`{"type":"t","room":[%q]}`, long)), "exceed 4096 bytes")
	for n, want := range []Stage{Fired, Deduped} {
		if o := evaluate(fmt.Sprintf(`{"type":"t","room":"a","text":%q}`, long)); o.Stage != want {
			t.Errorf("event %d: unexpected stage %s", n, o.Stage)
		}
	}
	kept, err := json.Marshal(w.memory.states)
	if err != nil || len(kept) > 1000 {
		t.Errorf("state size = %d, %v, want at most 1000 bytes", len(kept), err)
	}
}

// A scope keeps at most maxSeen dedupe keys and evicts the oldest.
func TestDedupeEvictsOldestKeys(t *testing.T) {
	rule, err := Parse([]byte(`{"name":"r","when":{"filter":{"kind":"on","types":["t"]},"dedupe":{"key":["n"],"within":"P1D"}},"then":{"action":"notify"}}`))
	if err != nil {
		t.Fatal(err)
	}
	w := &testEvaluator{rule: rule, maxDepth: NoDepth}
	var log []*Envelope
	for seq, n := range append(numbersTo(maxSeen+1), 1, 0) {
		log = append(log, &Envelope{Seq: uint64(seq) + 1, TS: int64(seq), Type: "t", Event: readEvent(t, fmt.Appendf(nil, `{"n":%d}`, n))})
	}
	w.evaluate(t, log[:maxSeen+1], len(log))
	if o := w.evaluate(t, log[maxSeen+1:maxSeen+2], 1); o.Stage != Deduped {
		t.Errorf("recent key: got %s, want deduped", o.Stage)
	}
	if o := w.evaluate(t, log[maxSeen+2:], 1); o.Stage != Fired {
		t.Errorf("oldest key: got %s, want fired", o.Stage)
	}
	if n := len(w.memory.states["[]"].Seen); n != maxSeen {
		t.Errorf("got %d keys, want maxSeen", n)
	}
}

func numbersTo(n int) []int {
	list := make([]int, n)
	for i := range list {
		list[i] = i
	}
	return list
}

// A state that the rule cannot have produced causes an error, not a panic or a false
// firing.
func TestCorruptState(t *testing.T) {
	patterns := map[string]string{
		"each": `{"kind":"each"}`, "count": `{"kind":"count","at_least":2,"within":9}`, "absence": `{"kind":"absence","within":9}`,
		"sequence": `{"kind":"sequence","steps":[{"kind":"on","types":["t"]},{"kind":"on","types":["t"]}],"within":9}`,
	}
	three := []Member{{Seq: 1}, {Seq: 2}, {Seq: 3}}
	for pattern, states := range map[string][]State{
		"each": {{Members: three}, {Deadline: 1}}, "count": {{Members: three}, {Deadline: 1}},
		"sequence": {{Members: three}, {Deadline: 1}}, "absence": {{Members: three}, {Deadline: 1}, {Members: three[:1]}},
	} {
		for _, s := range states {
			rule, err := Parse(testCase{When: json.RawMessage(`{"filter":{"kind":"on","types":["t"]},"pattern":` + patterns[pattern] + `}`)}.ruleJSON(t))
			if err != nil {
				t.Fatal(err)
			}
			m := new(MapMemory)
			_ = m.Save("[]", &s)
			e := &Envelope{Seq: 9, TS: 9, Type: "t", Event: readEvent(t, []byte(`{"type":"t"}`))}
			if o, err := rule.Evaluate(new(rule.Begin(0)), m, e, NoDepth); err == nil {
				t.Errorf("%s accepted state %+v: %+v", pattern, s, o)
			}
		}
	}
}
