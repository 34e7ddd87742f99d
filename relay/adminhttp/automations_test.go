package adminhttp_test

import (
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/admin"
	"hearth/relay/adminhttp"
)

func startFakeOwner(t *testing.T) (*fakeOwner, *adminhttp.Client) {
	t.Helper()
	r, url := start(t)
	a := &fakeOwner{sampler: full}
	r.SetOwner(a)
	return a, client(t, r, url)
}

// Every argument and result field survives the round trip.
func TestAutomationsRoundTrip(t *testing.T) {
	a, c := startFakeOwner(t)
	ctx := t.Context()
	wantArgs := func(want ...any) {
		t.Helper()
		if diff := cmp.Diff(want, a.args); diff != "" {
			t.Errorf("arguments (-want +got):\n%s", diff)
		}
	}
	in, rule, run := filled[admin.StreamRef](), filled[admin.RuleRef](), filled[admin.RunRef]()
	const text = "name: “ü”\n\twhen: <b>\x01"

	rules, err := c.Rules(ctx)
	wantSame(t, filled[[]admin.Rule](), rules, err)
	one, err := c.Rule(ctx, rule)
	wantSame(t, filled[admin.Rule](), one, err)
	wantArgs(rule)
	one, err = c.PutRule(ctx, in, text)
	wantSame(t, filled[admin.Rule](), one, err)
	wantArgs(in, text)
	trial, err := c.TryRule(ctx, in, text, true)
	wantSame(t, filled[admin.Trial](), trial, err)
	wantArgs(in, text, true)
	for _, on := range []bool{true, false} {
		wantSame(t, nil, nil, c.SwitchRule(ctx, rule, on))
		wantArgs(rule, on)
	}
	wantSame(t, nil, nil, c.ArchiveRule(ctx, rule))
	wantArgs(rule)
	for _, q := range []admin.RunQuery{
		{Limit: 1000},
		{In: in, Rule: "r", Status: []admin.RunStatus{admin.RunRunning, admin.RunDeadLettered}, Held: true, Before: 1 << 63, Limit: 1},
	} {
		runs, err := c.RuleRuns(ctx, q)
		wantSame(t, filled[admin.RunList](), runs, err)
		wantArgs(q)
	}
	gotRun, err := c.RuleRun(ctx, run)
	wantSame(t, filled[admin.Run](), gotRun, err)
	wantArgs(run)
	wantSame(t, nil, nil, c.OperateRun(ctx, run, admin.SkipRun))
	wantArgs(run, admin.SkipRun)
	letters, err := c.DeadLetters(ctx, 1<<63, 7)
	wantSame(t, filled[[]admin.DeadLetter](), letters, err)
	wantArgs(uint64(1<<63), 7)
	wantSame(t, nil, nil, c.Acknowledge(ctx, in, 1<<63))
	wantArgs(in, uint64(1<<63))
	schedules, err := c.Schedules(ctx)
	wantSame(t, filled[[]admin.Schedule](), schedules, err)
	schedule, err := c.PutSchedule(ctx, in, text)
	wantSame(t, filled[admin.Schedule](), schedule, err)
	wantArgs(in, text)
	ticks, err := c.TrySchedule(ctx, "default", text)
	wantSame(t, filled[[]time.Time](), ticks, err)
	wantArgs(text)
	wantSame(t, nil, nil, c.DropSchedule(ctx, "s", "n"))
	wantArgs("s", "n")
	notifications, err := c.Notifications(ctx, 5)
	wantSame(t, filled[[]admin.Notification](), notifications, err)
	wantArgs(uint64(5))
}

// The client and the in-process owner see the same rules and schedules.
func TestAutomationsMatchLocal(t *testing.T) {
	r, url := start(t)
	local, remote, ctx := r.Owner(), client(t, r, url), t.Context()
	home := admin.StreamRef{Space: "default", Name: "home"}
	rule, err := remote.PutRule(ctx, home, `{"name": "a", "when": {"filter": {"kind": "on", "types": ["x"]}}, "then": {"action": "notify", "params": {"title": "x"}}}`)
	if err != nil {
		t.Fatal(err)
	}
	want, err := local.Rule(ctx, rule.RuleRef)
	want.Streams, rule.Streams = nil, nil // evaluation may have advanced
	wantSame(t, want, rule, err)
	_, err = remote.PutRule(ctx, home, "name: a\nwhen: 1\nthen: {action: notify}")
	textErr, ok := errors.AsType[*admin.TextError](err)
	if !ok || len(textErr.Mistakes) == 0 || textErr.Mistakes[0].Line != 2 || textErr.Mistakes[0].Place != "when" {
		t.Errorf("got %v, want a TextError for when on line 2", err)
	}
	schedule, err := remote.PutSchedule(ctx, home, "name: s\ncron: 0 4 * * *")
	if err != nil {
		t.Fatal(err)
	}
	schedules, err := local.Schedules(ctx)
	wantSame(t, schedules, []admin.Schedule{schedule}, err)
	if err := remote.ArchiveRule(ctx, rule.RuleRef); err != nil {
		t.Error(err)
	}
	if rules, err := local.Rules(ctx); err != nil || len(rules) > 0 {
		t.Errorf("got %+v, %v, want no rules", rules, err)
	}
	if _, err := remote.Rule(ctx, rule.RuleRef); !errors.Is(err, admin.ErrNotFound) {
		t.Errorf("archived rule: got %v, want ErrNotFound", err)
	}
}

// Automation errors keep their type, locations and message over HTTP.
func TestAutomationsRefused(t *testing.T) {
	a, c := startFakeOwner(t)
	ctx := t.Context()
	textErr := filled[admin.TextError]()
	a.err = &textErr
	for name, err := range map[string]error{
		"PutRule":     second(c.PutRule(ctx, admin.StreamRef{}, "")),
		"TryRule":     second(c.TryRule(ctx, admin.StreamRef{}, "", false)),
		"PutSchedule": second(c.PutSchedule(ctx, admin.StreamRef{}, "")),
		"TrySchedule": second(c.TrySchedule(ctx, "default", "")),
	} {
		got, ok := errors.AsType[*admin.TextError](err)
		if !ok {
			t.Errorf("%s: got %v, want a TextError", name, err)
			continue
		}
		if diff := cmp.Diff(textErr, *got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
	a.err = admin.ErrNotFound
	if err := c.ArchiveRule(ctx, admin.RuleRef{}); !errors.Is(err, admin.ErrNotFound) {
		t.Errorf("got %v, want ErrNotFound", err)
	}
	a.err = errors.New("the run has finished")
	err := c.OperateRun(ctx, admin.RunRef{}, admin.RetryRun)
	if refusal, ok := errors.AsType[*adminhttp.Refusal](err); !ok || refusal.Status != http.StatusConflict || err.Error() != a.err.Error() {
		t.Errorf("got %v, want 409 with the owner's message", err)
	}
	a.args, a.err = nil, nil
	_, err = c.PutRule(ctx, admin.StreamRef{}, strings.Repeat("x", 1<<20))
	if refusal, ok := errors.AsType[*adminhttp.Refusal](err); !ok || refusal.Status != http.StatusRequestEntityTooLarge || a.args != nil {
		t.Errorf("got %v and call %v, want 413 and no call", err, a.args)
	}
}

func second[T any](_ T, err error) error { return err }
