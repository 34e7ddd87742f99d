package ruleeditor

import (
	"strings"
	"testing"
	"time"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/uitest"
)

func TestDryRunSummary(t *testing.T) {
	now := time.Date(2026, 3, 5, 12, 0, 0, 0, time.Local) // a Thursday
	since := now.Add(-14 * format.Day)
	for want, trial := range map[string]admin.Trial{
		"The stream has no events to test this rule on.": {},
		"Would not have fired in the last 14 days.":      {Events: 9, Since: since},
		"Would have fired 3 times in the last 14 days, last on Tuesday 18:02.": {
			Events: 9, Since: since, Fired: 3, Latest: time.Date(2026, 3, 3, 18, 2, 0, 0, time.Local),
		},
		"Would have fired once in the last 20 minutes, today at 11:50. Evaluation failed for 2 events: There is no service.": {
			Events: 9, Since: now.Add(-20 * time.Minute), Fired: 1, Latest: now.Add(-10 * time.Minute), Errors: 2, Error: "there is no service",
		},
		"Would not have fired in the last 14 days.\nAlert, filled in from the newest event: “r: open”\nWarning: a\nWarning: b": {
			Events: 9, Since: since, Alert: "r: open", Warning: "a\nb",
		},
		"Would not have fired in the last 14 days.\nWarning: a\nWarning: b\nWarning: c\nWarning: d": {
			Events: 9, Since: since, Warning: "a\nb\nc\nd",
		},
	} {
		p := dryRunSummary(trial, now)
		if got := strings.Join(append([]string{p.facts}, new(editor[*simpleRule]).warningLines(p)...), "\n"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestPreviewShowsTheAlert(t *testing.T) {
	s, v := newRuleFixture(t)
	s.Publish(`{"type":"door","door":"front"}`, `{"type":"door","door":"garage"}`, `{"type":"bell"}`)
	v.CreateFor(house, "door")
	s.set("Text", "{{event.data.door}} moved")
	uitest.WantText(t, v.footer.content, "Alert: “door: [unknown] moved”", `Warning: the action's text uses the field "data"`)

	s.set("Text", "{{event.door}} moved")
	uitest.WantText(t, v.footer.content, "Alert: “door: garage moved”")
	uitest.WantNoText(t, v.footer.content, "Warning")

	s.set("When", "Several events")
	uitest.WantText(t, v.footer.content, "Would not have fired", "from the newest event: “door: garage moved”")

	s.set("When", "A condition holds")
	s.set("Text", "")
	s.tap("Track each separately")
	v.ruleForm.state.is.field.SetText("door")
	s.set("Starts if", "is missing")
	uitest.WantText(t, v.footer.content, "Would not have fired", "from the newest event: “door: Started (garage) on")

	s.set("Text", "{{event.")
	uitest.WantText(t, v.footer.content, "Would not have fired")
	uitest.WantNoText(t, v.footer.content, "Alert")

	if notices, err := s.Env.Owner.Notifications(t.Context(), 0); err != nil || len(notices) > 0 {
		t.Errorf("alerts = %v, %v; want none", notices, err)
	}
}

func TestHintsUseAFieldOfTheNewestEvent(t *testing.T) {
	s, v := newRuleFixture(t)
	s.Publish(
		`{"type":"published","device":"old"}`,
		`{"type":"published","contact":true,"door":"front"}`,
		`{"type":"hook","content_type":"a","data":{"celsius":3}}`,
	)
	v.CreateFor(house, "other")

	f := v.ruleForm.action
	for eventType, want := range map[string]string{"published": "{{event.door}}", "hook": "{{event.data.celsius}}", "new": "{{event.type}}"} {
		s.set("Event type", eventType)
		for _, e := range []*textArea{f.text, f.body, f.message} {
			if !strings.Contains(e.PlaceHolder, want) {
				t.Errorf("%s: the hint %q lacks %s", eventType, e.PlaceHolder, want)
			}
		}
	}
}

func TestTemplatesCauseNoWarning(t *testing.T) {
	s, v := newRuleFixture(t)
	s.Publish(
		`{"type":"service.error"}`,
		`{"type":"door.opened","data":{"door":"front"}}`,
		`{"type":"door.closed","data":{"door":"front"}}`,
		`{"type":"freezer.reading","data":{"tC":-4}}`,
		`{"type":"freezer.reading","data":{"tC":-18}}`,
	)
	for _, template := range Templates {
		v.Create(&template)
		s.Drain()
		uitest.WantNoText(t, v.Content, "A preview appears")
		uitest.WantNoText(t, v.Content, "Warning")
		uitest.WantNoText(t, v.Content, "These events come from")
	}

	v.CreateFor(house, "a")
	s.set("When", "At a set time")
	uitest.WantText(t, v.Content, "Next runs")
	uitest.WantNoText(t, v.Content, "Warning")
}
