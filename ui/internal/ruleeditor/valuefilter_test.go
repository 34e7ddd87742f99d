package ruleeditor

import (
	"fmt"
	"strings"
	"testing"

	"hearth/relay/admin"
	"hearth/ui/internal/uitest"
)

// reopen opens the saved rule as the relay has stored it.
func (s *fixture[D]) reopen(v *Rule) admin.Rule {
	s.T.Helper()
	rule, err := Load(s.T.Context(), s.Env.Owner, s.saved)
	if err != nil {
		s.T.Fatal(err)
	}

	v.Edit(rule)
	s.Drain()
	return rule
}

func TestUnavailableCancelsNoWait(t *testing.T) {
	for _, test := range []struct{ op, end, hint string }{
		{"is", "closed", filteredEndHint},
		{"is one of", "closed", filteredEndHint},
		{"contains", "closed", filteredEndHint},
		{"is", "", offlineEndHint},
	} {
		t.Run(test.op+" open until "+test.end, func(t *testing.T) {
			s, v := newRuleFixture(t)
			v.CreateFor(house, "door")
			s.set("When", "A condition holds")
			v.ruleForm.state.is.field.SetText("state")
			s.set("Starts if", test.op)
			v.ruleForm.state.is.value.SetText("open")
			v.ruleForm.state.until.value.SetText(test.end)
			s.set("Start after", "100 ms")
			s.set("End after", "100 ms")
			s.set("Fire", "At the start and at the end")
			s.set("Text", "Open")
			s.set("End text", "Closed")
			s.mustSave()

			s.Publish(`{"type":"door","state":"open"}`, `{"type":"door","state":"unavailable"}`)
			s.wantAlerts("door: Open")
			s.Publish(`{"type":"door","state":"unavailable"}`)
			s.Publish(`{"type":"door","state":"closed"}`, `{"type":"door","state":"unknown"}`)
			s.wantAlerts("door: Open", "door: Closed")

			rule := s.reopen(v)
			uitest.WantText(t, s.row("Ends if"), test.hint)
			uitest.WantNoText(t, v.Content, "Warning")
			if len(v.def.conditions) > 0 || stored(t, v.def.marshal()) != stored(t, rule.Text) {
				t.Errorf("the form shows the value filter, or changes the rule:\n%s", v.def.marshal())
			}
		})
	}
}

func TestValueFilter(t *testing.T) {
	const drops = `{"kind":"not","filter":{"kind":"where","field":"state","op":"in","value":[%s]}}`
	noEnd := condition{op: opEqual}
	open := condition{field: "state", op: opEqual, value: "open"}
	for _, test := range []struct {
		is, until condition
		want      string
	}{
		{open, condition{op: opEqual, value: "closed"}, `{"kind":"where","field":"state","op":"in","value":["open","closed"]}`},
		{open, condition{op: opIn, value: "closed, locked"}, `{"kind":"where","field":"state","op":"in","value":["open","closed","locked"]}`},
		{open, noEnd, fmt.Sprintf(drops, `"unavailable","unknown"`)},
		{open, condition{op: opNotEqual, value: "open"}, fmt.Sprintf(drops, `"unavailable","unknown"`)},
		{condition{field: "state", op: opEqual, value: "unavailable"}, noEnd, fmt.Sprintf(drops, `"unknown"`)},
		{condition{field: "state", op: opContains, value: "known"}, noEnd, fmt.Sprintf(drops, `"unavailable"`)},
		{condition{field: "state", op: opMatches, value: "^un"}, noEnd, ""},
		{condition{field: "state", op: opIn, value: "1", encoding: encodedEither}, noEnd, ""},
		{open, condition{op: opMissing}, ""},
		{open, condition{field: "lock", op: opEqual, value: "locked"}, ""},
		{condition{field: "state", op: opNotEqual, value: "ok"}, condition{op: opEqual, value: "ok"}, ""},
		{condition{field: "t", op: "gt", value: "5"}, condition{op: "lt", value: "2"}, ""},
	} {
		s := simpleState{is: test.is, until: test.until}
		if got := string(s.valueFilter()); got != test.want {
			t.Errorf("%+v until %+v: got %s, want %s", test.is, test.until, got, test.want)
		}
	}
}

// A rule of an earlier version gains the value filter only when its condition is edited.
func TestStoredStateKeepsItsFilter(t *testing.T) {
	const (
		on     = `{"kind": "on", "types": ["door"]}`
		until  = `, "until": {"kind": "where", "field": "state", "op": "eq", "value": "closed"}`
		onlyIf = `{"kind": "all", "of": [` + on + `, {"kind": "where", "field": "state", "op": "in", "value": [%s]}]}`
		source = `{"name": "r", "streams": ["house"], "then": {"action": "notify", "params": {"title": "a"}}, "when": {"filter": %s,
			"pattern": {"kind": "state", "for": "1h", "ignore_offline": false, "is": {"kind": "where", "field": "state", "op": "eq", "value": "open"}%s}}}`
	)
	s, v := newRuleFixture(t)
	for _, text := range []string{
		fmt.Sprintf(source, on, ""),
		fmt.Sprintf(source, fmt.Sprintf(onlyIf, `"open", "closed"`), until),
		fmt.Sprintf(source, fmt.Sprintf(onlyIf, `"open", "closed", "tilted"`), until),
		fmt.Sprintf(source, on, until),
	} {
		v.Edit(admin.Rule{Space: house.Space, Name: "r", Text: text})
		s.mustSave()
		if rule := s.reopen(v); stored(t, rule.Text) != stored(t, text) {
			t.Errorf("saving changed\n%s\nto\n%s", text, rule.Text)
		}

		s.set("Title", "b")
		s.set("Title", "a")
		if stored(t, v.text) != stored(t, text) {
			t.Errorf("editing the title changed\n%s\nto\n%s", text, v.text)
		}
	}

	s.set("Start after", "2 hours")
	if !strings.Contains(v.text, `"op": "in"`) {
		t.Errorf("the edited rule has no value filter:\n%s", v.text)
	}
}
