package ui

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/relay/console"
)

// openAutomations opens the screen with three error events in the stream "house".
func openAutomations(t *testing.T) (*harness, *automationsScreen) {
	t.Helper()
	s := newFixture(t)
	s.publish(`{"type":"service.error","service":"auth"}`, `{"type":"service.error","service":"auth"}`, `{"type":"service.error","service":"billing"}`)
	s.window.showScreen(s.window.automations)
	s.reload()
	return s, s.window.automations
}

// waitFor reloads until a condition holds. Rules run asynchronously.
func (s *harness) waitFor(what string, is func() bool) {
	s.t.Helper()
	for end := time.Now().Add(time.Minute); !is(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(end) {
			s.t.Fatalf("timed out waiting for %s; the window shows:\n%s", what, visibleText(s.window.content))
		}
		s.now = time.Now()
		s.reload()
	}
}

// put puts a rule as a person does who writes its text.
func (s *harness) saveRule(text string) {
	s.t.Helper()
	v := s.window.automations
	v.create()
	v.rule.source.text.SetText(text)
	s.drain()
	test.Tap(v.rule.save)
	s.drain()
	if v.body.Objects[0] != v.tabsView {
		s.t.Fatalf("the rule is not saved: %s", visibleText(v.rule.source.footer))
	}
	s.reload()
}

// Every template can be saved unchanged.
func TestRuleTemplates(t *testing.T) {
	s, v := openAutomations(t)
	wantText(t, v.body, "No rules yet", ruleTemplates[0].title, ruleTemplates[3].description)
	for i := range ruleTemplates {
		v.rule.create(&ruleTemplates[i])
		v.setBody(v.rule.content)
		s.drain()
		if i == 2 {
			wantText(t, v.rule.source.footer, "Would have fired once in the last minute, today")
		}
		test.Tap(v.rule.save)
		s.drain()
		s.reload()
		wantText(t, v.rules.detail.content, ruleTemplates[i].rule.name, "version 1", "This rule has not fired yet.")
	}
	wantText(t, v.rules.list, "no-backup-for-a-day", "this relay", "never", "watching")
	if got := len(v.rules.all); got != len(ruleTemplates) {
		t.Errorf("got %d rules, want one per template", got)
	}
	v.rule.create(&ruleTemplates[0]) // must not replace the first copy
	s.drain()
	if got := v.rule.form.name.Text; got != "no-backup-for-a-day-2" {
		t.Errorf("second name = %q, want the suffix -2", got)
	}
}

// The form and the source stay in sync, and errors link to their lines.
func TestRuleEditor(t *testing.T) {
	s, v := openAutomations(t)
	test.Tap(v.add)
	s.drain()
	e := v.rule
	if e.form.streams.Text != "house" {
		t.Errorf("default stream = %q, want house", e.form.streams.Text)
	}
	e.form.name.SetText("alarm")
	e.form.types.SetText("service.error, door.opened")
	e.form.params[actionNotify]["title"].SetText("Oh")
	s.drain()
	wantText(t, e.source.footer, "Would have fired 3 times")
	broken := strings.Replace(e.source.text.Text, `"notify"`, `7`, 1)
	e.source.text.SetText(broken)
	s.drain()
	wantText(t, e.panel.content, "the form cannot show")
	wantText(t, e.source.footer, "1 problem", "then.action")
	test.Tap(e.save)
	s.drain()
	test.Tap(e.source.errors.Objects[0].(*clickable))
	if got := e.source.text.SelectedText(); !strings.Contains(got, `"action": 7`) {
		t.Errorf("selected %q, want the action line", got)
	}
	e.source.text.SetText(strings.Replace(broken, "7", `"publish"`, 1))
	s.drain()
	if got := selectedValue(actionNames, e.form.action); got == actionPublish {
		t.Error("the form accepted unsupported parameters")
	}
	e.source.text.SetText(ruleTemplates[2].rule.marshal(ruleJSON{}))
	s.drain()
	if e.form.content.Hidden || e.form.times.Text != "3" || e.form.within.Text != "5" {
		t.Errorf("form shows %q within %q, want 3 within 5", e.form.times.Text, e.form.within.Text)
	}
	test.Tap(findButton(t, e.content, "Rules"))
	wantText(t, s.canvas.Overlays().Top(), "Discard changes?")
	test.Tap(findButton(t, s.canvas.Overlays().Top(), "Discard"))
	wantText(t, v.body, "No rules yet")
}

