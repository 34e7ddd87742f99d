package rules

import (
	"errors"
	"fmt"
	"strings"
	"testing"
)

const onDoor = "{kind: on, types: [door]}"

// ruleJSON returns the JSON of a rule whose condition and action are given in YAML.
func ruleJSON(t *testing.T, when, then string) []byte {
	t.Helper()
	text, err := fromYAML([]byte("{name: r, when: {" + when + "}, then: " + then + "}"))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Parse(text); err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return text
}

func TestMisleadingExpressions(t *testing.T) {
	t.Parallel()
	const division = "event.c / 10.0"
	for text, want := range map[string]string{
		"ts.getHours() >= 22 || ts.getHours() < 6":  "getHours() uses UTC",
		"ts.getDayOfWeek() == 0":                    "getDayOfWeek('Europe/Berlin')",
		"timestamp(event.at).getDate() == 1":        "getDate() uses UTC",
		"ts.getHours('Europe/Berlin') >= 22":        "",
		"ts.getHours('UTC') >= 22":                  "",
		"ts.getSeconds() == 0":                      "",
		"(ts - timestamp(event.at)).getHours() > 2": "",
		"(ts + duration('1h')).getHours() >= 22":    "",
		"event.note == 'ts.getHours() / 2'":         "",

		"event.c / 10 > 21":                      division,
		"100 / event['c'] > 21":                  division,
		"event.a / event.b > 0.5":                division,
		"(event.f - 32) * 5 / 9 > 21":            division,
		"event.c / 10 * 1.8 > 21":                division,
		"event.l.exists(c, -c / 10 > 21)":        division,
		"(event.on ? 1 : 1.5 * event.c) / 2 > 1": division,
		"event.c / 10.0 > 21":                    "",
		"int(event.c) / 10 > 21":                 "",
		"int(event.c / 10) > 21":                 "",
		"double(event.a) / event.b > 0.5":        "",
		"-(event.c * 1.8) / 10 > 21":             "",
		"math.round(event.c * 10) / 10 > 21":     "",
		"(event.on ? 1 : 2) / 2 > 0":             "",
		"size(event.l) / 2 > event.l.size() / 3": "",
		"ts.getHours('UTC') / 6 == 35 / 10":      "",

		"type == 'reflexr:run_dead_lettered'": `write "run_dead_lettered"`,
		"type.startsWith('reflexr:rule_')":    `write "rule_"`,
		"event.uri == 'reflexr://default'":    "",
	} {
		inFilter := ruleJSON(t, "filter: "+expression(text), "{action: notify}")
		wantWarning(t, text, MisleadingSpellings(inFilter), want)

		params := fmt.Sprintf("params: {text: %q}}", "a/b {{ "+text+" }}")
		wantWarning(t, params, MisleadingSpellings(ruleJSON(t, "filter: "+onDoor, "{action: notify, "+params)), want)
		wantWarning(t, params, MisleadingSpellings(ruleJSON(t, "filter: "+onDoor, "{action: worker, "+params)), "")
	}
}

func TestMisleadingConditions(t *testing.T) {
	t.Parallel()
	const qualified = "{kind: on, types: [a, 'reflexr:tick']}"
	const pattern = onDoor + ", pattern: "
	for filter, want := range map[string]string{
		where("id", "eq", "123E45"):                     `when.filter.value: 123E45 is read as a number; write "123E45" for an ID, or 1.23e+47`,
		where("id", "in", "[a1, 10e2]"):                 `when.filter.value.1: 10e2`,
		where("id", "eq", "'123E45'"):                   "",
		where("id", "in", "[1e+3, 1.5e3, 1e-3, 12345]"): "",
		where("watts", "gt", "1e3"):                     "",
		onDoor + ", throttle: {at_most: 1e1, per: 1e3}": "",

		qualified: `when.filter.types.1: the relay's own events have no namespace; write "tick"`,
		where("type", "ne", "'reflexr:rule_fired'"):                                                  `write "rule_fired"`,
		where("note", "eq", "'reflexr:rule_fired'"):                                                  "",
		where("a", "eq", "{types: ['reflexr:tick']}"):                                                "",
		"{kind: on, types: ['ops:run_started']}":                                                     "",
		"{kind: any, of: [{kind: not, filter: " + qualified + "}]}":                                  "when.filter.of.0.filter.types.1",
		pattern + "{kind: sequence, within: 1m, steps: [" + onDoor + ", " + qualified + "]}":         "when.pattern.steps.1.types.1",
		pattern + "{kind: state, is: " + onDoor + ", until: " + expression("event.c / 10 < 5") + "}": "when.pattern.until.expression",
	} {
		wantWarning(t, filter, MisleadingSpellings(ruleJSON(t, "filter: "+filter, "{action: notify}")), want)
	}
}

