package ruleeditor

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"hearth/relay/admin"
)

func TestPreviewHasTheTermsOfTheForm(t *testing.T) {
	s, v := newRuleFixture(t)
	s.Publish(
		`{"type":"lamp","state":"ON","window":"closed","watts":"+12","socket":{}}`,
		`{"type":"lamp","state":"OFF","window":"open","watts":"0"}`,
		`{"type":"fan","state":"ON"}`,
	)

	where := func(field, op, value string) string {
		return fmt.Sprintf("{kind: where, field: %s, op: %s, value: %s}", field, op, value)
	}
	all := func(a, b string) string { return "{kind: all, of: [" + a + ", " + b + "]}" }
	state := func(filter, fields string) string {
		return "when: {filter: " + filter + ", pattern: {kind: state, " + fields + "}}"
	}
	each := func(filter string) string { return "when: {filter: " + filter + "}" }
	const lamp = "{kind: on, types: [lamp]}"
	const lampOrFan = "{kind: on, types: [lamp, fan]}"
	on := where("state", "eq", `"ON"`)
	never := where("state", "eq", "dimmed")

	v.CreateFor(house, "lamp") // the form labels the warnings

	for _, test := range []struct{ when, text, want string }{
		{each(lamp), "", "2 passed the filter, in 1 group"},
		{state(lamp, "is: "+never), "", "No event matched the start."},
		{state(lamp, "is: "+all(on, never)), "", "the test in the start that"},
		{state(lamp, "is: "+where("state", "ne", "dimmed")), "", "would end the condition, because none failed the start."},
		{state(lamp, "is: "+on+", until: "+never), "", "No event matched the end."},
		{state(lamp, "is: "+on+", until: "+all(on, never)), "", "the test in the end that"},
		{state(lampOrFan, "is: "+on+", until: "+on), "", "passes both “Starts if” and “Ends if”"},
		{state(all(lamp, where("window", "eq", "closed")), "is: "+on), "", "“Only if” dropped a report that would end the condition"},
		{state(all(lamp, where("window", "eq", "closed")), "is: "+on), "", "choose Edit as text, and follow the recipe “Motion light”"},
		{state(lampOrFan, "is: "+on), "", "one shared condition, so one sensor can end it while another still reports it; to track each sensor, add type to Group by"},
		{"when: {filter: " + lampOrFan + ", pattern: {kind: absence, within: 1h, from_save: true}}", "", "must report, add type to Group by"},
		{each(lamp) + "\nscope: {fields: [room]}", "", `"room", which Group by needs`},
		{each("{kind: on, types: [lamp*]}"), "", "is not a wildcard; tick each type in the list"},
		{each(all(lamp, where("watts", "eq", "5"))), "", "the test compares text with a number"},
		{each(all(lamp, where("watts", "eq", "5"))), "", "enter the number again, and the form converts the text"},
		{each(all(lamp, where("socket", "lt", "5"))), "", "which the test cannot compare with 5"},
		{each(all(lamp, where("watts", "ge", "true"))), "", "the test never matches with the value true"},
		{state(lamp, "is: "+on), "{{active}}", "start of the condition; under Fire, choose “At the start and at the end”"},
		{each(lamp), "{{active}}", "active has a value only with “A condition holds”"},
	} {
		rule := fmt.Sprintf("name: r\nstreams: [%s]\n%s\nthen: {action: notify, params: {text: %q}}", house.Name, test.when, "a"+test.text)
		p, err := v.dryRun(t.Context(), house.Space, rule, true)
		got := p.facts + "\n" + strings.Join(v.warningLines(p), "\n")
		if refusal, ok := errors.AsType[*admin.TextError](err); ok {
			got = refusal.Mistakes[0].Reason
		} else if err != nil {
			t.Fatalf("%v\n%s", err, rule)
		}

		if !strings.Contains(got, test.want) || fileWords.MatchString(got) {
			t.Errorf("the preview lacks %q, or has a term of the file:\n%s\n\n%s", test.want, got, rule)
		}
	}
}
