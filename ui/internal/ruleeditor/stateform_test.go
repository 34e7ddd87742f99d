package ruleeditor

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"hearth/relay/automation/rules"
	"hearth/ui/internal/uitest"
)

// wantAlerts waits for alerts, each written as "title: text".
func (s *fixture[D]) wantAlerts(want ...string) {
	s.T.Helper()
	var got []string
	s.WaitFor("the alerts", func() bool {
		notices, err := s.Env.Owner.Notifications(s.T.Context(), 0)
		got = nil
		for _, n := range notices {
			got = append(got, n.Title+": "+n.Text)
		}
		return err == nil && len(got) >= len(want)
	})
	if !slices.Equal(got, want) {
		s.T.Errorf("alerts = %q, want %q", got, want)
	}
}

func TestThresholdWithAllClear(t *testing.T) {
	const endText = "It's {{event.room}} at {{event.data['t:0']}} \\ °C."
	s, v := newRuleFixture(t)
	v.CreateFor(house, "freezer")
	s.set("Cooldown", "1 hour")
	s.set("Expires after", "1 hour")
	s.set("When", "A condition holds")
	for _, label := range []string{"Cooldown", "Expires after", "End text"} {
		uitest.WantNoText(t, v.Content, label)
	}

	f := v.ruleForm.state
	f.is.field.SetText("data.t:0")
	s.set("Starts if", "is above")
	f.is.value.SetText("-12")
	f.until.value.SetText("-10")
	uitest.WantText(t, s.row("Ends if"), "overlap")
	f.until.value.SetText("-15")
	s.set("Fire", "At the start and at the end")
	s.set("Text", "Warm: {{event.data['t:0']}}")
	s.tap("Save")
	uitest.WantText(t, s.row("End text"), "both the start and the end")
	s.set("End text", "{{event.")
	uitest.WantText(t, s.row("End text"), "Close each")
	s.set("End text", endText)
	s.set("End title", "All clear")
	s.mustSave()

	for _, value := range []string{`-18`, `"-4.5"`, `-3`, `"unavailable"`, `-14`, `-2`, `-16`} {
		s.Publish(fmt.Sprintf(`{"type":"freezer","data":{"t:0":%s}}`, value))
	}
	s.wantAlerts("freezer: Warm: -4.5", `All clear: It's [unknown] at -16 \ °C.`)

	rule, err := Load(t.Context(), s.Env.Owner, s.saved)
	if err != nil {
		t.Fatal(err)
	}
	v.Edit(rule)
	s.Drain()
	uitest.WantText(t, s.row("End text"), endText)
	uitest.WantText(t, v.Content, "Would have fired 2 times", "That was the end")

	for _, edit := range []struct {
		label, value string
		warns        bool
	}{
		{"End title", "Cold again", false},
		{"Fire", "At the end", false},
		{"Fire", "At the start", true},
		{"Group by", "room", true},
		{"Stream", "cellar", true},
		{"When", "An event", true},
	} {
		v.Edit(rule)
		s.Drain()
		s.set(edit.label, edit.value)
		if warns := strings.Contains(uitest.VisibleText(v.Content), "fires no end"); warns != edit.warns {
			t.Errorf("%s = %q: warns = %t, want %t", edit.label, edit.value, warns, edit.warns)
		}
	}
}

func TestTextStateNeedsItsEnd(t *testing.T) {
	s, v := newRuleFixture(t)
	s.Publish(`{"type":"door","contact:0":"closed"}`)
	v.CreateFor(house, "door")
	s.set("When", "A condition holds")
	f := v.ruleForm.state
	s.choose(f.is.field, "contact:0")
	f.is.value.SetText("open")
	s.set("Starts if", "is not")
	s.tap("Save")
	uitest.WantText(t, s.row("Ends if"), "Enter the value that ends")
	withoutEnd := v.text
	s.set("Starts if", "is")
	f.until.value.SetText("open")
	uitest.WantText(t, s.row("Ends if"), "cannot both")

	for _, value := range []string{"open", "unavailable", "open"} {
		s.Publish(fmt.Sprintf(`{"type":"door","contact:0":%q}`, value))
	}
	s.choose(f.until.value, "closed")
	uitest.WantText(t, v.Content, "Would have fired once", "That was the start")

	s.tap("Add condition")
	repeated := v.ruleForm.conditions[0]
	repeated.field.SetText("contact:0")
	repeated.value.SetText("open")
	uitest.WantText(t, repeated.content, "Remove this condition")

	if r, ok := parseRule(house.Space, withoutEnd); !ok || len(r.validate()) > 0 {
		t.Error("the form refuses a stored rule without until")
	}
}

