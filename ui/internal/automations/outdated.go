package automations

import (
	"context"
	"errors"
	"iter"

	"fyne.io/fyne/v2"

	"hearth/relay/admin"
	"hearth/relay/admin/outdated"
	"hearth/relay/admin/problem"
	"hearth/relay/browse"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
)

// maxHeldRuns is the largest page of runs. Older held runs are ignored, because the newest decide.
const maxHeldRuns = 1000

// findOutdated returns the tick of each run that is [outdated], by the run's index.
func findOutdated(ctx context.Context, owner admin.Owner, runs []admin.Run) (map[int]outdated.Tick, error) {
	held, err := owner.RuleRuns(ctx, problem.HeldQuery(maxHeldRuns))
	if err != nil {
		return nil, err
	}
	return outdated.Find(identify(runs), identify(held.Runs), tickReader(ctx, owner))
}

func identify(runs []admin.Run) []outdated.Run {
	list := make([]outdated.Run, len(runs))
	for i, run := range runs {
		list[i] = outdated.Run{Space: run.Space, Stream: run.Name, ID: run.ID, FiredAt: run.FiredAt}
	}
	return list
}

// tickReader reads the events that [outdated.Find] needs.
func tickReader(ctx context.Context, owner admin.Owner) outdated.Reader {
	return func(space, name string, after uint64) iter.Seq2[[]byte, error] {
		return func(yield func([]byte, error) bool) {
			stream, err := owner.Stream(ctx, admin.StreamRef{Space: space, Name: name})
			if errors.Is(err, admin.ErrNotFound) { // the retry reports it for each run
				return
			}
			if err != nil {
				yield(nil, err)
				return
			}

			q := browse.Query{Types: outdated.Types, After: after}
			for record, err := range browse.NewReader(owner, stream).Records(ctx, q, nil) {
				if !yield(record.Data, err) {
					return
				}
			}
		}
	}
}

// describeOutdated says that a retry has left out n runs, and how to resolve them.
func describeOutdated(n int) string {
	return format.Plural(n, "run was", "runs were") + " left out, because the rule has run, or may have run, at a later set time. " +
		"Select such a run to skip it, or to run it anyway."
}

// confirmOutdated calls retry, after a confirmation if the run is outdated. It does not ask if the
// stream is unreadable, so that a single run can always be retried.
func confirmOutdated(env *shell.Env, w fyne.Window, run admin.Run, retry func()) {
	env.RunAsync(func(ctx context.Context) (func(), error) {
		ticks, _ := findOutdated(ctx, env.Owner, []admin.Run{run})
		tick, isOutdated := ticks[0]
		if !isOutdated {
			return retry, nil
		}

		text := "This run is for “" + format.ShortenMiddle(tick.Schedule, format.MaxTitleLen) + "” on " + format.DateTime(tick.At) + ". " +
			"The rule has run, or may have run, at a later set time, so this run can switch a device back."
		return func() { shell.Confirm(w, "Run an outdated command?", text, "Run anyway", retry) }, nil
	}, func(error) {})
}
