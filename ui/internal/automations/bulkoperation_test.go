package automations

import (
	"context"
	"slices"
	"strings"
	"testing"

	"fyne.io/fyne/v2/test"

	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

// operationLog records the position at which each operated run fired. It serves small pages,
// and lists dead-lettered runs as held, because only a restore holds runs.
type operationLog struct {
	admin.Owner
	positions []uint64
}

const smallPage = 4

func (l *operationLog) RuleRuns(ctx context.Context, q admin.RunQuery) (admin.RunList, error) {
	q.Limit = smallPage
	if q.Held {
		q.Held = false
		q.Status = []admin.RunStatus{admin.RunDeadLettered}
	}
	return l.Owner.RuleRuns(ctx, q)
}

func (l *operationLog) OperateRun(ctx context.Context, ref admin.RunRef, op admin.RunOperation) error {
	run, err := l.RuleRun(ctx, ref)
	if err != nil {
		return err
	}
	l.positions = append(l.positions, run.FiredAt)
	return l.Owner.OperateRun(ctx, ref, op)
}

// onHold is a relay that may be a test restore.
type onHold struct{ admin.Owner }

func (onHold) Overview(context.Context) (admin.Overview, error) {
	return admin.Overview{Problems: problem.OfHold(true, "")}, nil
}

func TestResumeAllAsksOnHold(t *testing.T) {
	s, v := openAutomations(t)
	s.SaveRule(failingRule)
	s.Publish(screentest.NumberedEvents("bell", 1)...)
	v.ShowDeadLetters()
	s.WaitFor("a dead letter", func() bool { return len(v.runs.failed.all) == 1 })

	log := &operationLog{Owner: onHold{s.Env.Owner}}
	s.Env.Owner = log
	v.held.show(1)
	test.Tap(uitest.FindButton(t, v.held.content, "Resume all"))
	s.Drain()
	if len(log.positions) > 0 {
		t.Fatal("a run was resumed without a question")
	}

	s.TapDialog("Resume all")
	s.Drain()
	if len(log.positions) != 1 {
		t.Errorf("resumed the runs at %v, want one run", log.positions)
	}
}

// A retry follows the firing order, even if the runs failed in another. A skip goes
// backwards, so that no blocked run starts.
func TestBulkOrder(t *testing.T) {
	const runs = 2*smallPage + 1
	for _, button := range []string{"Retry all", "Skip all…", "Resume all", "Skip all"} {
		t.Run(button, func(t *testing.T) {
			s, v := openAutomations(t)
			s.SaveRule(failingRule)
			s.Publish(screentest.NumberedEvents("bell", runs)...)
			v.ShowDeadLetters()
			s.WaitFor("dead letters", func() bool { return len(v.runs.failed.all) == runs })

			first := v.runs.failed.all[runs-1]
			if err := s.Env.Owner.OperateRun(t.Context(), admin.RunRef{StreamRef: first.StreamRef, ID: first.Run}, admin.RetryRun); err != nil {
				t.Fatal(err)
			}
			s.WaitFor("the first run to fail last", func() bool { return v.runs.failed.all[0].Run == first.Run })

			log := &operationLog{Owner: s.Env.Owner}
			s.Env.Owner = log
			switch button {
			case "Retry all":
				test.Tap(uitest.FindButton(t, v.runs.failed.body, button))
			case "Skip all…":
				test.Tap(uitest.FindButton(t, v.runs.failed.body, button))
				s.TapDialog("Skip all")
			default:
				v.held.show(runs)
				test.Tap(uitest.FindButton(t, v.held.content, button))
			}
			s.Drain()

			want := slices.Compact(slices.Sorted(slices.Values(log.positions)))
			if strings.HasPrefix(button, "Skip") {
				slices.Reverse(want)
			}
			if len(want) != runs || !slices.Equal(log.positions, want) {
				t.Errorf("operated on the runs at %v, want %d runs in the order %v", log.positions, runs, want)
			}
		})
	}
}
