package rules

import (
	"fmt"
	"strings"
	"testing"
)

func stateRule(pattern, when, rest string) []byte {
	return fmt.Appendf(nil, `{"name":"a","when":{"filter":{"kind":"on","types":["x","log"]},"pattern":{"kind":"state",%s}%s},"then":{"action":"note"}%s}`,
		pattern, when, rest)
}

func envelopeAt(t *testing.T, seq uint64, at Duration, eventType, text string) *Envelope {
	t.Helper()
	event, err := ReadEvent([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return &Envelope{Seq: seq, TS: int64(at), Type: eventType, Event: event}
}

func TestThreeValuedLogic(t *testing.T) {
	const event = `{"n":5,"s":"ON","b":true,"z":null,"l":[1],"switch:0":{"DS18B20-1":2}}`
	where := func(field, op, value string) string {
		return fmt.Sprintf(`{"kind":"where","field":%q,"op":%q,"value":%s}`, field, op, value)
	}
	cel := func(expression string) string { return fmt.Sprintf(`{"kind":"cel","expression":%q}`, expression) }
	join := func(kind, a, b string) string { return fmt.Sprintf(`{"kind":%q,"of":[%s,%s]}`, kind, a, b) }
	yes, no, unknown := where("n", "gt", "4.5"), where("s", "eq", `"OFF"`), where("missing", "eq", "1")

	for want, filters := range map[truth][]string{
		isTrue: {
			yes, join("any", unknown, yes), where("missing", "exists", "false"), where("z", "eq", "null"), where("l", "contains", "1"),
			where("switch:0.DS18B20-1", "eq", "2"), cel("event.z == 'ON' || event.n == 5.0"), cel("event.n != null"), cel("'n' in event"),
		},
		isFalse: {no, join("all", unknown, no), where("n", "in", `["a",6]`), cel("event.missing && !event.b"), cel("event.s in ['OFF']")},
		isUnknown: {
			unknown, join("all", yes, unknown), join("any", no, unknown), `{"kind":"not","filter":` + unknown + `}`,
			where("z", "ne", "1"), where("s", "gt", "1"), where("b", "eq", "1"), where("n", "matches", `"5"`), where("z", "in", "[1]"), where("n", "contains", "5"),
			cel("event.z == 'ON'"), cel("event.s != true"), cel("event.z in ['ON']"), cel("event.n / 0 > 1"), cel("event.n"), cel("!(event.missing > 1)"),
		},
	} {
		for _, filter := range filters {
			rule, err := Parse(stateRule(`"is":`+filter, "", ""))
			if err != nil {
				t.Fatal(err)
			}
			if got, err := rule.When.Pattern.(StatePattern).Is.test(envelopeAt(t, 1, Second, "x", event)); got != want || err != nil {
				t.Errorf("%s = %d, %v; want %d", filter, got, err, want)
			}
		}
	}
}

const isOpen = `"is":{"kind":"where","field":"open","op":"eq","value":true}`

func TestStateRefusesWhatDropsFirings(t *testing.T) {
	for loc, text := range map[string][]byte{
		"when.dedupe":   stateRule(isOpen, `,"dedupe":{"key":["a"],"within":1}`, ""),
		"when.throttle": stateRule(isOpen, `,"throttle":{"at_most":1,"per":1}`, ""),
		"expires":       stateRule(isOpen, "", `,"expires":"5m"`),
		"ordering":      stateRule(isOpen, "", `,"ordering":"none"`),
	} {
		if _, err := Parse(text); err == nil || !strings.Contains(err.Error(), "at "+loc+":") {
			t.Errorf("%s: error = %v", loc, err)
		}
	}
}

func TestStartAndEndAtOnePosition(t *testing.T) {
	rule, err := Parse(stateRule(isOpen+`,"for":"1m","fire":"both"`, "", ""))
	if err != nil {
		t.Fatal(err)
	}

	var (
		memory  MapMemory
		outcome Outcome
	)
	for i, report := range []string{`{"open":true}`, `{"open":true}`, `{"open":null}`, `{"open":false}`} {
		outcome, err = rule.Evaluate(new(Progress), &memory, envelopeAt(t, uint64(i+1), Duration(i+1)*25*Second, "x", report), NoDepth)
		if err != nil {
			t.Fatal(err)
		}
	}

	var got []string
	for _, f := range outcome.Firings {
		got = append(got, fmt.Sprint(*f.Active, f.Matched, Duration(f.Cause).Time()))
	}
	if want := "[true [2] 1m25s false [4] 1m40s]"; fmt.Sprint(got) != want || outcome.Firings[0].ID == outcome.Firings[1].ID {
		t.Errorf("firings = %v, want %s with different IDs", got, want)
	}
}

func TestCauseOfLateTick(t *testing.T) {
	if got := envelopeAt(t, 1, 9*Minute, "tick", `{"at":"1970-01-01T00:01:00Z"}`).cause(); got != int64(Minute) {
		t.Errorf("cause = %d, want the tick's scheduled time", got)
	}
}

func TestEditLeavesDeviceOn(t *testing.T) {
	t.Parallel()
	const heater = "{name: r, streams: [hall, shed], scope: {fields: [a, b]}, then: {action: webhook, params: {url: 'http://plug:80/on'}}, " +
		"when: {filter: {kind: on, types: [x, y]}, pattern: {kind: state, is: {kind: on, types: [x]}, fire: both}}}"
	old := parseYAML(t, heater)
	for _, test := range []struct {
		from, to string
		want     bool
	}{
		{"[a, b]", "[b, a]", false},
		{"[a, b]", "[a]", true},
		{"[hall, shed]", "[hall]", false},
		{"[hall, shed]", "[shed]", true},
		{"both", "end", false},
		{"both", "start", true},
		{"types: [x]", "types: [y]", false},
		{"webhook, params: {url: 'http://plug:80/on'}", "steps, params: {steps: [{action: webhook, params: {url: 'http://plug:80'}}]}", false},
		{"plug:80/on", "PLUG:80/{{ active }}", false},
		{"plug", "lamp", true},
		{"webhook, params: {url: 'http://plug:80/on'}", "exec, params: {program: plug}", true},
		{"webhook", "notify", true},
	} {
		edited := strings.Replace(heater, test.from, test.to, 1)
		next := parseYAML(t, edited)
		if got := old.LeavesDeviceOn(&next, "hall"); got != test.want {
			t.Errorf("%s to %s: LeavesDeviceOn = %t", test.from, test.to, got)
		}

		alert := parseYAML(t, strings.Replace(heater, "webhook", "notify", 1))
		if alert.LeavesDeviceOn(&next, "hall") {
			t.Errorf("%s to %s: an alert leaves a device on", test.from, test.to)
		}
	}
}