func TestMisleadingWebhooks(t *testing.T) {
	t.Parallel()
	const asJSON, asXML = "Content-Type: application/json", "Content-Type: application/xml"
	for params, want := range map[string]string{
		`body: {id: 123E45}`:                   "params.body.id: 123E45",
		`body: '{"t": "{{ event.t }}"}'`:       asJSON,
		`body: "\n[{{ event.a }}, {{ 2 }}]\n"`: asJSON,
		`body: '{{ "" }}<t>{{ event.t }}</t>'`: asXML,
		`body: '<?xml version="1.0"?><t a="{{ event.t }}"/>', headers: {Accept: text/xml, Content-Type: ""}`: asXML,

		`body: '{"t": "{{ event.t }}"}', headers: {content-type: text/plain}`: "",
		`body: '{"t": 1}'`:                 "",
		`body: {t: '<b>{{ event.t }}'}`:    "",
		`body: '{{ {"t": event.t} }}'`:     "",
		`body: '{{ event.t }} is open'`:    "",
		`body: '{{ event.c }} < 5'`:        "",
		`body: '[{{ event.level }}] open'`: "",
	} {
		webhook := "action: webhook, params: {" + params + "}"
		for _, then := range []string{"{" + webhook + "}", "{action: steps, params: {steps: [{name: a, " + webhook + "}]}}"} {
			wantWarning(t, then, MisleadingSpellings(ruleJSON(t, "filter: "+onDoor, then)), want)
		}
	}
}

func TestCheckSpellingSparesUnchangedRules(t *testing.T) {
	t.Parallel()
	file := string(ruleJSON(t, "filter: {kind: not, filter: "+where("id", "eq", "123E45")+"}", "{action: notify}"))
	with := func(members string) string { return strings.Replace(file, "{", "{"+members+",", 1) }
	stored := storedForm(t, with(`"streams":["a","b"]`))
	disabled := storedForm(t, with(`"streams":["a","b"],"enabled":false`))

	for name, test := range map[string]struct {
		text, stored string
		refused      bool
	}{
		"new":                  {file, "", true},
		"unchanged":            {file, stored, false},
		"same streams":         {with(`"streams":["a","b","a"]`), stored, false},
		"stays disabled":       {file, disabled, false},
		"enabled":              {with(`"enabled":true`), disabled, false},
		"disabled":             {with(`"enabled":false`), stored, false},
		"other streams":        {with(`"streams":["a"]`), stored, true},
		"changed and disabled": {with(`"enabled":false,"description":"d"`), stored, true},
	} {
		r, err := Parse([]byte(test.text))
		if err != nil {
			t.Fatal(err)
		}

		r.Complete([]byte(test.text), []byte(test.stored))
		err = r.CheckSpelling([]byte(test.text), []byte(test.stored))
		if _, refused := errors.AsType[*InvalidError](err); refused != test.refused {
			t.Errorf("%s: error = %v, want a refusal: %t", name, err, test.refused)
		}
	}
}

func TestParseNamesTheAlternative(t *testing.T) {
	t.Parallel()
	for filter, want := range map[string]string{
		`{"kind":"where","field":"a","op":"gt","to_field":"b"}`:  "when.filter.to_field: is not supported; compare two fields in CEL",
		`{"kind":"where","field":"a","op":"eq","value":123E456}`: "if it is an ID, put it in quotes",
	} {
		_, err := Parse([]byte(`{"name":"r","when":{"filter":` + filter + `},` + alerts + `}`))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: error = %v, want %q", filter, err, want)
		}
	}
}
