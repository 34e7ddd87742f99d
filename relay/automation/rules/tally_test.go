package rules

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func where(field, op, value string) string {
	return fmt.Sprintf("{kind: where, field: '%s', op: %s, value: %s}", field, op, value)
}

func expression(text string) string { return fmt.Sprintf("{kind: cel, expression: %q}", text) }

// dryRun evaluates events such as `lamp "state":"ON"`, one a second. It returns all warnings too.
func dryRun(t *testing.T, r Rule, events ...string) (tally *Tally, warnings string) {
	t.Helper()
	tally = r.NewTally()
	var memory MapMemory
	var latest string
	for i, event := range events {
		eventType, members, _ := strings.Cut(event, " ")
		e := envelopeAt(t, uint64(i+1), Duration(i+1)*Second, eventType, fmt.Sprintf(`{"type":%q,%s}`, eventType, members))
		outcome, err := r.Evaluate(new(Progress), &memory, e, NoDepth)
		if err != nil {
			t.Fatal(err)
		}
		if err := tally.AddEvent(*e, nil); err != nil {
			t.Fatal(err)
		}
		tally.AddOutcome(outcome)
		latest = outcome.Diagnostics.Warning
	}

	all := append(tally.Warnings(), latest, tally.ActionWarning())
	for _, w := range r.Warnings {
		all = append(all, w.Msg)
	}
	return tally, strings.TrimSpace(strings.Join(all, "\n"))
}

func TestTallyOfStates(t *testing.T) {
	t.Parallel()
	const onLamp = "{kind: on, types: [lamp]}"
	isOn := "is: " + where("state", "eq", "'ON'")
	for _, test := range []struct{ filter, pattern, rest, summary, warning string }{
		{onLamp, isOn, "", "5 events; 4 passed the filter, in 1 scope; 2 starts, 2 ends$", ""},
		{onLamp, isOn + ", until: " + where("state", "eq", "exit"), "", "1 start, 0 ends\n" + `No event matched "until". In those 4, state was "OFF" (2) or "ON" (2).$`, ""},
		{onLamp, isOn + ", until: " + where("state", "eq", "'off'"), "", `No event matched "until".`, `state was never "off", but it was "OFF"`},
		{onLamp, isOn + ", until: " + expression("event.state == 'off'"), "", `No event matched "until".`, `never "off"`},
		{onLamp, "is: " + where("state", "ne", "'off'"), "", "No event would end the state", `never "off"`},
		{onLamp + "," + where("state", "in", "['ON', 'off']"), isOn, "", `No event passed the test that state is "off". In the 4 events that`, `never "off"`},
		{onLamp, "is: " + where("state", "in", "['ON', 'on']"), "", "2 starts", ""},
		{onLamp, "is: " + expression("event.state == 'on' || event.state == 'ON'"), "", "2 starts", ""},
		{onLamp, "is: " + expression("event.state != 'off' && event.state != 'OFF'"), "", "2 starts", ""},
		{onLamp, "is: " + where("sate", "eq", "a"), "", "sate was missing (4).$", ""},
		{onLamp, "is: " + where("state", "eq", "'OFF'") + ", until_for: 1h, until: " + where("level", "eq", "3"), "", "1 start, 0 ends$", ""},
		{onLamp + ", {kind: on, types: [z/door]}", isOn, "", `No event passed the test that type is "z/door". In the 4 events`, ""},
		{onLamp, isOn + ", for: 10h", "", `2 events matched "is", but no wait of 10 hours was completed.$`, ""},
		{onLamp, isOn, "scope: {fields: [state]}", "in 2 scopes; 1 start, 0 ends", ""},
		{onLamp, isOn, "scope: {fields: [door]}", "4 passed the filter; 4 failed; 0 starts, 0 ends$", "every evaluation failed"},
		{onLamp, isOn, "scope: {fields: [level]}", "in 1 scope; 3 failed", ""},
		{"{kind: on, types: [door.opened]}", isOn, "", `No event has the type "door.opened". In those 5, type was "z/door" (1) or "lamp" (4).$`, ""},
		{"{kind: on, types: [frontdoor]}", isOn, "", `type was "z/door" (1) or`, ""},
		{"{kind: on, types: [lamp, z/Door]}", isOn, "scope: {fields: [type]}", `No event has the type "z/Door".`, `but it was "z/door"`},
		{where("level", "gt", "9") + "," + onLamp, isOn, "", "In the 4 events that reached this test, level was 3 (1) or missing (3).$", ""},
	} {
		rule := lightRule(t, test.filter, test.pattern, test.rest)
		tally, warnings := dryRun(t, rule, `lamp "state":"ON","level":3`, `lamp "state":"OFF"`, `lamp "state":"ON"`, `lamp "state":"OFF"`, `z/door "level":50`)
		if summary := strings.Join(tally.Summary(), "\n") + "$"; !strings.Contains(summary, test.summary) || !mentions(warnings, test.warning) {
			t.Errorf("%v:\n%s\n%s", test, summary, warnings)
		}
	}
}

