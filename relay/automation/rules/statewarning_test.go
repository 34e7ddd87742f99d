package rules

import (
	"fmt"
	"strings"
	"testing"
)

const (
	onPIR    = "{kind: on, types: [pir]}"
	onBoth   = "{kind: on, types: [pir, pir_b]}"
	occupied = "{kind: where, field: on, op: eq, value: true}"
)

func parseYAML(t *testing.T, yaml string) Rule {
	t.Helper()
	text, err := fromYAML([]byte(yaml))
	if err != nil {
		t.Fatal(err)
	}
	r, err := Parse(text)
	if err != nil {
		t.Fatalf("%s: %v", yaml, err)
	}
	return r
}

// lightRule returns a state rule. pattern and rest hold further members of the pattern and the rule.
func lightRule(t *testing.T, filter, pattern, rest string) Rule {
	t.Helper()
	return parseYAML(t, fmt.Sprintf("{name: r, then: {action: a}, when: {filter: {kind: all, of: [%s]}, pattern: {kind: state, %s}}, %s}", filter, pattern, rest))
}

func wantWarning(t *testing.T, input any, got []FieldError, want string) {
	t.Helper()
	var texts []string
	for _, w := range got {
		texts = append(texts, w.String())
	}
	if len(got) > 1 || !mentions(strings.Join(texts, ""), want) {
		t.Errorf("%v: warnings = %q, want %q", input, texts, want)
	}
}

func TestStateWarnsOfFilter(t *testing.T) {
	t.Parallel()
	const hides, time, shared = "must pass the reports", "tests the time", `"pir" or "pir_b" sets one shared state`
	const isOccupied = "is: " + occupied
	const anyPIR, matching = "{kind: where, field: type, op: matches, value: ^pir}", "any type that passes the filter sets one shared state"
	for _, test := range []struct{ filter, pattern, rest, want string }{
		{onPIR, isOccupied, "", ""},
		{onPIR + "," + occupied, isOccupied, "", hides},
		{onPIR + ", {kind: all, of: [" + occupied + "]}", isOccupied, "", hides},
		{onPIR, isOccupied + ", until: {kind: on, types: [closed]}", "", hides},
		{`{kind: cel, expression: "type=='pir' && event.on==true"}`, `is: {kind: cel, expression: "event.on == true"}`, "", hides},
		{onBoth, "is: " + onBoth, "", hides},
		{onBoth, "is: {kind: on, types: [opened]}", "", hides},

		{onPIR + `, {kind: cel, expression: "ts.getHours('Europe/Berlin') >= 22"}`, isOccupied, "", time},
		{onPIR + `, {kind: not, filter: {kind: cel, expression: "ts.getDayOfWeek('UTC') == 0"}}`, isOccupied, "", time},
		{onPIR + `, {kind: cel, expression: "event.ts != 'ts'"}`, isOccupied, "", ""},
		{onPIR, `is: {kind: cel, expression: "event.on && ts.getHours('UTC') > 21"}, until: {kind: not, filter: ` + occupied + "}", "", ""},

		{onBoth, isOccupied, "", shared},
		{onBoth, `is: {kind: cel, expression: "event['on']"}`, "scope: {fields: [room]}", shared + " for each room, so"},
		{onBoth, isOccupied, "scope: {fields: [room, type]}", ""},
		{onBoth, isOccupied + ", until: " + where("contact", "eq", "true"), "", ""},
		{onBoth, "is: " + onPIR, "", ""},
		{onBoth, "is: {kind: where, field: type, op: eq, value: pir}", "", ""},
		{onBoth, `is: {kind: cel, expression: "type == 'pir'"}`, "", ""},
		{onBoth, "is: {kind: all, of: [" + onPIR + "," + occupied + "]}", "", ""},

		{anyPIR, isOccupied, "", matching},
		{`{kind: cel, expression: "type.startsWith('pir') && event.room == 'hall'"}`, isOccupied, "", matching},
		{`{kind: cel, expression: "type in ['pir', 'pir_b']"}`, isOccupied, "", shared},
		{`{kind: cel, expression: "type == 'pir' && event.room == 'hall' || type == 'pir_b'"}`, isOccupied, "", shared},
		{`{kind: cel, expression: "type in ['pir'] && type != 'light'"}`, isOccupied, "", ""},
		{anyPIR, `is: {kind: cel, expression: "type == 'pir' && event.on"}`, "", ""},
		{`{kind: cel, expression: "type == 'pir' && event.room != 'attic'"}`, isOccupied, "", ""},
		{anyPIR, isOccupied, "scope: {fields: [type]}", ""},
		{anyPIR, "is: " + onPIR, "", ""},
		{anyPIR + "," + onPIR, isOccupied, "", ""},
		{"{kind: where, field: on, op: exists, value: true}", isOccupied, "", ""},
	} {
		wantWarning(t, test, lightRule(t, test.filter, test.pattern, test.rest).Warnings, test.want)
	}
}

func TestWarnsOfConstantActive(t *testing.T) {
	t.Parallel()
	const state = "kind: state, is: " + occupied
	for _, test := range []struct{ pattern, action, params, want string }{
		{state, "webhook", `url: "/?id={{ 1 }}&on={{ active }}"`, "then.params.url: active is always true"},
		{state + ", fire: end", "steps", `steps: [{params: {text: "{{active ? '}}' : 1}}"}}]`, "then.params.steps.0.params.text: active is always false"},
		{"kind: absence, within: 1h", "notify", `text: "{{ !active }}"`, "active has a value only"},
		{state + ", fire: both", "webhook", `url: "{{ active }}"`, ""},
		{state, "notify", `text: "active {{ event.active }} {{ 'active' }} {{ inactive }} {{ active ? }} {{ active"`, ""},
		{state, "worker", `text: "{{ active }}"`, "as written"},
	} {
		text := fmt.Sprintf("{name: r, when: {filter: %s, pattern: {%s}}, then: {action: %s, params: {%s}}}", onPIR, test.pattern, test.action, test.params)
		wantWarning(t, test, parseYAML(t, text).Warnings, test.want)
	}
}

