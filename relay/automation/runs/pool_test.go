package runs_test

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/automation/actions"
)

// failing returns an action that fails before attempt number until.
func failing(until int, cause error) func(context.Context, *actions.Task) ([]byte, error) {
	return func(_ context.Context, task *actions.Task) ([]byte, error) {
		if task.Attempt < until {
			return nil, cause
		}
		return nil, nil
	}
}

// returning returns an action with a fixed output.
func returning(output string) func(context.Context, *actions.Task) ([]byte, error) {
	return func(context.Context, *actions.Task) ([]byte, error) { return []byte(output), nil }
}

// resumable is an action that saves a checkpoint, fails, and resumes from it.
func resumable(ctx context.Context, task *actions.Task) ([]byte, error) {
	if task.Attempt == 1 {
		return nil, errors.Join(task.Save(ctx, "one", []byte(`"one"`)), errors.New("busy"))
	}
	return fmt.Appendf(nil, `{"after":%s}`, task.Run.Checkpoint), task.Save(ctx, "two", []byte(`"two"`))
}

// Every action behavior ends the run, with the expected events and duration.
func TestRunOutcomes(t *testing.T) {
	once := `,"retry":{"max_attempts":1}`
	gone := &actions.Failure{Reason: "gone", Permanent: true, Err: errors.New("410")}
	cases := map[string]struct {
		do     func(context.Context, *actions.Task) ([]byte, error)
		rule   string
		took   time.Duration
		events string
	}{
		"works":            {works, "", 0, `started 1|succeeded {"ok":true}`},
		"no output":        {returning(""), "", 0, `started 1|succeeded`},
		"invalid output":   {returning("\xffoops"), "", 0, `started 1|succeeded "�oops"`},
		"oversized output": {returning(strings.Repeat("x", 10<<20)), "", 0, `started 1|succeeded "xxx…`},
		"fails once":       {failing(2, errors.New("busy")), "", time.Second, `started 1|retrying 1 busy|started 2|succeeded`},
		"fails": {
			fails, `,"retry":{"max_attempts":3,"backoff":"PT10S","multiplier":100,"max_backoff":"PT60S"}`, 70 * time.Second,
			`started 1|retrying 1 no answer|started 2|retrying 2 no answer|started 3|dead_lettered no answer`,
		},
		"permanent failure": {failing(9, gone), "", 0, `started 1|dead_lettered 410 (gone)`},
		"retry after": {
			failing(2, &actions.Failure{After: time.Minute, Err: errors.New("429")}), "", time.Minute,
			`started 1|retrying 1 429|started 2|succeeded`,
		},
		"hangs": {hangs, once, 5 * time.Minute, `started 1|dead_lettered timed out after 5m0s (timeout)`},
		"custom timeout": {
			hangs, once + `,"timeout":"PT1H"`, time.Hour, `started 1|dead_lettered timed out after 1h0m0s (timeout)`,
		},
		"panics": {
			func(context.Context, *actions.Task) ([]byte, error) { panic("help") }, once, 0,
			`started 1|dead_lettered action panicked: help (panic)`,
		},
		"goexit": {func(context.Context, *actions.Task) ([]byte, error) {
			runtime.Goexit()
			return nil, nil
		}, once, 0, `started 1|dead_lettered action exited without a result`},
		"resumes": {
			resumable, "", time.Second,
			`started 1|progressed one|retrying 1 busy|started 2|progressed two|succeeded {"after":"one"}`,
		},
	}
	synctest.Test(t, func(t *testing.T) {
		do := make(testActions)
		for name, c := range cases {
			do[name] = c.do
		}
		p := newTestPool(t, do)
		names := make(map[string]string) // by run ID
		for name, c := range cases {
			p.put(name, c.rule)
			names[p.fire(name, "", 1, true)[0]] = name
		}
		time.Sleep(2 * time.Hour)
		events := make(map[string][]string)
		for _, f := range p.runEvents() {
			events[f.RunID] = append(events[f.RunID], f.String())
		}
		for id, name := range names {
			c, run := cases[name], p.run(id)
			if took := run.UpdatedAt.Sub(run.CreatedAt); took < c.took || took > c.took+time.Second/10 {
				t.Errorf("%s: took %v, want %v", name, took, c.took)
			}
			got := strings.Join(events[id], "|")
			if i := strings.Index(c.events, "…"); i >= 0 {
				got = got[:min(i, len(got))] + "…"
			}
			if diff := cmp.Diff(c.events, got); diff != "" {
				t.Errorf("%s: events mismatch (-want +got)\n%s", name, diff)
			}
			for i, a := range run.Attempts {
				if a.Number != i+1 || a.Ended.Before(a.Started) {
					t.Errorf("%s: invalid attempt %d: %+v", name, i+1, a)
				}
			}
		}
	})
}

func (f runEvent) String() string {
	text := strings.TrimPrefix(f.Type, "run_")
	if f.Attempt > 0 {
		text += fmt.Sprint(" ", f.Attempt)
	}
	for _, more := range []string{f.Step, f.Error, string(f.Output)} {
		if more != "" {
			text += " " + more
		}
	}
	if f.Reason != "" {
		text += " (" + f.Reason + ")"
	}
	return text
}
