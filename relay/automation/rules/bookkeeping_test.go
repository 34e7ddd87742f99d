package rules

import (
	"slices"
	"strings"
	"testing"
)

// complete returns a rule with its defaults, and its stored form.
func complete(t *testing.T, text, stored []byte) (r Rule, spec []byte) {
	t.Helper()
	r, err := Parse(text)
	if err != nil {
		t.Fatal(err)
	}

	r.Complete(text, stored)
	spec, _ = r.MarshalJSON()
	return r, spec
}

func TestNewFilterExcludesBookkeeping(t *testing.T) {
	t.Parallel()
	const failed = "{kind: on, types: [run_dead_lettered]}"
	notOK := "{kind: not, filter: " + where("status", "eq", "ok") + "}"
	either := func(filter string) string { return "{kind: any, of: [" + notOK + ", " + filter + "]}" }
	onlyFailed := []string{"run_dead_lettered"}

	for filter, want := range map[string][]string{
		notOK:                              nil,
		where("type", "ne", "beat"):        nil,
		where("type", "matches", "."):      nil,
		where("status", "exists", "false"): nil,
		expression("!has(event.status)"):   nil,
		expression("type != 'beat' && ts.getHours('UTC') >= 22"): nil,
		"{kind: not, filter: {kind: on, types: [rule_fired]}}":   nil,

		failed:         onlyFailed,
		either(failed): onlyFailed,
		either(where("type", "matches", "^rule_(f|e)")):                                           {"rule_fired", "rule_errored"},
		expression("!has(event.status) || type == 'run_dead_lettered'"):                           onlyFailed,
		notOK + ", pattern: {kind: state, is: " + failed + "}":                                    onlyFailed,
		notOK + ", pattern: {kind: sequence, within: 1m, steps: [" + notOK + ", " + failed + "]}": onlyFailed,
	} {
		text := ruleJSON(t, "filter: "+filter, "{action: notify}")
		r, spec := complete(t, text, nil)

		var passed []string
		for _, name := range bookkeepingTypes {
			e := envelopeAt(t, 1, 23*60*Minute, name, `{"type":"`+name+`","rule":"other"}`)
			if ok, _ := r.When.Filter.matches(e); ok {
				passed = append(passed, name)
			}
		}
		if !slices.Equal(passed, want) {
			t.Errorf("%s passes %q, want %q", filter, passed, want)
		}

		for _, again := range [][2][]byte{{text, spec}, {spec, spec}, {spec, nil}} {
			if _, second := complete(t, again[0], again[1]); string(second) != string(spec) {
				t.Errorf("%s changes %s to %s", again[0], spec, second)
			}
		}
	}
}

func TestWhichFiltersGetTheExclusion(t *testing.T) {
	t.Parallel()
	rule := func(filter, action string) string {
		return string(ruleJSON(t, "filter: "+filter, "{action: "+action+"}"))
	}
	broad := rule(where("type", "ne", "a"), "notify")

	for name, test := range map[string]struct {
		text, stored string
		want         bool
	}{
		"new":                {broad, "", true},
		"new in stored form": {storedForm(t, broad), "", true},
		"was narrow":         {broad, storedForm(t, rule(onDoor, "notify")), true},
		"stored":             {broad, storedForm(t, broad), false},
		"other action":       {broad, storedForm(t, rule(where("type", "ne", "a"), "worker")), false},
		"needs a field":      {rule(where("status", "ne", "ok"), "notify"), "", false},
		"type in CEL":        {rule(expression("type == 'a' && ts.getHours('UTC') > 1"), "notify"), "", false},
	} {
		r, err := Parse([]byte(test.text))
		if err != nil {
			t.Fatal(err)
		}

		written := Text(r.When.Filter.canonical())
		chosen := r.Complete([]byte(test.text), []byte(test.stored))
		changed := Text(r.When.Filter.canonical()) != written
		if changed != test.want || slices.Contains(chosen, defaultExclusion) != test.want {
			t.Errorf("%s: changed = %t, defaults = %v; want the exclusion: %t", name, changed, chosen, test.want)
		}
		if got := Text(r.WrittenFilter().canonical()); got != written {
			t.Errorf("%s: written filter = %s, want %s", name, got, written)
		}
	}
}

// A dry run does not present the exclusion as a test that no event has passed.
func TestTallySkipsExcludedBookkeeping(t *testing.T) {
	t.Parallel()
	r, _ := complete(t, ruleJSON(t, "filter: "+where("type", "ne", "a"), "{action: notify}"), nil)

	tally, _ := dryRun(t, r, `rule_installed "rule":"other"`)
	if got := tally.Summary(); !strings.Contains(got[len(got)-1], "no event from a device") {
		t.Errorf("summary = %q, want it to report no event", got)
	}
}