func TestStateOfTwoEventTypes(t *testing.T) {
	s, v := newRuleFixture(t)
	s.Publish(`{"type":"door.closed","data":{"door":"front"}}`)
	v.CreateFor(house, "door")
	s.set("When", "A condition holds")
	s.set("Based on", "Two event types")
	s.set("Starts with", "door.opened")
	s.tap("Save")
	uitest.WantText(t, s.row("Ends with"), "Choose the event type")
	s.choose(v.ruleForm.state.endTypes, "door.closed")
	s.choose(v.ruleForm.groupBy, "data.door")
	s.set("Start after", "10")
	uitest.WantText(t, s.row("Start after"), "Enter a duration")
	s.set("Start after", "10 ms")
	s.set("Text", "{{event.data.door}} is open")
	s.mustSave()

	s.Publish(`{"type":"door.opened","data":{"door":"front"}}`)
	s.wantAlerts("door: front is open")
}

func TestGraceAndExpiry(t *testing.T) {
	s, v := newRuleFixture(t)
	v.CreateFor(house, "reading")
	s.set("When", "No event for a time")
	s.set("Group by", "sensor")
	if rule := completed(t, v.text); !strings.Contains(rule, `"grace": true`) {
		t.Errorf("the rule lacks grace:\n%s", rule)
	}

	s.set("Expires after", "soon")
	uitest.WantText(t, s.row("Expires after"), "Enter a duration")
	s.set("Expires after", "5 minutes")
	if rule := completed(t, v.text); strings.Contains(rule, "grace") || !strings.Contains(rule, `"expires": "PT5M"`) {
		t.Errorf("the rule has grace, or lacks expires:\n%s", rule)
	}
}

// The box follows the default until the user changes it.
func TestFromSaveIsSuggested(t *testing.T) {
	s, v := newRuleFixture(t)
	v.CreateFor(house, "reading")
	want := func(on bool) {
		t.Helper()
		rule := completed(t, v.text)
		if v.ruleForm.fromSave.Checked != on || strings.Contains(rule, "from_save") != on {
			t.Errorf("the box is %t, want %t for:\n%s", v.ruleForm.fromSave.Checked, on, rule)
		}
	}

	s.set("When", "No event for a time")
	want(true)
	s.set("Expires after", "5 minutes")
	want(false)
	v.ruleForm.fromSave.SetChecked(true)
	want(true)
	v.ruleForm.fromSave.SetChecked(false)
	s.set("Expires after", "")
	want(false)
}

// completed returns a new rule as the relay stores it.
func completed(t *testing.T, text string) string {
	t.Helper()
	r, err := rules.Parse([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	r.Complete([]byte(text), nil)
	return indent(r)
}

func TestTextPairsRoundTrip(t *testing.T) {
	texts := []string{"", "open", "it's \"a\" \\n\n}} ' : '", "{{a}}", "The {{ a }} is {{b ? '}}' : f(c)}}.", "The {{ a }}{{c}}"}
	for _, start := range texts {
		for _, end := range texts {
			joined := joinPair(start, end, "")
			if gotStart, gotEnd := splitPair(joined); gotStart != start || gotEnd != end {
				t.Errorf("%s splits into %q and %q, want %q and %q", joined, gotStart, gotEnd, start, end)
			}
		}
	}
}

func TestTypographicMinus(t *testing.T) {
	s, v := newRuleFixture(t)
	s.Publish(`{"type":"freezer","t":-4.5}`)
	v.CreateFor(house, "freezer")
	s.set("When", "A condition holds")

	f := v.ruleForm.state
	f.is.field.SetText("t")
	s.set("Starts if", "is above")
	f.is.value.SetText("−12,5")
	uitest.WantText(t, s.row("Starts if"), "without a comma")

	f.is.value.SetText("−12")
	f.until.value.SetText("–10")
	uitest.WantText(t, s.row("Ends if"), "overlap")

	f.until.value.SetText("–15")
	s.Drain()
	uitest.WantText(t, v.Content, "Would have fired once")
	if !strings.Contains(v.text, `"value": -12`) || !strings.Contains(v.text, `"value": -15`) {
		t.Errorf("the limits are not numbers:\n%s", v.text)
	}
}