// A notice is sent to the desktop once, even while the window is hidden.
func TestRuleNotification(t *testing.T) {
	s, l := newDesktopFixture(t, defaultSettings)
	s.publish(`{"type":"quiet"}`)
	s.window.showScreen(s.window.automations)
	s.reload()
	s.saveRule(`{"name": "bell", "streams": ["house"], "when": {"filter": {"kind": "on", "types": ["bell"]}}, "then": {"action": "notify", "params": {"title": "Somebody <b>rings", "text": "{{event.door}}"}}}`)
	l.hidden.Store(true)
	s.publish(`{"type":"bell","door":"front"}`)
	test.AssertNotificationSent(t, fyne.NewNotification("Somebody ‹b>rings", "front"), func() {
		s.waitFor("a notice", func() bool { return s.window.poller.after > 0 })
	})
	test.AssertNotificationSent(t, nil, s.reload)
	l.show()
	v := s.window.automations
	s.waitFor("a run that is done", func() bool {
		return len(v.rules.detail.runs.all) == 1 && v.rules.detail.runs.all[0].Status == console.RunSucceeded
	})
	v.rules.detail.runs.list.selectRow(0)
	s.drain()
	wantText(t, v.rules.detail.content, "succeeded", "Attempt 1", "Succeeded.", "Rule bell fired at event 3 of house")
	wantNoText(t, v.rules.detail.pane.content, "Retry")
}

func TestRetryAndSkipDeadLetter(t *testing.T) {
	s, v := openAutomations(t)
	s.saveRule(`{"name": "call", "streams": ["house"], "when": {"filter": {"kind": "on", "types": ["bell"]}}, "then": {"action": "notify", "params": {"text": "{{event.door}} rings"}}, "retry": {"max_attempts": 1}}`)
	s.publish(`{"type":"bell"}`)
	s.window.showScreen(s.window.overview)
	s.waitFor("a dead letter", func() bool { return s.window.automationStatus.deadLetters == 1 })
	wantText(t, s.window.sidebar.items[s.window.screenIndex(v)], "1")
	wantText(t, s.window.overview.content(), "1 action failed.")
	test.Tap(findButton(t, s.window.overview.content(), "View dead letters"))
	s.reload()
	v.deadLetters.list.selectRow(0)
	s.drain()
	wantText(t, v.deadLetters.body, "call", "dead letter", "Attempt 1")
	test.Tap(v.deadLetters.pane.retry)
	s.waitFor("a second attempt", func() bool {
		return len(v.deadLetters.pane.run.Attempts) == 2 && v.deadLetters.pane.run.Status == console.RunDeadLettered
	})
	test.Tap(v.deadLetters.pane.skip)
	s.waitFor("no dead letter", func() bool {
		return v.deadLetters.pane.run.Status == console.RunSkipped && s.window.automationStatus.deadLetters == 0
	})
	v.deadLetters.pane.close()
	s.reload()
	wantText(t, v.body, "No dead letters")
}

func TestAcknowledgeDeadLetter(t *testing.T) {
	s, v := openAutomations(t)
	s.saveRule(`{"name": "each", "streams": ["house"], "when": {"filter": {"kind": "on", "types": ["bell"]}}, "scope": {"fields": ["door"]}, "then": {"action": "notify", "params": {"title": "a"}}}`)
	s.publish(`{"type":"bell"}`)
	v.selectTab(tabDeadLetters)
	s.waitFor("a dead letter", func() bool { return len(v.deadLetters.letters) == 1 })
	v.deadLetters.list.selectRow(0)
	wantText(t, v.deadLetters.detail, "Evaluation failed at event 5 of house", "door")
	test.Tap(findButton(t, v.deadLetters.detail, "Acknowledge"))
	s.drain()
	s.waitFor("none", func() bool { return len(v.deadLetters.letters) == 0 })
	wantText(t, v.body, "No dead letters")
}