func TestTallyNamesTheSender(t *testing.T) {
	t.Parallel()
	const onAB, fromAToB = "{kind: on, types: [a, b]}", "is: {kind: on, types: [a]}, until: {kind: on, types: [b]}"
	hasC, frost := where("c", "exists", "true"), "is: "+where("c", "lt", "0")
	radio := []string{`a "c":-5,"data":{"model":"N","id":181,"channel":1}`, `a "c":21,"data":{"model":"N","id":42,"channel":2}`}
	for _, test := range []struct {
		filter, pattern, scope string
		events                 []string
		want                   string
	}{
		{hasC, frost, "", []string{`a "c":1`, `b "c":1`}, "add type to"},
		{hasC, frost, "", []string{`a "c":1,"room":"x"`, `a "c":1,"room":"y"`}, "add room to"},
		{hasC, frost, "", []string{`a "c":1,"source":"app","src":"x"`, `a "c":1,"source":"timer","src":"y"`}, "add src to"},
		{hasC, frost, "", radio, "add data.id to"},
		{where("data.model", "eq", "N"), frost, "", radio, "add data.id to"},
		{hasC, frost, "data.model", radio, "add data.id to"},
		{onAB, fromAToB, "", []string{`a "door":"x"`, `a "door":"y"`}, "add door to"},

		{where("channel", "eq", "1"), frost, "", []string{`a "c":1,"channel":1,"id":7`, `a "c":1,"channel":1,"id":8`}, ""},
		{hasC, frost, "data.channel", radio, ""},
		{where("data.id", "eq", "181"), frost, "", radio, ""},
		{hasC, frost, "", []string{`a "c":1,"window":"open"`, `a "c":1,"window":"closed"`}, ""},
		{hasC, frost, "", []string{`a "c":1,"room":"x"`, `a "c":1,"room":"y"`, `a "c":1`}, ""},
		{hasC, "is: " + where("zone", "ne", "home"), "", []string{`a "c":1,"zone":"work"`, `a "c":1,"zone":"shop"`}, ""},
		{hasC, frost, "", []string{`a "c":1,"action_source_name":"keypad"`, `a "c":1,"action_source_name":"manual"`}, ""},
		{hasC, frost, "", []string{`a "c":1,"data":{"source":"button"}`, `a "c":1,"data":{"source":"timer"}`}, ""},
		{hasC, frost, "", []string{`a "c":1,"zone":"work","zoneName":"Work"`, `a "c":1,"zone":"shop","zoneName":"Shop"`}, ""},
		{onAB, fromAToB, "", []string{`a "device":"bell"`, `b "device":"button"`}, ""},
	} {
		rule := lightRule(t, test.filter, test.pattern, "scope: {fields: ["+test.scope+"]}")
		if _, warnings := dryRun(t, rule, append(test.events, test.events...)...); !mentions(warnings, test.want) {
			t.Errorf("%v: warnings = %q", test, warnings)
		}
	}
}

func TestSuggestedConversionWorks(t *testing.T) {
	t.Parallel()
	for _, field := range []string{"gust", "wind:0", "in"} {
		var events []string
		for _, gust := range []string{"+4.5", "+31", "+9.2"} {
			events = append(events, fmt.Sprintf(`w "data":{%q:%q}`, field, gust))
		}

		for _, test := range [][2]string{{"eq", "31"}, {"eq", "9.2"}} {
			_, warning := dryRun(t, parseWithFilter(t, where("data."+field, test[0], test[1])), events...)
			_, cure, _ := strings.Cut(warning, "replace this test with ")
			cure, _, _ = strings.Cut(cure, "\n")
			if tally, warning := dryRun(t, parseWithFilter(t, cure), events...); tally.fired != 1 || warning != "" {
				t.Errorf("%s fired %d times: %s", cure, tally.fired, warning)
			}
		}
	}
}

