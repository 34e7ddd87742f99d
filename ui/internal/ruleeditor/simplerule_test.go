package ruleeditor

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/automation/rules"
)

// randomRule returns a valid rule, sometimes with a schedule. Many do not fit the form.
func randomRule(rng *rand.Rand) string {
	pick := func(list ...string) string { return list[rng.IntN(len(list))] }
	mostly := func(usual string, rare ...string) string {
		if rng.IntN(10) > 0 {
			return usual
		}
		return pick(rare...)
	}
	text := func() string {
		return pick(`"front"`, `"Küche 🔥"`, `"5"`, `"true"`, `" a"`, `"a, b"`, `"a\nb"`, `"\"q\""`, `"<&\u00e9>"`, `"{\"a\": 1}"`, `"[1]"`, `""`)
	}
	value := func() string {
		return pick(text(), text(), `5`, `1.0`, `9007199254740993`, `-1e3`, `false`, `null`, `[]`, `[1, "a"]`, `{}`, `{"b": 1, "a": 2}`)
	}
	duration := func() string { return mostly(pick(`"PT1H30M"`, `"25h"`, `"P1D"`, `"PT0.5S"`, `"P5M"`), `90`) }
	where := func(op, value string) string {
		return fmt.Sprintf(`{"kind": "where", "field": %q, "op": %q, "value": %s}`, pick("door", "data.a.b", "switch:0.on"), op, value)
	}
	on := `{"kind": "on", "types": ` + mostly(pick(`["a"]`, `["a", "b.c"]`), `["a,b"]`, `[" a"]`) + `}`
	filters := []string{on}
	for range rng.IntN(4) {
		filters = append(filters, mostly(pick(
			where(pick("eq", "ne", "gt", "le", "contains"), value()), where("exists", pick("true", "false")), where("matches", text()),
			where("in", "["+pick("", value(), value()+","+value())+"]"), `{"kind": "cel", "expression": "double(event.data.c) >= 21.5"}`,
		), `{"kind": "cel", "expression": "bool(event.a) != `+pick("true", "event.b")+`"}`, on, `{"kind": "not", "filter": `+on+`}`, `{"kind": "cel", "expression": "double(event.a) > event.b"}`))
	}
	filter := pick(on, `{"kind": "`+mostly("all", "any")+`", "of": [`+strings.Join(filters, ",")+`]}`)
	scope := pick(`[]`, `["door"]`, mostly(`["a", "data.b"]`, `["a,b"]`))
	pattern := mostly(pick(
		`{"kind": "each"}`, `{"kind": "count", "at_least": 4, "within": `+duration()+`}`,
		fmt.Sprintf(`{"kind": "absence", "within": %s, "from_save": %t, "grace": %s}`, duration(), scope == `[]` && rng.IntN(2) == 0, pick("true", "false")),
	), `{"kind": "sequence", "within": "1h", "steps": [`+on+`,`+on+`]}`)
	throttle := pick(`null`, `{"at_most": `+mostly("1", "2")+`, "per": `+duration()+`}`)
	then := mostly(pick(
		`"notify", "params": {"title": `+text()+pick(``, `, "text": " a\nb"`, `, "channels": ["phone", "a"]`)+`}`,
		`"notify", "params": {`+pick(``, `"text": `+text(), `"channels": []`, `"priority": `+pick(`"urgent"`, `"default"`, `4`, `"{{event.level}}"`))+`}`,
		`"webhook", "params": {"url": "https://example.com/?a&b"`+pick(``, `, "method": "PUT"`, `, "retry_on": [404]`, `, "fail_on": []`)+
			pick(``, `, "headers": {"X-B": "a: b", "x-a": `+text()+`}`)+pick(``, `, "body": `+value())+`}`,
		`"publish", "params": {"event": {"type": "b"`+pick(``, `, "message": `+value(), `, "n": 1`)+`}`+pick(``, `, "stream": "s"`, `, "id": "i"`)+`}`,
	), `"worker"`, `"exec", "params": {"program": "p"}`)
	dedupe := pick(`null`, `{"key": ["a"], "within": "1h"}`)
	options := pick(``, `, "expires": `+duration(), `, "enabled": false, "timeout": 5, "start": "beginning"`,
		`, "retry": {"max_attempts": 7}, "ordering": "none", "on_dead_letter": "block"`)
	wrapper := "%s"
	switch rng.IntN(4) {
	case 0:
		tests := pick(pick(filters...)+pick(``, `, "until": null`, `, "until": `+pick(filters...)),
			`{"kind": "cel", "expression": "double(event['switch:0'].w) > 5"}`,
			`{"kind": "on", "types": ["a"]}, "until": {"kind": "on", "types": ["b.c"]}`)
		pattern = fmt.Sprintf(`{"kind": "state", "is": %s, "for": %s, "until_for": %s%s}`,
			tests, pick(`null`, duration()), pick(`null`, duration()), pick(``, `, "fire": "end"`, `, "fire": "both"`))
		then = pick(then, `"notify", "params": {"text": "It is {{active?'on':'off'}}."}`)
		throttle = `null`
		dedupe = `null`
		options = ``
	case 1:
		filter, pattern = mostly(string(tickFilter("r")), filter), mostly(`{"kind": "each"}`, pattern)
		scope, throttle = mostly(`[]`, scope), mostly(`null`, throttle)
		wrapper = `{"rules": [%s], "schedules": [{"name": "` + mostly("r", "other") + `", "streams": ["house"], ` +
			pick(`"cron": "5 7 * * 1-5"`, `"cron": "@daily"`, `"every": `+duration()) +
			pick(``, `, "timezone": "Europe/Berlin"`, `, "catch_up": "all", "max_catch_up": 7`) + `}]}`
	}
	return mostly("", "# YAML\n") + fmt.Sprintf(wrapper, fmt.Sprintf(
		`{"name": %s, "description": %s, "streams": %s, "scope": {"fields": %s}, "then": {"action": %s},
		"when": {"filter": %s, "pattern": %s, "throttle": %s, "dedupe": %s}%s}`,
		mostly(`"r"`, `"a / b"`, `"7"`), text(), mostly(`["house"]`, `["_relay", "b"]`, `null`), scope, then,
		filter, pattern, throttle, dedupe, options,
	))
}

