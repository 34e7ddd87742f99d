package rules

import (
	"strings"
	"testing"
)

// A new rule is refused for a warning that is all but certain. A stored rule keeps the warning.
func TestRuleThatCannotWorkIsRefused(t *testing.T) {
	t.Parallel()
	const alert, readsActive = "{action: notify, params: {text: a}}", "{action: notify, params: {text: '{{ active }}'}}"
	each := func(filter string) string { return "filter: " + filter }
	state := func(filter, pattern string) string {
		return "filter: " + filter + ", pattern: {kind: state, " + pattern + "}"
	}
	wet := where("h", "gt", "65")

	for _, test := range []struct{ when, then, refusal string }{
		{each("{kind: on, types: ['leak.*']}"), alert, "list each type"},
		{each(where("type", "eq", "z/+")), alert, "list each type"},
		{each("{kind: on, types: [“door”]}"), alert, "straight quotes"},
		{each(where("h", "gt", "65 %")), alert, "without quotes or unit"},
		{each(where("h", "gt", "'6,5'")), alert, "without quotes or unit"},
		{each(where("h", "gt", "true")), alert, "write a number"},
		{each(where("c", "lt", "−12")), alert, "plain -"},
		{each(where("s", "in", "[“open”]")), alert, "straight quotes"},
		{each(onPIR), readsActive, "fire: both"},
		{state(onPIR, "is: "+wet), readsActive, "add fire: both"},
		{state(wet, "is: "+wet), alert, "remove the test"},
		{state(wet, "is: "+wet+", until: "+where("h", "lt", "55")), alert, "remove the test"},
		{state(onPIR, "is: "+onPIR+", until: "+onDoor), alert, "list the types"},
		{state(onPIR, "is: "+onPIR+", fire: both"), alert, "list the types"},
		{state(onPIR, "is: "+onDoor), alert, "list the types"},
		{state(onPIR, "is: "+wet+", until: "+expression("double(event.h) < 70.0")), alert, "both above 65 and below 70"},
		{state(onPIR, "is: "+where("h", "ge", "65")+", until: "+where("h", "le", "65")), alert, "leave a gap"},
		{state(where("h", "gt", "60"), "is: "+wet+", until: "+where("h", "lt", "55")), alert, "no value of h that ends"},
		{state(expression("double(event.h) >= 70.0"), "is: "+wet), alert, "no value of h that ends"},
		{state(where("h", "lt", "60"), "is: "+wet), alert, "no value of h that starts"},
		{state(where("s", "in", "['on']"), "is: "+where("s", "eq", "'on'")), alert, "no value of s that ends"},

		// These may be meant.
		{each(where("h", "gt", "'65'")), alert, ""},
		{each(where("h", "gt", "'+65'")), alert, ""},
		{each(where("note", "gt", "''")), alert, ""},
		{each(where("note", "contains", "“big”")), alert, ""},
		{each(onPIR), "{action: worker, params: {text: '{{ active }}'}}", ""},
		{each(onPIR), "{action: webhook, params: {method: PUT}}, safe_to_repeat: false", ""},
		{each(onPIR) + ", pattern: {kind: absence, within: P5M}", alert, ""},
		{state(onPIR, "is: "+wet+", fire: end"), readsActive, ""},
		{state(onPIR, "is: "+onPIR), alert, ""},
		{state(wet, "is: "+wet+", until: "+occupied), alert, ""},
		{state(onBoth, "is: "+wet), alert, ""},
		{state(expression("ts.getHours('UTC') > 21"), "is: "+wet), alert, ""},
	} {
		text := ruleJSON(t, test.when, test.then)
		var got string
		if _, _, err := submit(t, text, nil); err != nil {
			got = err.Error()
		}
		if !mentions(got, test.refusal) {
			t.Errorf("%s: refusal = %q, want %q", text, got, test.refusal)
		}

		stored := storedForm(t, strings.Replace(string(text), "{", `{"streams":["house"],`, 1))
		mustSubmit(t, text, []byte(stored))
		if r, _ := Parse(text); len(r.Warnings) == 0 {
			t.Errorf("%s has no warning", text)
		}
	}

	for _, until := range []string{where("h", "lt", "65"), where("h", "le", "65"), where("h", "gt", "90"), where("c", "lt", "70")} {
		mustSubmit(t, ruleJSON(t, state(onPIR, "is: "+wet+", until: "+until), alert), nil)
	}

	for _, when := range []string{
		state(onPIR, "is: "+where("people", "gt", "0")+", until: "+where("people", "lt", "1")),
		state(where("h", "gt", "64.5"), "is: "+wet),
		state(where("h", "gt", "0"), "is: "+wet+", until: "+where("h", "lt", "0.5")),
		state(where("s", "ne", "unavailable"), "is: "+where("s", "eq", "'on'")),
		state(where("s", "in", "[0, 1]"), "is: "+where("s", "eq", "'1'")),
		state("{kind: any, of: ["+where("h", "gt", "70")+", "+onDoor+"]}", "is: "+wet),
	} {
		mustSubmit(t, ruleJSON(t, when, alert), nil)
	}
}

func TestCronStepThatCannotWorkIsRefused(t *testing.T) {
	t.Parallel()
	text := []byte(`{"name":"s","cron":"*/90 * * * *","timezone":"UTC"}`)
	for stored, want := range map[string]string{"": "use every", `{"name":"s","cron":"0 * * * *"}`: "use every", string(text): ""} {
		s, err := ParseSchedule(text)
		if err != nil {
			t.Fatal(err)
		}

		var got string
		if _, err := s.Complete(text, []byte(stored)); err != nil {
			got = err.Error()
		}
		if !mentions(got, want) {
			t.Errorf("after %q: refusal = %q, want %q", stored, got, want)
		}
	}
}