// A reading that arrives as text starts and ends a state, and causes no warning.
func TestDryRunOfDecimalText(t *testing.T) {
	t.Parallel()
	state := "{kind: state, is: " + where("c", "gt", "-12") + ", until: " + where("c", "lt", "-15") + ", fire: both}"
	rule := parseYAML(t, "{name: r, then: {action: a}, when: {filter: {kind: on, types: [w]}, pattern: "+state+"}}")
	tally, warnings := dryRun(t, rule, `w "c":"-18"`, `w "c":"-4.5"`, `w "c":"unavailable"`, `w "c":"-13"`, `w "c":" -16.0"`)
	if tally.fired != 2 || warnings != "" {
		t.Errorf("fired %d times with the warnings %q, want a start and an end", tally.fired, warnings)
	}
}

// A query's text starts and ends a state, and the dry run reports no unmatched test.
func TestDryRunOfSpelledValues(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ is, start, end string }{
		{where("c", "eq", "1"), "1", "0"},
		{where("c", "eq", "true"), "true", "false"},
		{where("c", "eq", "true"), "true", "0"},
		{where("c", "eq", "1"), "1", "false"},
		{where("c", "ne", "0"), "21.50", "0.00"},
		{where("c", "in", "[1]"), "1", "0"},
		{"{kind: any, of: [" + where("c", "eq", "1") + ", " + where("c", "in", "[1, '1']") + "]}", "1", "0"},
	} {
		rule := parseYAML(t, "{name: r, then: {action: a}, when: {filter: {kind: on, types: [w]}, pattern: {kind: state, fire: both, is: "+test.is+"}}}")
		tally, warnings := dryRun(t, rule, fmt.Sprintf(`w "c":%q`, test.start), fmt.Sprintf(`w "c":%q`, test.end))
		if summary := tally.Summary(); tally.fired != 2 || warnings != "" || len(summary) > 1 {
			t.Errorf("%s: got %q with the warnings %q, want a start and an end", test.is, summary, warnings)
		}
	}
}

func TestQuotedNumberOnNumericField(t *testing.T) {
	t.Parallel()
	for _, op := range []string{"gt", "le", "eq"} {
		_, warnings := dryRun(t, parseWithFilter(t, where("c", op, `"-12"`)), `w "c":-18`)
		if !strings.HasSuffix(warnings, " remove the quotes") || strings.Contains(warnings, "kind: cel") {
			t.Errorf("%s: warnings = %q", op, warnings)
		}
	}
}

func TestAbsenceWarnsOfSenders(t *testing.T) {
	t.Parallel()
	const byDevice, byType = "hide the silence of another; if each sensor must report, add device to the scope", "add type to the scope"
	on := func(types string) string { return "{kind: on, types: [" + types + "]}" }
	for _, test := range []struct{ filter, pattern, rest, want string }{
		{on("fridge, freezer"), "", "", `"freezer" or "fridge" sets one shared deadline`},
		{on("fridge, freezer"), ", from_save: true", "", byType},
		{on("door1.open, door2.open"), "", "", byType},
		{where("type", "matches", "^fr"), "", "", "any type that passes the filter"},
		{on("climate"), "", "", byDevice},
		{where("device", "in", "[a, b]"), "", "", byDevice},

		{on("fridge, freezer"), "", ", scope: {fields: [type]}", ""},
		{on("climate, battery"), "", ", scope: {fields: [device]}", ""},
		{on("fridge"), "", "", ""},
		{on("door.opened, door.closed"), "", "", ""},
		{on("backup, backup.fail"), "", "", ""},
		{"{kind: all, of: [" + on("climate") + "," + where("device", "eq", "a") + "]}", "", "", ""},
	} {
		const format = "{name: r, then: {action: a}, when: {filter: %s, pattern: {kind: absence, within: 1h%s}}%s}"
		rule := parseYAML(t, fmt.Sprintf(format, test.filter, test.pattern, test.rest))
		_, warnings := dryRun(t, rule, `fridge "c":4`, `freezer "c":-18`, `door.opened "n":1`, `door.closed "n":1`,
			`climate "device":"a"`, `climate "device":"b"`, `climate "device":"a"`)
		if !mentions(warnings, test.want) || strings.Contains(warnings, "\n") {
			t.Errorf("%v: warnings = %q", test, warnings)
		}
	}
}