func TestDisableAndArchiveRule(t *testing.T) {
	s, v := openAutomations(t)
	s.saveRule(ruleTemplates[3].rule.marshal(ruleJSON{}))
	d := v.rules.detail
	for _, state := range []string{"off", "watching"} {
		test.Tap(d.on)
		s.drain()
		s.reload()
		wantText(t, v.rules.list, state)
	}
	test.Tap(findButton(t, d.content, "Archive…"))
	test.Tap(findButton(t, s.canvas.Overlays().Top(), "Cancel"))
	test.Tap(findButton(t, d.content, "Archive…"))
	test.Tap(findButton(t, s.canvas.Overlays().Top(), "Archive"))
	s.drain()
	s.reload()
	wantText(t, v.body, "No rules yet")
}

func TestAutomationsFitASmallWindow(t *testing.T) {
	s, v := openAutomations(t)
	s.saveRule(strings.Replace(ruleTemplates[2].rule.marshal(ruleJSON{Streams: []string{"house"}}), "three", strings.Repeat("three", 15), 1))
	v.held.show(maxCount + 1)
	fits := func(what string) {
		t.Helper()
		s.drain()
		if got := s.window.content.MinSize(); got.Width > 800 || got.Height > 600 {
			t.Errorf("%s: minimum size %v exceeds 800x600", what, got)
		}
	}
	for i, tab := range v.tabs {
		v.selectTab(i)
		fits(tab.title.text)
	}
	v.create()
	fits("a schedule")
	v.selectTab(tabRules)
	v.create()
	fits("a rule")
}

func TestNoAutomations(t *testing.T) {
	s := newFixture(t)
	s.open(struct{ console.Console }{s.window.env.console})
	s.reload()
	for _, item := range s.window.sidebar.items {
		if item.title.text == "Automations" {
			t.Error("the sidebar lists Automations for a relay without them")
		}
	}
}

// fakeHeldRuns serves held runs and records the operations on them.
type fakeHeldRuns struct {
	console.Automations
	runs []console.Run
	ops  []console.RunOperation
}

func (h *fakeHeldRuns) RuleRuns(_ context.Context, q console.RunQuery) (console.RunList, error) {
	if !q.Held || len(h.runs) == 0 {
		return console.RunList{}, nil
	}
	return console.RunList{Runs: slices.Clone(h.runs)}, nil
}

func (h *fakeHeldRuns) OperateRun(_ context.Context, run console.RunRef, op console.RunOperation) error {
	h.ops = append(h.ops, op)
	if run.ID == "b" && op == console.RetryRun {
		return errors.New("the run b cannot be resumed")
	}
	h.runs = slices.DeleteFunc(h.runs, func(r console.Run) bool { return r.RunRef == run })
	return nil
}

// A run that fails to resume does not block the others.
func TestHeldRunsAreResumed(t *testing.T) {
	s := newFixture(t)
	cached := &fakeHeldRuns{Automations: s.relay.Automations()}
	for _, id := range []string{"a", "b", "c"} {
		cached.runs = append(cached.runs, console.Run{RunRef: console.RunRef{ID: id}, Status: console.RunPending, Held: true, Number: uint64(9 - len(cached.runs))})
	}
	s.open(struct {
		console.Relay
		console.Automations
		*fakeHost
	}{s.relay.Console(), cached, s.fakeHost})
	s.reload()
	s.window.showScreen(s.window.overview)
	s.reload()
	test.Tap(findButton(t, s.window.overview.content(), "View runs"))
	s.reload()
	v := s.window.automations
	wantText(t, v.body, "3 restored runs are held", heldFilter)
	if got := len(v.runs.runs.all); got != 3 {
		t.Errorf("got %d runs, want 3", got)
	}
	test.Tap(findButton(t, v.body, "Resume all"))
	s.drain()
	s.reload()
	wantText(t, v.body, "1 restored run is held because it may already have run. The run b cannot be resumed.")
	if len(cached.ops) != 3 {
		t.Errorf("operations = %v, want 3", cached.ops)
	}
	test.Tap(findButton(t, v.body, "Skip all"))
	s.drain()
	s.reload()
	wantNoText(t, v.body, "restored run")
}