// stored returns the rule and schedule in text as the relay would store them.
func stored(t *testing.T, text string) (out [2]string) {
	t.Helper()
	drafts, err := rules.Drafts([]byte(text))
	for _, d := range drafts {
		if d.Schedule {
			s, err := rules.ParseSchedule(d.JSON)
			if err != nil {
				t.Fatalf("%v in %s", err, text)
			}
			out[1] = indent(s)
			continue
		}
		var r rules.Rule
		if r, err = rules.Parse(d.JSON); err == nil {
			out[0] = indent(r)
		}
	}
	if err != nil {
		t.Fatalf("%v in %s", err, text)
	}
	return out
}

// The form either refuses a rule or writes back the same rule.
func TestFormPreservesRules(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	accepted := make(map[trigger]int)
	for range 1500 {
		text := randomRule(rng)
		r, ok := parseRule("home", text)
		if !ok {
			continue
		}
		accepted[r.trigger]++
		if diff := cmp.Diff(stored(t, text), stored(t, r.marshal())); diff != "" || r.ref().Space != "home" {
			t.Fatalf("the form changed %s in space %q (-want +got):\n%s", text, r.ref().Space, diff)
		}
	}
	for _, option := range triggerNames {
		if n := accepted[option.Value]; n < 30 {
			t.Errorf("the form accepted only %d rules with trigger %s", n, option.Value)
		}
	}
}

// Text that the form accepts is stable after one rewrite.
func FuzzParseRule(f *testing.F) {
	rng := rand.New(rand.NewPCG(3, 4))
	for range 30 {
		f.Add(randomRule(rng))
	}

	for _, state := range []string{
		`"is":{"kind":"on","types":["a"]},"until":{"kind":"on","types":["b"]},"until_for":"PT5M"`,
		`"is":{"kind":"cel","expression":"double(dyn(event.data['t-1'])) > 5"},"for":"PT1M"`,
		`"is":{"kind":"cel","expression":"double(event.data['t-1']) > 5"}`,
		`"is":{"kind":"where","field":"switch:0.w","op":"gt","value":5},"until":{"kind":"where","field":"switch:0.w","op":"lt","value":2}`,
	} {
		text := `{"name":"r","streams":["s"],"when":{"filter":{"kind":"on","types":["a","b"]},"pattern":{"kind":"state","fire":"both",` + state + `}},
			"then":{"action":"notify","params":{"text":"{{ active ? 'on' : dyn(event.w) }}"}}}`
		if _, ok := parseRule("default", text); !ok {
			f.Fatalf("the form refuses the seed %s", text)
		}
		f.Add(text)
	}

	f.Fuzz(func(t *testing.T, text string) {
		if r, ok := parseRule("default", text); ok && len(r.validate()) == 0 {
			if again, ok := parseRule("default", r.marshal()); !ok || again.marshal() != r.marshal() {
				t.Errorf("the form cannot reread %s", r.marshal())
			}
		}
	})
}

func TestFormRefusesInvalidText(t *testing.T) {
	const valid = `{"name": "r", "when": {"filter": {"kind": "on", "types": ["a"]}}, "then": {"action": "notify", "params": {}}}`
	for _, text := range []string{
		``, `null`, `{}`, `{"rules": []}`, valid[:20], valid + valid,
		strings.Replace(valid, `"name"`, `"Name"`, 1),
		strings.Replace(valid, `"r"`, `"r", "name": "s"`, 1),
		strings.Replace(valid, `{}`, `{"titel": "a"}`, 1),
	} {
		if _, ok := parseRule("default", text); ok {
			t.Errorf("the form accepted %s", text)
		}
	}
}

func TestTypedValues(t *testing.T) {
	for want, c := range map[string]condition{
		`"front"`:     {op: opEqual, value: " front "},
		`"007"`:       {op: opEqual, value: "007"},
		`21.50`:       {op: "gt", value: "21.50"},
		`"0"`:         {op: "ne", value: "0", encoding: encodedText},
		`"404"`:       {op: opMatches, value: "404"},
		`["a",2,"3"]`: {op: opIn, value: `a, 2, "3"`},
		`false`:       {op: opMissing, value: "left over"},
		`-12`:         {op: "gt", value: "−12"},
		`[-1,-2.5]`:   {op: opIn, value: "–1, −2.5"},
		`"−12"`:       {op: opEqual, value: formatValue(encode("−12"))},
		`"8–12"`:      {op: opEqual, value: "8–12"},
	} {
		if got := string(c.marshal()); !strings.HasSuffix(got, `"value":`+want+"}") {
			t.Errorf("%+v = %s, want the value %s", c, got, want)
		}
	}
}

func TestFormatDuration(t *testing.T) {
	for text, want := range map[string]string{
		"PT1M30S": "90 seconds", "PT1H30M": "90 minutes", "P1DT1H": "25 hours", "24h": "1 day", "PT0.5S": "PT0.5S", "soon": "soon", "": "",
	} {
		if got := formatDuration(text); got != want {
			t.Errorf("formatDuration(%q) = %q, want %q", text, got, want)
		}
	}
}
