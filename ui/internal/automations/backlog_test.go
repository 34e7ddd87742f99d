package automations

import (
	"fmt"
	"strings"
	"testing"

	"fyne.io/fyne/v2/test"

	"hearth/relay/admin"
	"hearth/ui/internal/uitest"
)

const motion = `{"type":"motion","room":"hall"}`

// sirenRule returns a rule for the event motion.
func sirenRule(enabled bool, start string) string {
	return fmt.Sprintf(`{"name": "siren", "streams": ["house", "shed"], "enabled": %t, "start": %q, "then": {"action": "worker"},
		"when": {"filter": {"kind": "where", "field": "room", "op": "eq", "value": "hall"}}}`, enabled, start)
}

func TestEnablingAsksAboutWaitingEvents(t *testing.T) {
	s, v := openAutomations(t)
	s.SaveRule(sirenRule(true, "now"))
	d := v.rules.detail
	wantRuns := func(n int) {
		t.Helper()
		s.Publish(motion)
		s.WaitFor("the runs", func() bool { return d.rule.Streams[0].Behind == 0 && d.rule.Streams[0].Waiting == n })
	}
	toggle := func() {
		test.Tap(d.on)
		s.Drain()
	}
	disable := func() {
		toggle()
		uitest.WantText(t, s.Dialog(), "will be paused")
		s.TapDialog("Disable")
	}
	missTwo := func() {
		disable()
		s.Publish(motion, `{"type":"motion","room":"attic"}`, motion)
		s.Reload()
	}
	wantRuns(1)

	missTwo()
	toggle()
	uitest.WantText(t, s.Dialog(), "2 events are waiting")
	s.TapDialog("Cancel")
	if d.on.Checked {
		t.Fatal("the box stays ticked after Cancel")
	}
	toggle()
	s.TapDialog("Start from now")
	wantRuns(2)

	missTwo()
	toggle()
	s.TapDialog("Catch up")
	wantRuns(5)

	missTwo()
	for text, want := range map[string]uint64{
		sirenRule(true, "now"):  2,
		sirenRule(false, "now"): 0,
		strings.Replace(sirenRule(true, "now"), "hall", "attic", 1): 0,
	} {
		got, err := s.Env.Owner.RuleBacklog(t.Context(), admin.BacklogQuery{RuleRef: d.rule.RuleRef, Text: text})
		if err != nil || got.Events != want {
			t.Errorf("backlog = %+v, %v; want %d events for %s", got, err, want, text)
		}
	}
	v.createRule(nil)
	s.SetSource(sirenRule(true, "now"))
	uitest.TapText(t, v.body, "Save")
	s.Drain()
	s.TapDialog("Start from now")
	wantRuns(6)
}

// The count agrees with the runs that enabling then creates.
func TestBacklogOfARuleThatNeverRan(t *testing.T) {
	for name, c := range map[string]struct {
		start       string
		olderStream bool
		want        int
	}{
		"now":        {"now", true, 0},
		"beginning":  {"beginning", true, 3},
		"new stream": {"now", false, 2},
	} {
		t.Run(name, func(t *testing.T) {
			s := newFixture(t)
			if c.olderStream {
				s.Publish(motion)
			}
			s.SaveRule(sirenRule(false, c.start))
			s.Publish(motion, motion)
			s.Reload()

			d := s.View.rules.detail
			test.Tap(d.on)
			s.Drain()
			if c.want > 0 {
				uitest.WantText(t, s.Dialog(), fmt.Sprintf("%d events are waiting", c.want))
				s.TapDialog("Catch up")
			}
			s.Publish(motion)
			s.WaitFor("the runs", func() bool { return d.rule.Streams[0].Behind == 0 && d.rule.Streams[0].Waiting == c.want+1 })
		})
	}
}
