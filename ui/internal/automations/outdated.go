package automations

import (
	"context"
	"iter"

	"hearth/internal/admin"
	"hearth/internal/browse"
	"hearth/internal/outdated"
	"hearth/relay/console"
	"hearth/ui/internal/format"
)

// withoutOutdated returns the runs that are not [outdated].
func withoutOutdated(ctx context.Context, owner admin.Owner, runs []console.Run) (rest []console.Run, err error) {
	asked := make([]outdated.Run, len(runs))
	for i, run := range runs {
		asked[i] = outdated.Run{Space: run.Space, Stream: run.Name, ID: run.ID, FiredAt: run.FiredAt}
	}
	ticks, err := outdated.Find(asked, tickReader(ctx, owner))

	for i, run := range runs {
		if _, isOutdated := ticks[i]; !isOutdated {
			rest = append(rest, run)
		}
	}
	return rest, err
}

// tickReader reads the events that [outdated.Find] needs.
func tickReader(ctx context.Context, owner admin.Owner) outdated.Reader {
	return func(space, name string, after uint64) iter.Seq2[[]byte, error] {
		return func(yield func([]byte, error) bool) {
			stream, err := owner.Stream(ctx, console.StreamRef{Space: space, Name: name})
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

// describeOutdated says that a retry has left out n runs, and what to do with them.
func describeOutdated(n int) string {
	return format.Plural(n, "run was", "runs were") + " left out, because the rule has since succeeded at a later set time. " +
		"Select such a run to skip it, or to retry it anyway."
}
