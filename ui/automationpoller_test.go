package ui

import (
	"context"
	"errors"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"
	"github.com/google/go-cmp/cmp"

	"hearth/internal/base/escape"
	"hearth/relay/admin"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

// fakeNotifications serves preset notifications.
type fakeNotifications struct {
	admin.Automations
	notifications []admin.Notification
}

func (r *fakeNotifications) Notifications(_ context.Context, after uint64) ([]admin.Notification, error) {
	i := slices.IndexFunc(r.notifications, func(n admin.Notification) bool { return n.Number > after })
	if i < 0 {
		return nil, nil
	}
	return r.notifications[i:min(i+2, len(r.notifications))], nil // a few at a time
}

// Notifications are not repeated across polls or restarts, and an attached window skips old
// ones.
func TestNotificationsAreReportedOnce(t *testing.T) {
	first, second := time.Now(), time.Now().Add(time.Minute) // relay start times
	for _, attached := range []bool{false, true} {
		s := newFixture(t)
		rules := &fakeNotifications{Automations: s.Relay.Owner()}
		w := automationPoller{owner: rules, attached: attached}
		for i, step := range []struct {
			started time.Time
			numbers []uint64 // available notifications
			want    []uint64
		}{
			{first, []uint64{1, 2, 3}, map[bool][]uint64{false: {1, 2, 3}}[attached]},
			{first, []uint64{1, 2, 3}, nil},
			{first, []uint64{1, 2, 3, 4, 5, 6, 7}, []uint64{4, 5, 6, 7}},
			{second, []uint64{1, 2}, []uint64{1, 2}}, // numbering restarts
			{second, []uint64{1, 2}, nil},
		} {
			rules.notifications = nil
			for _, n := range step.numbers {
				rules.notifications = append(rules.notifications, admin.Notification{Number: n})
			}
			found, err := w.poll(t.Context(), step.started)
			if err != nil {
				t.Fatal(err)
			}
			var got []uint64
			for _, n := range found {
				got = append(got, n.Number)
			}
			if diff := cmp.Diff(step.want, got); diff != "" {
				t.Errorf("attached %v, poll %d (-want +got):\n%s", attached, i, diff)
			}
		}
	}
}

// A notification is sent to the desktop once, even while the window is hidden.
func TestRuleNotification(t *testing.T) {
	s, l := newDesktopFixture(t, screentest.DefaultSettings)
	s.Publish(`{"type":"quiet"}`)
	s.window.showScreen(s.window.automations)
	s.Reload()
	s.SaveRule(`{"name": "bell", "streams": ["house"], "when": {"filter": {"kind": "on", "types": ["bell"]}}, "then": {"action": "notify", "params": {"title": "Doorbell <b>rings", "text": "{{event.door}}"}}}`)
	l.hidden.Store(true)
	s.Publish(`{"type":"bell","door":"<b>$5"}`)
	test.AssertNotificationSent(t, fyne.NewNotification(escape.Notification(runtime.GOOS, "Doorbell <b>rings", "<b>$5")), func() {
		s.WaitFor("a notice", func() bool { return s.window.poller.after > 0 })
	})
	test.AssertNotificationSent(t, nil, s.Reload)
	l.show()
	v := s.window.automations.Content()
	s.WaitFor("a finished run", func() bool { return strings.Contains(uitest.VisibleText(v), "succeeded") })
	uitest.TapText(t, v, "succeeded")
	s.Drain()
	uitest.WantText(t, v, "succeeded", "Attempt 1", "Succeeded.", "Rule bell fired at event 3 of house")
	uitest.WantNoText(t, v, "Retry")
}

// The sidebar and the overview count a dead letter until it is resolved.
func TestDeadLetterIssue(t *testing.T) {
	s := newFixture(t)
	s.Publish(`{"type":"quiet"}`)
	s.window.showScreen(s.window.automations)
	s.SaveRule(`{"name": "call", "streams": ["house"], "when": {"filter": {"kind": "on", "types": ["bell"]}}, "then": {"action": "publish", "params": {"event": {"type": "ring", "message": "{{event.door}}"}}}, "retry": {"max_attempts": 1}}`)
	s.Publish(`{"type":"bell"}`)
	s.window.showScreen(s.window.overview)
	s.WaitFor("a dead letter", func() bool { return len(s.window.facts.DeadLetters) == 1 })
	uitest.WantText(t, s.window.sidebar.items[automationsTitle], "1")
	uitest.WantText(t, s.window.content, "1 action of “call” failed.")

	uitest.TapText(t, s.window.content, "View dead letters")
	s.Reload()
	uitest.TapText(t, s.window.content, "Skip all…")
	test.Tap(uitest.FindButton(t, s.Canvas.Overlays().Top(), "Skip all"))
	s.WaitFor("no dead letters", func() bool { return len(s.window.facts.DeadLetters) == 0 })
}

// fakeHeldRuns serves held runs and records the operations on them.
type fakeHeldRuns struct {
	admin.Owner
	runs []admin.Run
	ops  []admin.RunOperation
}

func (h *fakeHeldRuns) RuleRuns(_ context.Context, q admin.RunQuery) (admin.RunList, error) {
	if !q.Held || len(h.runs) == 0 {
		return admin.RunList{}, nil
	}
	return admin.RunList{Runs: slices.Clone(h.runs)}, nil
}

func (h *fakeHeldRuns) OperateRun(_ context.Context, run admin.RunRef, op admin.RunOperation) error {
	h.ops = append(h.ops, op)
	if run.ID == "b" && op == admin.RetryRun {
		return errors.New("the run b cannot be resumed")
	}
	h.runs = slices.DeleteFunc(h.runs, func(r admin.Run) bool { return r.RunRef == run })
	return nil
}

// A run that fails to resume does not block the others.
func TestHeldRunsAreResumed(t *testing.T) {
	h := screentest.New(t)
	held := &fakeHeldRuns{Owner: h.Env.Owner}
	for _, id := range []string{"a", "b", "c"} {
		held.runs = append(held.runs, admin.Run{ID: id, Status: admin.RunPending, Held: true, Number: uint64(9 - len(held.runs))})
	}
	h.Env.Owner = held
	s := openWindow(t, h, Options{})
	s.Reload()
	s.window.showScreen(s.window.overview)
	s.Reload()
	test.Tap(uitest.FindButton(t, s.window.overview.Content(), "View runs"))
	s.Reload()
	v := s.window.automations
	uitest.WantText(t, v.Content(), "3 runs are held", "Held after a restore")
	if got := uitest.FindAll[*widgets.RowList](v.Content())[0].Length(); got != 3 {
		t.Errorf("got %d runs, want 3", got)
	}
	test.Tap(uitest.FindButton(t, v.Content(), "Resume all"))
	s.Drain()
	s.Reload()
	uitest.WantText(t, v.Content(), "1 run is held because it may already have run. The run b cannot be resumed.")
	if len(held.ops) != 3 {
		t.Errorf("operations = %v, want 3", held.ops)
	}
	test.Tap(uitest.FindButton(t, v.Content(), "Skip all"))
	s.Drain()
	s.Reload()
	uitest.WantNoText(t, v.Content(), "restored run")
}