func TestStateWarnsOfDroppedEnd(t *testing.T) {
	t.Parallel()
	const (
		dark     = "{kind: where, field: lux, op: lt, value: 30}"
		byRoom   = "scope: {fields: [room]}"
		isOpen   = "is: {kind: where, field: state, op: eq, value: open}"
		isOn     = "is: " + occupied
		darkHall = `{kind: cel, expression: "has(event.lux) && event.room == 'hall' && event.lux < 30"}`
		perRoom  = `{kind: cel, expression: "event.room == 'stairs' && event.lux < 10 || event.room == 'hall' && event.lux < 30"}`
		litEmpty = `{"on":false,"lux":120,"room":"hall","light":"bright"}`
	)
	for _, test := range []struct{ filter, pattern, rest, second, want string }{
		{dark, isOn, "", litEmpty, `because "lux" is 120, expected less than 30`},
		{dark, isOn, byRoom, litEmpty, `"lux" is 120`},
		{`{kind: cel, expression: "event.lux < 30"}`, isOn, "", litEmpty, "expression event.lux < 30 is not true"},
		{perRoom, isOn, "", litEmpty, "expression event.lux < 30 is not true"},
		{"{kind: where, field: light, op: eq, value: dim}," + dark, isOn, "", litEmpty, `"light" is "bright"`},
		{darkHall, isOn, "", litEmpty, "expression event.lux < 30 is not true"},
		{`{kind: cel, expression: "['hall'].exists(r, r == event.room) && event.lux < 30"}`, isOn, "", litEmpty, "expression event.lux < 30 is not true"},
		{"{kind: where, field: light, op: eq, value: dim}", isOn, "", litEmpty, `"light" is "bright"`},
		{"{kind: where, field: state, op: in, value: [open, tilted]}", isOpen, "", `{"state":"closed"}`, `"state" is "closed"`},
		{where("window", "eq", "closed"), isOn, "", `{"on":false,"window":"open"}`, `"window" is "open"`},
		{where("window", "eq", "closed"), isOn, "", `{"on":false,"window":"tilted"}`, `"window" is "tilted"`},
		{expression("event.window == 'closed'"), isOn, "", `{"on":false,"window":"open"}`, "is not true"},

		{dark, isOn, "", `{"on":true,"lux":120}`, ""},
		{dark, isOn, "", `{"lux":120}`, ""},
		{where("model", "eq", "N"), isOn, "", `{"on":false,"model":"P"}`, ""},
		{dark, isOn + ", for: 1h", "", litEmpty, ""},
		{dark, isOn, byRoom, `{"on":false,"lux":120,"room":"attic"}`, ""},
		{dark, isOn, byRoom, `{"on":false,"lux":120}`, ""},
		{dark + ", {kind: where, field: room, op: eq, value: hall}", isOn, "", `{"on":false,"lux":120,"room":"attic"}`, ""},
		{perRoom, isOn, "", `{"on":false,"lux":120,"room":"attic"}`, ""},
		{"{kind: where, field: sensorName, op: eq, value: a}", isOn, "", `{"on":false,"sensorName":"b"}`, ""},
		{darkHall, isOn, "", `{"on":false,"lux":120,"room":"attic"}`, ""},
		{`{kind: cel, expression: "event['room'] == 'hall'"}`, isOn, "", `{"on":false,"room":"attic"}`, ""},
		{"{kind: where, field: state, op: in, value: [open, closed]}", isOpen, "", `{"state":"unavailable"}`, ""},
	} {
		rule := lightRule(t, onPIR+","+test.filter, test.pattern, test.rest)
		var memory MapMemory
		var outcome Outcome
		for i, report := range []string{`{"on":true,"lux":5,"room":"hall","light":"dim","state":"open","sensorName":"a","window":"closed","model":"N"}`, test.second} {
			var err error
			outcome, err = rule.Evaluate(new(Progress), &memory, envelopeAt(t, uint64(i+1), Second, "pir", report), NoDepth)
			if err != nil {
				t.Fatal(err)
			}
		}
		if outcome.Stage != Filtered || len(outcome.Failures) > 0 || !mentions(outcome.Diagnostics.Warning, test.want) {
			t.Errorf("%v: outcome = %+v", test, outcome)
		}
	}
}

func TestStateWarnsOfSwappedLimits(t *testing.T) {
	rule, err := Parse(stateRule(`"is":{"kind":"cel","expression":"event.h > 60"},"until":{"kind":"cel","expression":"event.h < 70"}`, "", ""))
	if err != nil {
		t.Fatal(err)
	}

	var memory MapMemory
	for i, h := range []int{80, 50, 80, 65} {
		outcome, err := rule.Evaluate(new(Progress), &memory, envelopeAt(t, uint64(i+1), Second, "x", fmt.Sprintf(`{"h":%d}`, h)), NoDepth)
		if warning := outcome.Diagnostics.Warning; err != nil || (warning != "") != (h == 65) {
			t.Errorf("%d: warning = %q, %v", h, warning, err)
		}
	}
}
