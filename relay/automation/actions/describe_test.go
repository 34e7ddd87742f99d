package actions

import (
	"fmt"
	"strings"
	"testing"

	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// newAlertRule returns a new rule with the action notify and its defaults. members is YAML.
func newAlertRule(t *testing.T, members string) *rules.Rule {
	t.Helper()
	drafts, err := rules.Drafts([]byte("{name: r, then: {action: notify}, " + members + "}"))
	if err != nil {
		t.Fatal(err)
	}
	rule, err := rules.Parse(drafts[0].JSON)
	if err != nil {
		t.Fatal(err)
	}
	rule.Complete(drafts[0].JSON, nil)
	return &rule
}

// alertText returns the text of the alert that a run raises.
func (p *fixture) alertText(rule *rules.Rule, run store.RuleRun) string {
	p.t.Helper()
	if _, err := p.Do(p.t.Context(), &Task{Run: run, Action: rule.Then, Rule: rule}); err != nil {
		p.t.Fatal(err)
	}
	return p.notifications[len(p.notifications)-1].Text
}

func TestDefaultTextQuotesTheValue(t *testing.T) {
	p := newFixture(t, Settings{})
	run := p.newRun(`{"type":"attic","data":{"c":12.47,"h":"+70","code":480213,"note":"private","in":3}}`)
	record, err := p.store.Record(t.Context(), home, run.FiredSeq)
	if err != nil {
		t.Fatal(err)
	}
	envelope, err := store.ReadEnvelope(record.Data)
	if err != nil {
		t.Fatal(err)
	}
	when := envelope.TS.Local().Format(", Mon 15:04.")

	where := func(field, op, value string) string {
		return fmt.Sprintf("{kind: where, field: data.%s, op: %s, value: %s}", field, op, value)
	}
	join := func(kind string, tests ...string) string {
		return "{kind: " + kind + ", of: [" + strings.Join(tests, ", ") + "]}"
	}
	each := func(filter string) string { return "when: {filter: " + filter + "}" }
	pattern := func(members string) string {
		return "when: {filter: {kind: on, types: [attic]}, pattern: {" + members + "}}"
	}
	cold, damp, code := where("c", "lt", "14"), where("h", "ge", "65"), where("code", "eq", "480213")
	both := "kind: state, fire: both, is: "

	for _, test := range []struct {
		members string
		active  *bool
		want    string // empty if the alert must quote nothing
	}{
		{each(join("all", cold, code, where("note", "gt", "a"))), nil, "attic: c 12.47 (below 14)"},
		{each(join("all", cold, where("c", "gt", "0.5"), damp)), nil, "attic: c 12.47 (below 14 and above 0.5), h 70 (at least 65)"},
		{each(join("any", cold, where("c", "gt", "30"))), nil, "attic: c 12.47 (below 14)"},
		{each(join("any", cold, where("note", "gt", "5"), where("h", "lt", "5"))), nil, "attic: c 12.47 (below 14)"},
		{each(`{kind: cel, expression: "has(event.data.h) && double(event.data.h) > -1.0"}`), nil, "attic: h 70 (above -1)"},
		{each(where("in", "le", "3")) + ", scope: {fields: [service]}", nil, "attic (auth): in 3 (at most 3)"},
		{"when: {filter: " + cold + ", pattern: {kind: count, at_least: 3, within: 1h}}", nil, "attic: 3 events, the last with c 12.47 (below 14)"},
		{pattern("kind: sequence, within: 1h, steps: [" + damp + ", " + cold + "]"), nil, "attic: c 12.47 (below 14)"},
		{pattern("kind: state, is: " + cold), new(true), "attic: c 12.47 (below 14)"},
		{pattern("kind: state, fire: end, is: " + damp + ", until: " + cold), new(false), "attic: c 12.47 (below 14)"},
		{pattern(both + cold), new(true), "attic: c 12.47 (below 14)"},
		{pattern(both + where("c", "lt", "10")), new(false), "attic: c 12.47 (no longer below 10)"},
		{pattern(both + where("c", "lt", "10") + ", until: " + where("c", "gt", "12")), new(false), "attic: c 12.47 (above 12)"},
		{pattern(both + join("all", cold, damp)), new(true), "attic: c 12.47 (below 14), h 70 (at least 65)"},
		{pattern(both + join("all", where("c", "lt", "10"), damp)), new(false), "attic: c 12.47 (no longer below 10)"},
		{pattern(both + code + ", until: " + cold), new(false), "attic: c 12.47 (below 14)"},

		{each(code), nil, ""},
		{each(join("all", where("code", "gt", "0"), code)), nil, ""},
		{each(`{kind: cel, expression: "event.data.code > 0 && event.data.code != 1"}`), nil, ""},
		{"when: {filter: " + cold + ", pattern: {" + both + code + "}}", new(true), ""},
		{each("{kind: not, filter: " + where("note", "gt", "5") + "}"), nil, ""},
		{"when: {filter: " + cold + ", pattern: {kind: absence, within: 1h}}", nil, ""},
	} {
		rule := newAlertRule(t, test.members)
		run.Active = test.active
		run.ScopeKey = map[bool]string{true: `["auth"]`, false: "[]"}[rule.Scope.Fields != nil]
		got := p.alertText(rule, run)
		if _, hasText := rule.Then.Params["text"]; hasText != (test.want != "") || hasText && got != test.want+when {
			t.Errorf("%s: got %q, want %q", test.members, got, test.want)
		}
	}

	run.Active = new(true)
	if got := p.alertText(newAlertRule(t, pattern(both+code+", until: "+cold)), run); !strings.HasPrefix(got, "Started") {
		t.Errorf("a start without a limit says %q", got)
	}
}

// The alert for a listed type names that type, although the type has no event.
func TestAlertOfTypeWithoutEvent(t *testing.T) {
	p := newFixture(t, Settings{})
	rule := newAlertRule(t, "when: {filter: {kind: on, types: [attic, cellar]}, pattern: {kind: absence, within: 1h}}, scope: {fields: [type]}")
	run := store.RuleRun{Ref: home, ID: "fir_1", Rule: "r", ScopeKey: `["cellar"]`, Scope: []byte(`{"type":"cellar"}`)}

	if got := p.alertText(rule, run); !strings.HasPrefix(got, "No cellar event since") {
		t.Errorf("the default text is %q", got)
	}
	rule.Then.Params["text"] = "{{ type }} is silent"
	if got := p.alertText(rule, run); got != "cellar is silent" {
		t.Errorf("the text is %q", got)
	}
}
