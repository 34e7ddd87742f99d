package rules

import (
	"fmt"
	"strings"
	"testing"
)

func parseWithFilter(t *testing.T, filter string) Rule {
	t.Helper()
	return parseYAML(t, "{name: r, then: {action: a}, when: {filter: "+filter+"}}")
}

// mentions reports whether got contains want, or both are empty.
func mentions(got, want string) bool {
	return strings.Contains(got, want) && (got == "") == (want == "")
}

func TestDiagnostics(t *testing.T) {
	cel := expression
	where := func(op, value string) string { return "{kind: where, field: c, op: " + op + ", value: " + value + "}" }
	const mixed = "compares text with a number"
	for _, test := range []struct {
		filter, value string
		stage         Stage
		warning       string
	}{
		{cel("event.c * 1.8 + 32.0 > 80.0"), `31`, Fired, ""},
		{cel("event.c * 1.8 + 32 > 80"), `30.5`, Fired, ""},
		{cel("event.c + 1 > 30"), `35.5`, Fired, ""},
		{cel("event.c > 30"), `"35"`, Filtered, mixed},
		{cel("event.c == 35"), `"35"`, Filtered, mixed},
		{cel("event.c != '35'"), `35`, Fired, mixed},
		{cel("event.c in [1, 2]"), `"1"`, Filtered, mixed},
		{cel("event.c in [1, 'a']"), `"a"`, Fired, ""},
		{cel("event.c.exists(x, x == 1)"), `["1"]`, Filtered, mixed},
		{cel("double(event.c) > 30"), `"35"`, Fired, ""},
		{cel("event.c + 1 > 1"), `"9"`, Filtered, "cannot apply + to text and number"},
		{cel("event.c"), `"true"`, Filtered, "not true or false"},
		{cel("double(event.c) > 30"), `"21,5"`, Filtered, "conversion error"},
		{cel("double(event.c) > 30"), `"on"`, Filtered, "conversion error"},
		{cel("event.c > 30"), `"21.5 °C"`, Filtered, mixed},
		{cel("event.c == 'on'"), `true`, Filtered, "text with a boolean"},
		{where("eq", "1"), `"ON"`, Filtered, mixed},
		{cel("event.other > 1"), `1`, Filtered, ""},
		{where("gt", "30°C"), `35`, Filtered, mixed},
		{where("gt", "5"), `"9"`, Fired, ""},
		{where("gt", "5"), `"4.5"`, Filtered, ""},
		{where("gt", "5"), `"9 °C"`, Filtered, mixed},
		{where("gt", "5"), `"9,5"`, Filtered, mixed},
		{where("gt", "5"), `"+9"`, Fired, ""},
		{where("gt", "3"), `" +3.5"`, Fired, ""},
		{where("gt", "5"), `"+999999"`, Fired, ""},
		{where("gt", "5"), `"+4915550123"`, Filtered, mixed},
		{where("gt", "5"), `"+-9"`, Filtered, ""},
		{where("gt", "'25'"), `"+30"`, Fired, ""},
		{cel("event.c > '25'"), `"+30"`, Fired, ""},
		{where("eq", "9"), `"+9"`, Filtered, "double(event.c) == 9.0"},
		{where("gt", "5"), `"` + strings.Repeat("9", maxDecimalText) + `"`, Fired, ""},
		{where("gt", "5"), `"` + strings.Repeat("9", maxDecimalText+1) + `"`, Filtered, ""},
		{where("gt", "'25'"), `"9"`, Filtered, ""},
		{cel("event.c > '40'"), `"9"`, Filtered, ""},
		{cel("event.c > '40'"), `"100"`, Fired, ""},
		{cel("event.c < '4b'"), `"100"`, Fired, ""},
		{where("eq", "9"), `"9"`, Fired, ""},
		{where("eq", "9"), `"8"`, Filtered, ""},
		{where("eq", "9"), `"009"`, Filtered, mixed},
		{where("eq", "1.1"), `"1.10"`, Filtered, mixed},
		{where("ne", "9"), `"9"`, Filtered, ""},
		{where("ne", "9"), `"09"`, Fired, mixed},
		{where("in", "[9]"), `"9"`, Fired, ""},
		{where("in", "[9]"), `"09"`, Filtered, mixed},
		{where("in", "[9, a]"), `"09"`, Filtered, ""},
		{where("contains", "9"), `["9"]`, Filtered, mixed},
		{where("eq", "true"), `"true"`, Fired, ""},
		{where("eq", "true"), `"on"`, Filtered, "text with a boolean"},
		{where("in", "[on, yes]"), `true`, Filtered, "text with a boolean"},
		{where("eq", "'181'"), `181`, Filtered, "remove the quotes"},
		{where("eq", "true"), `true`, Fired, ""},
		{where("exists", "true"), `"a"`, Fired, ""},
		{cel("event.c == true"), `"true"`, Filtered, "text with a boolean"},
		{where("gt", "a"), `"b"`, Fired, ""},
		{where("gt", "5"), `"unavailable"`, Filtered, ""},
	} {
		got := evaluateValue(t, test.filter, test.value)
		if got.Stage != test.stage || !mentions(got.Diagnostics.Warning, test.warning) {
			t.Errorf("%s on %s = %+v; want %s with warning %q", test.filter, test.value, got, test.stage, test.warning)
		}
	}
}

// evaluateValue applies a filter to an event whose field c has a JSON value.
func evaluateValue(t *testing.T, filter, value string) Outcome {
	t.Helper()
	r := parseWithFilter(t, filter)
	got, err := r.Evaluate(new(Progress), new(MapMemory), envelopeAt(t, 1, Second, "t", `{"c":`+value+`}`), NoDepth)
	if err != nil {
		t.Fatal(err)
	}
	return got
}

