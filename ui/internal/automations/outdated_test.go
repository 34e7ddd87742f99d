package automations

import (
	"strings"
	"testing"

	"fyne.io/fyne/v2/test"

	"hearth/relay/admin"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/widgets"
)

func TestRetryAllLeavesOutdatedTicks(t *testing.T) {
	s, v := openAutomations(t)
	s.SaveRule(strings.Replace(failingRule, `["bell"]`, `["bell", "tick"]`, 1))
	s.Publish(`{"type":"bell"}`)
	house := admin.StreamRef{Space: "default", Name: "house"}
	if _, err := s.Env.Owner.PutSchedule(t.Context(), house, `{"name":"s","every":"100ms"}`); err != nil {
		t.Fatal(err)
	}
	v.ShowDeadLetters()
	s.WaitFor("a tick to fail", func() bool { return len(v.runs.failed.all) > 1 })

	s.SaveRule(strings.NewReplacer(`["bell"]`, `["bell", "tick"]`, "{{event.door}}", "it").Replace(failingRule))
	s.WaitFor("a tick to succeed", func() bool {
		list, err := s.Env.Owner.RuleRuns(t.Context(), admin.RunQuery{Status: []admin.RunStatus{admin.RunSucceeded}, Limit: 1})
		return err == nil && len(list.Runs) > 0
	})
	if err := s.Env.Owner.DropSchedule(t.Context(), house.Space, "s"); err != nil {
		t.Fatal(err)
	}

	test.Tap(uitest.FindButton(t, v.runs.failed.body, "Retry all"))
	s.Drain()
	uitest.WantText(t, v.runs.failed.body, "1 run was queued for retry.", "left out, because the rule has run")

	left, err := s.Env.Owner.RuleRuns(t.Context(), admin.RunQuery{Status: []admin.RunStatus{admin.RunDeadLettered}, Limit: 1})
	if err != nil || len(left.Runs) == 0 {
		t.Fatalf("dead letters = %v, %v", left, err)
	}
	retried := false
	confirmOutdated(s.Env, widgets.WindowOf(v.runs.failed.body), left.Runs[0], func() { retried = true })
	s.Drain()
	uitest.WantText(t, s.Dialog(), "This run is for “s”")
	if retried {
		t.Error("the outdated run was retried without a confirmation")
	}
	s.TapDialog("Run anyway")
	if !retried {
		t.Error("the outdated run was not retried")
	}
}
