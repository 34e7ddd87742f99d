package automations

import (
	"strings"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/ui/internal/format"
	"hearth/ui/internal/ruleeditor"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func newFixture(t testing.TB) *screentest.Fixture[*Screen] {
	t.Helper()
	h := screentest.New(t)
	return screentest.Open(h, New(h.Env))
}

// openAutomations opens the screen with three error events in the stream "house".
func openAutomations(t *testing.T) (*screentest.Fixture[*Screen], *Screen) {
	t.Helper()
	s := newFixture(t)
	s.Publish(`{"type":"service.error","service":"auth"}`, `{"type":"service.error","service":"auth"}`, `{"type":"service.error","service":"billing"}`)
	s.Reload()
	return s, s.View
}

// Every template can be saved unchanged.
func TestRuleTemplates(t *testing.T) {
	s, v := openAutomations(t)
	uitest.WantText(t, v.body, "No rules yet", ruleeditor.Templates[0].Title, ruleeditor.Templates[3].Description)
	for i, name := range []string{"no-backup-for-a-day", "disk-nearly-full", "three-errors-in-5-min", "device-refused", "door-stays-open", "freezer-is-warm"} {
		templates := v.Content()
		if i > 0 {
			test.Tap(v.newRule)
			uitest.TapText(t, v.body, "Templates")
			templates = s.Canvas.Focused().(fyne.CanvasObject) // the menu
		}
		uitest.TapText(t, templates, ruleeditor.Templates[i].Title)
		s.Drain()
		if i == 2 {
			uitest.WantText(t, v.body, "Would have fired once in the last minute")
		}
		uitest.TapText(t, v.body, "Save")
		s.Drain()
		s.Reload()
		uitest.WantText(t, v.rules.detail.content, name, "version 1", "This rule has no recent runs.")
	}
	uitest.WantText(t, v.rules.list, "no-backup-for-a-day", "this relay – on")
	if got := len(v.rules.all); got != len(ruleeditor.Templates) {
		t.Errorf("got %d rules, want one per template", got)
	}
	v.rule.Create(&ruleeditor.Templates[0]) // must not replace the first copy
	s.Drain()
	uitest.TapText(t, v.rule.Content, "Save")
	s.Drain()
	s.Reload()
	uitest.WantText(t, v.rules.detail.content, "no-backup-for-a-day-2")
	r, err := s.Env.Owner.Rule(t.Context(), v.rules.detail.rule.RuleRef)
	if err != nil || !strings.Contains(r.Text, `"from_save": true`) {
		t.Errorf("the backup template does not count from saving: %s, %v", r.Text, err)
	}
}

func TestRuleThatCannotFire(t *testing.T) {
	s, v := openAutomations(t)
	s.SaveRule(`{"name": "cold", "streams": ["house"], "then": {"action": "worker"}, "when": {
		"filter": {"kind": "where", "field": "c", "op": "gt", "value": "30"}, "pattern": {"kind": "absence", "within": "1d"}}}`)
	uitest.WantText(t, v.rules.list, "warning")
	uitest.WantText(t, v.rules.detail.content, "Warning: when.filter.value", "waiting for the first event")
}

func TestDisableAndArchiveRule(t *testing.T) {
	s, v := openAutomations(t)
	s.SaveRule(failingRule)
	d := v.rules.detail
	for _, state := range []string{"off", "on"} {
		test.Tap(d.on)
		s.Drain()
		s.Reload()
		uitest.WantText(t, v.rules.list, "– "+state)
	}
	test.Tap(uitest.FindButton(t, d.content, "Archive…"))
	test.Tap(uitest.FindButton(t, s.Canvas.Overlays().Top(), "Cancel"))
	test.Tap(uitest.FindButton(t, d.content, "Archive…"))
	test.Tap(uitest.FindButton(t, s.Canvas.Overlays().Top(), "Archive"))
	s.Drain()
	s.Reload()
	uitest.WantText(t, v.body, "No rules yet")
}

func TestSmallWindowShowsNamesAndRunTimes(t *testing.T) {
	s, v := openAutomations(t)
	s.Frame.Resize(fyne.NewSize(800, 600))
	uitest.TapText(t, v.body, ruleeditor.Templates[2].Title)
	s.Drain()
	uitest.TapText(t, v.body, "Save")
	s.Drain()
	s.Publish(screentest.NumberedEvents("service.error", 3)...)
	runs := v.rules.detail.runs
	s.WaitFor("a run", func() bool { return len(runs.all) > 0 })
	uitest.WantText(t, v.body, format.DateTime(runs.all[0].CreatedAt))
	uitest.WantText(t, v.rules.list, "three-errors-in-5-min")
}

func TestAutomationsFitASmallWindow(t *testing.T) {
	s, v := openAutomations(t)
	s.SaveRule(strings.Replace(failingRule, `"a"`, `"`+strings.Repeat("three", 18)+`"`, 1))
	v.SetCounts(format.MaxCount+1, format.MaxCount+1)
	fits := func(what string) {
		t.Helper()
		s.Drain()
		if got := s.Frame.Content().MinSize(); got.Width > 800 || got.Height > 600 {
			t.Errorf("%s: minimum size %v exceeds 800x600", what, got)
		}
	}
	for i, tab := range v.tabs {
		v.selectTab(i)
		fits(tab.Title.Text)
	}
	v.selectTab(tabSchedules)
	v.create()
	fits("a schedule")
	v.createRule(nil)
	fits("a rule")
}

func TestStateRuleShowsItsStartAndPendingEnd(t *testing.T) {
	s, v := openAutomations(t)
	s.SaveRule(`{"name": "fan", "streams": ["house"], "then": {"action": "worker"}, "when": {"filter": {"kind": "on", "types": ["on", "off"]},
		"pattern": {"kind": "state", "is": {"kind": "on", "types": ["on"]}, "until_for": "1d"}}}`)
	uitest.WantText(t, v.rules.list, "house – on")

	s.Publish(`{"type":"on"}`, `{"type":"off"}`)
	d := v.rules.detail
	s.WaitFor("the run and the wait", func() bool { return len(d.runs.all) == 1 && d.rule.Streams[0].Pending })
	uitest.WantText(t, v.rules.list, "pending")
	uitest.WantText(t, d.content, "is pending until")
	uitest.WantText(t, d.runs.body, "waiting")
	d.pane.open(d.runs.all[0].RunRef)
	s.Drain()
	uitest.WantText(t, d.pane.Content, "the start of the condition")
}
