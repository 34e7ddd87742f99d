package ruleeditor

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/relay/admin"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

var house = admin.StreamRef{Space: "default", Name: "house"}

// fixture operates an editor on a real relay.
type fixture[D definition] struct {
	*screentest.Harness
	*editor[D]
	saved  admin.RuleRef
	closed bool
}

func (s *fixture[D]) callbacks() Callbacks {
	return Callbacks{
		Exists:  func(ref admin.RuleRef) bool { return ref == s.saved },
		OnSaved: func(ref admin.RuleRef) { s.saved = ref },
		OnClose: func() { s.closed = true },
	}
}

func newRuleFixture(t *testing.T) (*fixture[*simpleRule], *Rule) {
	return openRuleEditor(screentest.New(t))
}

func openRuleEditor(h *screentest.Harness) (*fixture[*simpleRule], *Rule) {
	s := &fixture[*simpleRule]{Harness: h}
	v := NewRule(s.Env, s.callbacks())
	s.editor = v.editor
	s.Show(v.Content, v.Reload)
	return s, v
}

// row returns the shown row with a label.
func (s *fixture[D]) row(label string) *fyne.Container {
	s.T.Helper()
	i := slices.IndexFunc(s.form.rows, func(r *row) bool { return r.label.Text == label && r.applies() })
	if i < 0 || s.asText.Checked {
		s.T.Fatalf("no row %q in:\n%s", label, uitest.VisibleText(s.Content))
	}
	return s.form.rows[i].content
}

// set types or selects a value.
func (s *fixture[D]) set(label, value string) {
	s.T.Helper()
	if lists := uitest.FindAll[*widgets.DropDown](s.row(label)); len(lists) > 0 {
		lists[0].SetSelected(value)
	} else {
		uitest.FindAll[interface{ SetText(string) }](s.row(label))[0].SetText(value)
	}
	s.Drain()
}

// choose picks one of a field's suggestions, or several in a tick list.
func (s *fixture[D]) choose(e *widgets.SuggestEntry, suggestions ...string) {
	s.T.Helper()
	s.Drain()
	test.Tap(e.ActionItem.(*widgets.Button))
	menu := s.Canvas.Focused()
	for _, suggestion := range suggestions {
		s.TapMenu(suggestion)
	}
	if e.Split != nil {
		menu.TypedKey(&fyne.KeyEvent{Name: fyne.KeyEscape})
	}
	if s.Canvas.Focused() != e {
		s.T.Errorf("after the menu, the keyboard is at %T", s.Canvas.Focused())
	}
	s.Drain()
}

func (s *fixture[D]) tap(label string) {
	s.T.Helper()
	uitest.TapText(s.T, s.Content, label)
	s.Drain()
}

func (s *fixture[D]) mustSave() {
	s.T.Helper()
	s.closed = false
	s.tap("Save")
	if !s.closed {
		s.T.Fatalf("the editor is still open:\n%s", uitest.VisibleText(s.Content))
	}
}

func TestErrorsAppearAtTheirFields(t *testing.T) {
	s, v := newRuleFixture(t)
	v.Create(nil)
	s.set("Name", "alarm")
	uitest.WantNoText(t, v.Content, "Choose an event type")
	s.tap("Save")
	uitest.WantText(t, s.row("Event type"), "Choose an event type.")
	if s.Canvas.Focused() != v.ruleForm.streams {
		t.Error("the first invalid field does not have the focus")
	}
	s.set("Stream", "not-written-yet")
	s.set("Event type", "a")
	s.set("When", "Several events")
	for _, test := range []struct{ label, invalid, want, valid string }{
		{"Name", " ", "Enter a name", "alarm"},
		{"Stream", "a b?", "name", "not-written-yet"},
		{"How many", "many", "Must be", "2"},
		{"Within", "5", "Enter a duration", "5 min"},
		{"Text", "{{event.", "}}", ""},
	} {
		s.set(test.label, test.invalid)
		s.tap("Save")
		uitest.WantText(t, s.row(test.label), test.want)
		s.set(test.label, test.valid)
	}
	uitest.WantNoText(t, v.Content, "Correct the marked fields")
	s.mustSave()
}

func TestTextErrorsLinkToTheirLines(t *testing.T) {
	s, v := newRuleFixture(t)
	v.CreateFor(house, "a")
	s.SetSource(strings.Replace(v.text, `"notify"`, `7`, 1))
	s.tap("Edit as text")
	uitest.WantText(t, v.footer.content, "The form cannot show", "1 problem", "then.action")
	test.Tap(v.footer.errors.Objects[0].(*widgets.Clickable))
	if got := v.source.SelectedText(); !strings.Contains(got, `"action": 7`) {
		t.Errorf("selected %q, want the action line", got)
	}
	s.tap("Rules")
	s.TapDialog("Discard")
	if !s.closed {
		t.Error("the editor is still open")
	}
}

// Switching keeps the text byte for byte, whether or not the form can show it.
func TestSwitchingKeepsTheText(t *testing.T) {
	s, v := newRuleFixture(t)
	v.Create(nil)
	rng := rand.New(rand.NewPCG(1, 2))
	seen := make(map[bool]bool)
	for range 12 {
		text := randomRule(rng)
		s.SetSource(text)
		s.tap("Edit as text")
		seen[v.asText.Checked] = true
		v.asText.SetChecked(true)
		if v.source.Text != text || v.text != text {
			t.Fatalf("switching changed\n%s\nto\n%s", text, v.source.Text)
		}
	}
	if len(seen) != 2 {
		t.Error("want some rules that fit the form and some that do not")
	}
}

