package automations

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/internal/testutil/needtest"
	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

// On each bell event, the action of rule a fails and rule b fails to evaluate.
const (
	failingRule     = `{"name": "a", "streams": ["house"], "when": {"filter": {"kind": "on", "types": ["bell"]}}, "then": {"action": "publish", "params": {"event": {"type": "ring", "message": "{{event.door}} rings"}}}, "retry": {"max_attempts": 1}}`
	unevaluableRule = `{"name": "b", "streams": ["house"], "when": {"filter": {"kind": "on", "types": ["bell"]}}, "scope": {"fields": ["door"]}, "then": {"action": "notify", "params": {"text": "a"}}}`
)

func TestRetryAndSkipAll(t *testing.T) {
	s, v := openAutomations(t)
	s.SaveRule(failingRule)
	s.SaveRule(unevaluableRule)
	s.Publish(screentest.NumberedEvents("bell", 20)...)
	v.ShowDeadLetters()
	s.WaitFor("dead letters", func() bool { return len(v.runs.failed.all) == 40 })
	uitest.WantText(t, v.runs.failed.body, "40 dead letters")
	newest := v.runs.failed.all[0].Number
	test.Tap(uitest.FindButton(t, v.runs.failed.body, "Retry all"))
	s.WaitFor("the retried runs to fail again", func() bool {
		return len(v.runs.failed.all) == 40 && v.runs.failed.all[19].Number > newest
	})
	uitest.WantText(t, v.runs.failed.body, "20 runs were queued for retry. 20 failed evaluations remain")
	test.Tap(uitest.FindButton(t, v.runs.failed.body, "Skip all…"))
	test.Tap(uitest.FindButton(t, s.Canvas.Overlays().Top(), "Skip all"))
	s.WaitFor("none", func() bool { return len(v.runs.failed.all) == 0 })
	uitest.WantText(t, v.runs.failed.body, "40 dead letters were skipped.", "No dead letters")
}

// "Retry all" also reaches runs beyond the end of the list.
func TestOldDeadLettersAreRetried(t *testing.T) {
	needtest.Long(t, "creates over a thousand dead letters")
	s, v := openAutomations(t)
	s.SaveRule(failingRule)
	s.Publish(`{"type":"bell"}`)
	v.ShowDeadLetters()
	s.WaitFor("the run", func() bool { return len(v.runs.failed.all) == 1 })
	run := v.runs.failed.all[0]
	v.selectTab(tabRules)
	s.SaveRule(strings.ReplaceAll(unevaluableRule, "bell", "gong"))
	for range 5 {
		s.Publish(screentest.NumberedEvents("gong", maxDeadLetters/4)...)
	}
	v.ShowDeadLetters()
	s.WaitFor("the list to overflow", func() bool { return v.runs.failed.all[0].Number == run.Number+5*maxDeadLetters/4 })
	test.Tap(uitest.FindButton(t, v.runs.failed.body, "Retry all"))
	s.WaitFor("a second attempt", func() bool {
		r, err := s.Env.Owner.RuleRun(t.Context(), admin.RunRef{StreamRef: run.StreamRef, ID: run.Run})
		return err == nil && len(r.Attempts) == 2
	})
	uitest.WantText(t, v.runs.failed.body, "1 run was queued for retry. 1,250 failed evaluations remain")
}

// fakeDeadLetters serves failed runs numbered 1 to last and delegates operations to
// operate.
type fakeDeadLetters struct {
	admin.Owner
	last    uint64
	operate func(ctx context.Context, run string) error
}

func (l *fakeDeadLetters) DeadLetters(_ context.Context, before uint64, limit int) (list []admin.DeadLetter, _ error) {
	for n := l.last; n > 0 && len(list) < limit; n-- {
		if before == 0 || n < before {
			list = append(list, admin.DeadLetter{Number: n, Run: format.Number(n)})
		}
	}
	return list, nil
}

func (l *fakeDeadLetters) RuleRuns(ctx context.Context, q admin.RunQuery) (page admin.RunList, _ error) {
	list, err := l.DeadLetters(ctx, q.Before, q.Limit)
	for _, letter := range list {
		page.Runs = append(page.Runs, admin.Run{ID: letter.Run})
		page.Next = letter.Number
	}
	return page, err
}

func (l *fakeDeadLetters) OperateRun(ctx context.Context, run admin.RunRef, _ admin.RunOperation) error {
	return l.operate(ctx, run.ID)
}