func TestTallyFindsFieldBelowData(t *testing.T) {
	t.Parallel()
	for template, want := range map[string]string{
		"event.battery":      "write event.data.battery",
		"event.data.battery": "",
		"event.reason":       "", // only the awaited event may have it
		"has(event.battery) ? event.battery : event.data.battery": "",
	} {
		rule := parseYAML(t, "{name: r, when: {filter: "+where("data.battery", "lt", "10")+"}, then: {action: webhook, params: {body: '{{"+template+"}}'}}}")
		if _, warnings := dryRun(t, rule, `a "data":{"battery":80}`); !mentions(warnings, want) {
			t.Errorf("%s: warnings = %q", template, warnings)
		}
	}
}

func TestTallyNamesAbsentFields(t *testing.T) {
	t.Parallel()
	for rest, want := range map[string]string{
		"then: {action: notify, params: {text: '{{event.data.batery}}'}}": `"data.batery", which the action's text uses.`,
		"then: {action: webhook, params: {body: '{{event.rom}}'}}":        `"rom", which the action's body uses.`,
	} {
		rule := parseYAML(t, "{name: r, when: {filter: "+where("data.battery", "lt", "10")+"}, "+rest+"}")
		tally, warnings := dryRun(t, rule, `a "data":{"battery":80}`)
		if got := strings.Join(tally.Summary(), "\n"); !strings.HasSuffix(got, want) || warnings != "" {
			t.Errorf("%s:\n%s\n%s", rest, got, warnings)
		}
	}
}

func TestTallyBoundsValues(t *testing.T) {
	t.Parallel()
	var events []string
	for i := range 2000 {
		events = append(events, fmt.Sprintf(`a "n":"%d","note":"%d%s"`, i, i, strings.Repeat("x", 500)))
	}

	for filter, want := range map[string]string{
		expression("double(event.n) > 5000"): "n was text between 0 and 1999 (2,000).",
		where("note", "eq", "a"):             "or something else (1,995).",
	} {
		tally, _ := dryRun(t, parseWithFilter(t, filter), events...)
		if got := tally.Summary()[1]; !strings.HasSuffix(got, want) || len(got) > 600 || len(tally.filter.values.counts) != maxTalliedValues {
			t.Errorf("%s: %s", filter, got)
		}
	}
}

func TestTallyNamesWordsAmongReadings(t *testing.T) {
	t.Parallel()
	var events []string
	for i := range 600 {
		events = append(events, fmt.Sprintf(`a "n":"%d"`, i))
	}
	events = append(events, `a "n":"unavailable"`, `a "n":null`, `a "n":"unavailable"`, `a "other":1`)

	tally, _ := dryRun(t, parseWithFilter(t, expression("double(event.n) > 5000")), events...)
	const want = `n was text between 0 and 599 (600), "unavailable" (2), null (1) or missing (1).`
	if got := tally.Summary()[1]; !strings.HasSuffix(got, want) {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestTallyCountsEachPassedAlternative(t *testing.T) {
	t.Parallel()
	either := "{kind: any, of: [" + where("battery", "lt", "20") + ", " + where("battery_low", "eq", "true") + "]}"
	const weak, full = `a "battery":9,"battery_low":true`, `a "battery":90,"battery_low":false`
	for _, test := range []struct {
		filter    string
		events    []string
		unmatched int
	}{
		{either, []string{weak, full}, 0},
		{expression("event.battery < 20 || event.battery_low"), []string{weak, full}, 0},
		{either, []string{`a "battery":9,"battery_low":false`, full}, 1},
		{expression("!has(event.battery) || event.battery < 20"), []string{`a "mains":true`}, 0},
	} {
		tally, _ := dryRun(t, parseWithFilter(t, test.filter), test.events...)
		if c := tally.Counts(); c.Passed != 1 || len(c.Unmatched) != test.unmatched {
			t.Errorf("%v: %q", test, tally.Summary())
		}
	}
}

// The tally splits and reorders a filter, but passes the same events.
func TestTallyAgreesWithFilter(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		rule := drawParsed(r)
		tally := rule.NewTally()
		want := 0
		for _, e := range drawLog(r, rule.Name) {
			if ok, _ := rule.When.Filter.matches(e); ok && !rule.ignores(e) {
				want++
			}
			if err := tally.AddEvent(*e, nil); err != nil {
				r.Fatal(err)
			}
		}
		if got := tally.Counts().Passed; got != want {
			r.Fatalf("%d passed, want %d: %q", got, want, tally.Summary())
		}
	})
}