func TestSwitchingKeepsIncompleteInput(t *testing.T) {
	s, v := newRuleFixture(t)
	v.Create(nil)
	s.set("Title", "Hidden title")
	s.set("Then", "Call a webhook")
	s.set("When", "At a set time")
	s.set("Time", "seven")
	s.tap("Edit as text")
	s.tap("Edit as text")
	s.set("Then", "Notify me")
	uitest.WantText(t, v.Content, "Hidden title", "seven", "Enter a time such as 07:30")
}

func TestEditsDuringSaveAreKept(t *testing.T) {
	s, v := newRuleFixture(t)
	v.CreateFor(house, "a")
	test.Tap(v.save)
	s.set("Title", "Late")
	if s.closed {
		t.Fatal("the editor closed with an unsaved change")
	}
	s.mustSave()
}

func TestConditionsFromRecentEvents(t *testing.T) {
	s, v := newRuleFixture(t)
	s.Publish(
		`{"type":"reading","data":{"sensor":{"room":"attic"},"c":"9"}}`,
		`{"type":"reading","data":{"sensor":{"room":"attic"},"c":"31.5"}}`,
		`{"type":"reading","data":{"sensor":{"room":"sauna"},"c":"100"}}`,
	)
	v.Create(nil)
	f := v.ruleForm
	s.set("Name", "hot")
	s.choose(f.streams, "house")
	s.choose(f.types, "reading")
	uitest.WantText(t, v.Content, "Would have fired 3 times")

	s.tap("Add condition")
	room := f.conditions[0]
	s.choose(room.field, "data.sensor.room")
	s.choose(room.value, "attic")
	uitest.WantText(t, v.Content, "Would have fired 2 times")

	s.tap("Add condition")
	heat := f.conditions[1]
	s.choose(heat.field, "data.c")
	s.set("and", "is above")
	heat.value.SetText("30,5")
	uitest.WantText(t, heat.content, "without a comma")
	heat.value.SetText("30")
	s.Drain()
	uitest.WantText(t, v.Content, "Would have fired once")

	buttons := uitest.FindAll[*widgets.Button](room.content)
	test.Tap(buttons[len(buttons)-1])
	s.Drain()
	uitest.WantText(t, v.Content, "Would have fired 2 times")
	heat.field.SetText("data c")
	s.Drain()
	if heat.errorText.Hidden {
		t.Error("the remaining condition does not show its error")
	}
}

// A condition that is written before the first event matches both JSON and query values, and
// fits the form when it is reopened.
func TestConditionsBeforeTheFirstEvent(t *testing.T) {
	s, v := newRuleFixture(t)
	for i, c := range []struct{ op, value, match, other string }{
		{"gt", "30", "100", "9"},
		{"lt", `"30"`, "9", "100"},
		{opEqual, "true", "true", "false"},
		{opEqual, "21", "21.0", "2"},
		{opNotEqual, "0", "1", "0"},
		{opIn, "1, 2", "2", "3"},
	} {
		kind := fmt.Sprint("reading", i)
		v.CreateFor(house, kind)
		s.tap("Add condition")
		added := v.ruleForm.conditions[0]
		added.condition.op = c.op
		added.field.SetText("data.c")
		added.value.SetText(c.value)
		s.mustSave()
		for _, value := range []string{c.match, `"` + c.match + `"`, c.other, c.other, `"` + c.other + `"`, `"` + c.other + `"`} {
			s.Publish(fmt.Sprintf(`{"type":%q,"data":{"c":%s}}`, kind, value))
		}
		rule, err := Load(t.Context(), s.Env.Owner, s.saved)
		if err != nil {
			t.Fatal(err)
		}
		v.Edit(rule)
		s.Drain()
		uitest.WantText(t, v.Content, "Would have fired 2 times", "Add condition")
		uitest.WantNoText(t, v.Content, "Warning")
	}
}

func TestScheduleEditor(t *testing.T) {
	s := &fixture[*simpleSchedule]{Harness: screentest.New(t)}
	v := NewSchedule(s.Env, s.callbacks())
	s.editor = v.editor
	s.Show(v.Content, nil)
	v.Create()
	s.set("Time", "7:05")
	s.tap("Sat")
	s.tap("Sun")
	s.tap("Edit as text")
	uitest.WantText(t, v.Content, `"cron": "5 7 * * 1-5"`, "Next ticks")
	s.SetSource(strings.Replace(v.text, "1-5", "9", 1))
	s.tap("Edit as text")
	uitest.WantText(t, s.row("Expression"), "5 7 * * 9", "weekday")
	s.set("Repeat", "At an interval")
	s.set("Every", "1.5h")
	s.set("Name", "pulse")
	s.mustSave()
	list, err := s.Relay.Owner().Schedules(t.Context())
	if err != nil || len(list) != 1 {
		t.Fatalf("schedules = %+v, %v; want one", list, err)
	}
	v.Edit(list[0])
	s.set("Name", "beat")
	uitest.WantText(t, v.Content, "90 minutes", "“pulse” is kept")
}