// One failure does not end the operation, and the summary reports partial progress.
func TestStopRetryAll(t *testing.T) {
	h := screentest.New(t)
	var reached []string
	l := &fakeDeadLetters{Owner: h.Env.Owner, last: maxDeadLetters + 9}
	h.Env.Owner = l
	s := screentest.Open(h, New(h.Env))
	v := s.View.runs.failed
	l.operate = func(ctx context.Context, run string) error {
		reached = append(reached, run)
		switch run {
		case "2":
			return errors.New("the run is over")
		case "1,003":
			uitest.WantText(t, v.body, "Working…")
			test.Tap(v.bulk.stop)
			<-ctx.Done()
			return ctx.Err()
		}
		return nil
	}
	s.View.ShowDeadLetters()
	s.Drain()
	uitest.WantText(t, v.body, "newest 1,000 dead letters")
	test.Tap(uitest.FindButton(t, v.body, "Retry all"))
	s.Drain()
	uitest.WantText(t, v.body, "1,001 runs were queued for retry. Could not process 1 other: The run is over. Stopped; the other dead letters are unchanged.")
	if len(reached) != 1003 || !slices.Equal(reached[1001:], []string{"1,002", "1,003"}) {
		t.Errorf("got %d operations ending in %q, want 1003 ending in 1,002 and 1,003", len(reached), reached[max(0, len(reached)-2):])
	}
}

// wantOpenStream checks that the button in pane leads to an event in the stream "house".
func wantOpenStream(t *testing.T, s *screentest.Fixture[*Screen], pane fyne.CanvasObject, position uint64) {
	t.Helper()
	test.Tap(uitest.FindButton(t, pane, "Open stream"))
	if l := s.Links[len(s.Links)-1]; l.To != shell.ToStream || l.Stream.Name != "house" || l.Position != position {
		t.Errorf("link = %+v, want event %d of house", l, position)
	}
}

func TestRetryAndSkipDeadLetter(t *testing.T) {
	s, v := openAutomations(t)
	s.SaveRule(`{"name": "call", "streams": ["house"], "when": {"filter": {"kind": "on", "types": ["bell"]}}, "then": {"action": "publish", "params": {"event": {"type": "ring", "message": "{{event.door}} rings"}}}, "retry": {"max_attempts": 1}}`)
	s.Publish(`{"type":"bell"}`)
	v.ShowDeadLetters()
	s.WaitFor("a dead letter", func() bool { return len(v.runs.failed.all) == 1 })
	v.runs.failed.list.Select(0)
	s.Drain()
	uitest.WantText(t, v.runs.failed.body, "call", "dead letter", "Attempt 1")
	wantOpenStream(t, s, v.runs.failed.pane.Content, 5)
	test.Tap(v.runs.failed.pane.retry)
	s.WaitFor("a second attempt", func() bool {
		return len(v.runs.failed.pane.run.Attempts) == 2 && v.runs.failed.pane.run.Status == admin.RunDeadLettered
	})
	test.Tap(v.runs.failed.pane.skip)
	s.WaitFor("no dead letter", func() bool {
		return v.runs.failed.pane.run.Status == admin.RunSkipped && len(v.runs.failed.all) == 0
	})
	v.runs.failed.pane.close()
	s.Reload()
	uitest.WantText(t, v.body, "No dead letters")
}

func TestAcknowledgeDeadLetter(t *testing.T) {
	s, v := openAutomations(t)
	s.SaveRule(`{"name": "each", "streams": ["house"], "when": {"filter": {"kind": "on", "types": ["bell"]}}, "scope": {"fields": ["door"]}, "then": {"action": "notify", "params": {"title": "a"}}}`)
	s.Publish(`{"type":"bell"}`)
	v.ShowDeadLetters()
	s.WaitFor("a dead letter", func() bool { return len(v.runs.failed.all) == 1 })
	v.runs.failed.list.Select(0)
	uitest.WantText(t, v.runs.failed.detail, "Evaluation failed at event 5 of house", "door")
	wantOpenStream(t, s, v.runs.failed.event, 5)
	test.Tap(uitest.FindButton(t, v.runs.failed.detail, "Acknowledge"))
	s.Drain()
	s.WaitFor("none", func() bool { return len(v.runs.failed.all) == 0 })
	uitest.WantText(t, v.body, "No dead letters")
}
