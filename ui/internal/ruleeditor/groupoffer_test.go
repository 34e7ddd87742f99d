package ruleeditor

import (
	"encoding/json/jsontext"
	"fmt"
	"slices"
	"strings"
	"testing"

	"fyne.io/fyne/v2"

	"hearth/ui/internal/uitest"
)

// rowAbove returns the label of the shown row above the row with a label.
func (s *fixture[D]) rowAbove(label string) string {
	shown := s.form.column.Objects
	above := shown[slices.Index(shown, fyne.CanvasObject(s.row(label)))-1]
	i := slices.IndexFunc(s.form.rows, func(r *row) bool { return r.content == above })
	return s.form.rows[i].label.Text
}

func TestAlertNamesTheOpenDoor(t *testing.T) {
	for prefix, event := range map[string]string{
		"":      `{"type":"door","door":%q,"contact":%t}`,
		"data.": `{"type":"door","data":{"door":%q,"contact":%t}}`,
	} {
		t.Run(prefix+"door", func(t *testing.T) {
			s, v := newRuleFixture(t)
			report := func(door string, closed bool) string { return fmt.Sprintf(event, door, closed) }
			s.Publish(report("front", true), report("back", true), report("garage", true))

			v.Create(nil)
			s.set("Name", "open door")
			if got := s.rowAbove("Group by"); got != "Cooldown" {
				t.Errorf("Group by follows %q, want Cooldown", got)
			}

			s.set("When", "A condition holds")
			s.choose(v.ruleForm.streams, "house")
			s.choose(v.ruleForm.types, "door")
			uitest.WantText(t, v.Content, "These events come from 3 values of "+prefix+"door.")
			if got := s.rowAbove("Group by"); got != "End after" {
				t.Errorf("Group by follows %q, want End after", got)
			}

			s.choose(v.ruleForm.state.is.field, prefix+"contact")
			v.ruleForm.state.is.value.SetText("false")
			s.set("Start after", "100 ms")
			s.tap("Track each separately")
			uitest.WantNoText(t, v.Content, "These events come from")
			s.mustSave()

			s.Publish(report("garage", false), report("front", false), report("front", true))
			var text string
			s.WaitFor("the alert", func() bool {
				notices, _ := s.Env.Owner.Notifications(t.Context(), 0)
				for _, n := range notices {
					text += n.Text
				}
				return text != ""
			})
			if !strings.HasPrefix(text, "Started (garage) on ") || strings.Contains(text, "front") {
				t.Errorf("the alert is %q, want only the garage", text)
			}
		})
	}
}

func TestOfferToGroupByType(t *testing.T) {
	s, v := newRuleFixture(t)
	s.Publish(`{"type":"pir_a","motion":true}`, `{"type":"pir_b","motion":true}`)
	v.CreateFor(house, "pir_a")
	s.set("When", "A condition holds")
	v.ruleForm.state.is.field.SetText("motion")
	v.ruleForm.state.is.value.SetText("true")
	uitest.WantNoText(t, v.Content, "These events come from")

	s.set("Event type", "pir_a, pir_b")
	uitest.WantText(t, v.Content, "These events come from 2 values of type.", "Would have fired once")

	s.tap("Track each separately")
	uitest.WantText(t, v.Content, "Would have fired 2 times")
	uitest.WantNoText(t, v.Content, "These events come from")
}

func TestMissingGroup(t *testing.T) {
	doors := []string{`{"door":"front"}`, `{"door":"back"}`}
	var ids []string
	for i := range 10 {
		ids = append(ids, fmt.Sprintf(`{"name":"message %d"}`, i))
	}

	keep := func(*simpleRule) {}
	for _, test := range []struct {
		name   string
		events []string
		edit   func(*simpleRule)
		want   string
	}{
		{"doors", doors, keep, "door"},
		{"unlisted name", []string{`{"fenster":"bad","mode":"a"}`, `{"fenster":"küche","mode":"b"}`, `{"fenster":"bad","mode":"c"}`}, keep, ""},
		{"one named device", []string{`{"device":"a","wind":"north"}`, `{"device":"a","wind":"west"}`}, keep, ""},
		{"one door", doors[:1], keep, ""},
		{"most values", []string{`{"host":"a","room":"x"}`, `{"host":"a","room":"y"}`, `{"host":"b","room":"z"}`}, keep, "room"},
		{"states", []string{`{"door":"OPEN"}`, `{"door":"CLOSED"}`}, keep, ""},
		{"numeric IDs", []string{`{"id":181}`, `{"id":42}`, `{"id":181}`}, keep, "id"},
		{"readings", []string{`{"sensor":20.5}`, `{"sensor":21}`}, keep, ""},
		{"timestamps", []string{`{"at":"2026-03-05T12:00:00Z"}`, `{"at":"2026-03-05T12:01:00Z"}`}, keep, ""},
		{"IDs", ids, keep, ""},
		{"tested field", doors, func(r *simpleRule) { r.state.is.field = "door" }, ""},
		{"grouped", doors, func(r *simpleRule) { r.groupBy = "door" }, ""},
		{"grouped by a missing field", doors, func(r *simpleRule) { r.groupBy = "room" }, "door"},
		{"other trigger", doors, func(r *simpleRule) { r.trigger = triggerEach }, ""},
		{"filtered", doors, func(r *simpleRule) { r.conditions = []*condition{{field: "door", op: opEqual, value: "back"}} }, ""},
		{"two types", nil, func(r *simpleRule) { r.state = simpleState{byType: true, startTypes: "a", endTypes: "b"} }, ""},
	} {
		recent := summarize(test.events...)
		r := newRule(house.Space)
		r.trigger = triggerState
		r.state.is.field = "contact"
		test.edit(r)

		if got := r.regrouping(recent).add; got != test.want {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}

// summarize returns the samples for events, newest first.
func summarize(events ...string) *samples {
	s := &samples{fields: make(map[string][]jsontext.Value)}
	for _, event := range events {
		s.add(jsontext.Value(event))
	}
	return s
}