// These values can come from another device, so one event causes no warning.
func TestDiagnosticsOfWrongTypes(t *testing.T) {
	for _, test := range []struct{ filter, value, want string }{
		{expression("event.c * 2 > 1"), `null`, "cannot apply * to null and number"},
		{expression("event.c + 1 > 1"), `"a"`, "cannot apply + to text and number"},
		{expression("1 / event.c > 1"), `0`, "division by zero"},
		{expression("2.5 / event.c > 1"), `0`, "division by zero"},
		{expression("event.c"), `1`, "not true or false"},
		{expression("double(event.c) < 36"), `"unavailable"`, "conversion error"},
		{expression("event.c == 2"), `"A"`, "compares text with a number"},
		{expression("event.c == 'ON'"), `21.5`, "compares text with a number"},
		{expression("event.c in ['ON', 'OFF']"), `21.5`, "compares text with a number"},
		{where("c", "matches", "'^5'"), `503`, "503, which matches cannot compare"},
		{where("c", "eq", "2"), `"A"`, `"A", which eq cannot compare with 2`},
		{where("c", "eq", "true"), `"1"`, "1, which eq cannot compare with true"},
		{where("c", "eq", "'ON'"), `21.5`, "21.5, which eq cannot compare"},
		{where("c", "gt", "5"), `"unavailable"`, "which gt cannot compare"},
	} {
		got := evaluateValue(t, test.filter, test.value)
		d := got.Diagnostics
		if got.Stage != Filtered || d.Warning != "" || !mentions(d.WrongType, test.want) || d.WrongTypeIn&^d.Compared == 0 {
			t.Errorf("%s on %s = %+v; want only the wrong type %q", test.filter, test.value, got, test.want)
		}
	}
}

func TestOrderingWarnings(t *testing.T) {
	for value, want := range map[string]int{
		"30°C": 1, `"30,5"`: 1, `"30"`: 1, "": 1, `""`: 1, "true": 1, "[1]": 1,
		"30": 0, "30.5": 0, "m": 0, "2026-01-01": 0, `"08:00"`: 0,
	} {
		if got := parseWithFilter(t, "{kind: where, field: c, op: gt, value: "+value+"}").Warnings; len(got) != want {
			t.Errorf("gt %s: warnings = %v, want %d", value, got, want)
		}
	}
}

func TestTypographyWarnings(t *testing.T) {
	t.Parallel()
	const minus, quotes = "write its sign as a plain -", "curly quotes"
	for filter, want := range map[string]string{
		"{kind: where, field: c, op: gt, value: −12}":            minus,
		"{kind: where, field: c, op: lt, value: –4.5 °C}":        minus,
		"{kind: where, field: c, op: eq, value: −1}":             minus,
		"{kind: where, field: c, op: eq, value: “open”}":         quotes,
		"{kind: where, field: c, op: in, value: [a, „offen“]}":   quotes,
		"{kind: on, types: [‘door’]}":                            quotes,
		"{kind: where, field: c, op: gt, value: -12}":            "",
		"{kind: where, field: c, op: eq, value: kids’ room – 2}": "",
		"{kind: where, field: c, op: eq, value: the “big” door}": "",
	} {
		wantWarning(t, filter, parseWithFilter(t, filter).Warnings, want)
	}
}

func TestCronWarnsOfDaysAndWeekdays(t *testing.T) {
	t.Parallel()
	for cron, want := range map[string]string{"0 7 1-7 * MON": "matches either", "0 7 * * MON#1": "", "0 7 1 * *": "", "0 7 */2 * MON": ""} {
		s, err := ParseSchedule(fmt.Appendf(nil, `{"name":"s","cron":%q}`, cron))
		if err != nil {
			t.Fatal(err)
		}
		wantWarning(t, cron, s.Warnings, want)
	}
}

func TestWildcardWarning(t *testing.T) {
	t.Parallel()
	got := parseWithFilter(t, "{kind: on, types: [door.opened, door.*]}").Warnings
	if len(got) != 1 || !strings.HasPrefix(got[0].String(), `when.filter.types: the * in "door.*"`) {
		t.Errorf("warnings = %v, want one about door.*", got)
	}

	for name, want := range map[string]string{"zigbee2mqtt/+": "the + in", "tele/+/SENSOR": "the + in", "#": "the # in", "z/Lamp #2": "", "z/Bed+Bath": ""} {
		wantWarning(t, name, parseWithFilter(t, "{kind: on, types: ['"+name+"']}").Warnings, want)
		wantWarning(t, name, parseWithFilter(t, where("type", "eq", "'"+name+"'")).Warnings, want)
	}
}

func TestDraftWarnings(t *testing.T) {
	t.Parallel()
	for params, want := range map[string]string{
		"event: {message: Door open, please close it, temperature: 21,5}": "[[event please close it] [event 5]]",
		"color: #ff0000":         "[[color]]",
		"colors:\n    - #ff0000": "[[colors 0]]",
		`event: {a: null, b: ~, c: "", d: '#ff0000', e: {}}`: "[]",
	} {
		drafts, err := Drafts([]byte("timeout:\nthen:\n  params:\n    " + params))
		if err != nil {
			t.Fatal(err)
		}

		var got [][]string
		for _, w := range drafts[0].Warnings() {
			got = append(got, w.Loc[2:])
		}
		if fmt.Sprint(got) != want {
			t.Errorf("%s: warnings at %v, want %s", params, got, want)
		}
	}
}
