package rules

import (
	"fmt"
	"strings"
	"testing"
)

// edges reports the values of the field s to a rule, and returns the values that start and end its
// state, as in "+on -off". The field t is always "dry".
func edges(t *testing.T, r Rule, values string) string {
	t.Helper()
	var memory MapMemory
	var fired []string
	for i, value := range strings.Fields(values) {
		e := envelopeAt(t, uint64(i+1), Duration(i+1)*Second, "pir", fmt.Sprintf(`{"s":%q,"t":"dry"}`, value))
		outcome, err := r.Evaluate(new(Progress), &memory, e, NoDepth)
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range outcome.Firings {
			fired = append(fired, map[bool]string{true: "+", false: "-"}[*f.Active]+value)
		}
	}
	return strings.Join(fired, " ")
}

func TestOfflineEndsNoState(t *testing.T) {
	t.Parallel()
	const reports, ignored, ended = "on unavailable unknown off", "+on -off", "+on -unavailable"
	on := where("s", "eq", "'on'")
	not := func(filter string) string { return "{kind: not, filter: " + filter + "}" }

	for _, test := range []struct{ pattern, reports, want, before string }{
		{on, reports, ignored, ended},
		{where("s", "in", "['on', wet]"), reports, ignored, ended},
		{where("s", "contains", "'on'"), reports, ignored, ended},
		{where("s", "matches", "^on"), reports, ignored, ended},
		{where("s", "lt", "p"), "on unavailable zero", "+on -zero", ended},
		{not(where("s", "ne", "'on'")), reports, ignored, ended},
		{"{kind: any, of: [" + on + ", " + where("t", "eq", "wet") + "]}", reports, ignored, ended},
		{on + ", until: " + where("s", "ne", "'on'"), reports, ignored, ended},
		{on + ", until: " + not(on), reports, ignored, ended},
		{on + ", until: " + where("s", "contains", "'no'"), "on unknown no", "+on -no", "+on -unknown"},
		{on + ", until: " + where("s", "eq", "'off'"), reports, ignored, ignored},
		{on, "on Unavailable UNKNOWN off", ignored, "+on -Unavailable"},
		{where("s", "eq", "unknown_person"), "unknown_person unknown off", "+unknown_person -off", "+unknown_person -unknown"},
		{on + ", for: 2s", "on unavailable unknown off", "+unknown -off", ""},

		// The rule names the word, asks for any other value, uses CEL, or declines.
		{on + ", until: " + where("s", "in", "['off', unavailable]"), reports, ended, ended},
		{where("s", "eq", "unavailable"), "unavailable unknown on", "+unavailable -on", "+unavailable -unknown"},
		{where("s", "ne", "unavailable"), "on unavailable", ended, ended},
		{where("s", "ne", "'off'"), "unavailable off", "+unavailable -off", "+unavailable -off"},
		{expression("event.s == 'on'"), "on unavailable", ended, ended},
		{on + ", ignore_offline: false", reports, ended, ended},
	} {
		text := ruleJSON(t, "filter: "+onPIR+", pattern: {kind: state, fire: both, is: "+test.pattern+"}", "{action: worker}")
		completed, spec := mustSubmit(t, text, nil)
		reloaded, _ := Parse(spec)
		for _, r := range []Rule{completed, reloaded} {
			if got := edges(t, r, test.reports); got != test.want || r.endsWhenOffline() {
				t.Errorf("%s: got %q, want %q without a note", test.pattern, got, test.want)
			}
		}

		// A rule that was stored without the default stays as it is, also after an edit.
		edited := strings.Replace(string(text), "{", `{"description":"edited",`, 1)
		earlier, _ := mustSubmit(t, []byte(edited), []byte(storedForm(t, string(text))))
		differs := test.before != test.want
		if got := edges(t, earlier, test.reports); got != test.before || earlier.endsWhenOffline() != differs {
			t.Errorf("%s, stored earlier: got %q, want %q with a note: %t", test.pattern, got, test.before, differs)
		}
	}
}

func TestOfflineCancelsNoWaitForTheEnd(t *testing.T) {
	t.Parallel()
	pattern := "{kind: state, fire: both, until_for: 2s, is: " + where("s", "ne", "'off'") + "}"
	r, _ := mustSubmit(t, ruleJSON(t, "filter: "+onPIR+", pattern: "+pattern, "{action: worker}"), nil)
	if got := edges(t, r, "on off unavailable off"); got != "+on -off" {
		t.Errorf("got %q, want the end two seconds after the first off", got)
	}
}

// A rule has no need for the default if its tests take numbers, or if its filter drops the words.
func TestOfflineDefaultOnlyWhereNeeded(t *testing.T) {
	t.Parallel()
	rule := func(filter, is string) []byte {
		return ruleJSON(t, "filter: "+filter+", pattern: {kind: state, is: "+is+"}", "{action: worker}")
	}
	open := where("s", "eq", "open")

	for _, text := range [][]byte{rule(onPIR, where("s", "gt", "65")), rule(onPIR, occupied), rule(where("s", "in", "[open, closed]"), open)} {
		_, stored := mustSubmit(t, text, nil)
		if strings.Contains(string(stored), "ignore_offline") {
			t.Errorf("%s has the default", stored)
		}
		if _, edited := mustSubmit(t, rule(onPIR, open), stored); !strings.Contains(string(edited), `"ignore_offline":true`) {
			t.Errorf("%s lacks the default", edited)
		}
	}
}
