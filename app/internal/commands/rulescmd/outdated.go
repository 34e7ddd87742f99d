package rulescmd

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"iter"
	"net/url"
	"strconv"

	"hearth/app/internal/attach"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
	"hearth/relay/admin/outdated"
	"hearth/relay/automation"
)

// leaveOutdated returns the runs that are not [outdated], and prints the others.
func (f automationFlags) leaveOutdated(ctx context.Context, out io.Writer, r *client, runs []automation.Run) (rest []automation.Run, err error) {
	held, err := runFilter{automationFlags: f, Held: true}.find(ctx, r, maxSelected)
	if err != nil {
		return nil, err
	}
	ticks, err := outdated.Find(identify(runs), identify(held), r.tickReader(ctx))
	if err != nil {
		return nil, cause.WithHint(err, "nothing was retried; select other runs with --stream, or pass their IDs")
	}

	for i, run := range runs {
		tick, isOutdated := ticks[i]
		if !isOutdated {
			rest = append(rest, run)
			continue
		}
		fmt.Fprintf(out, "%s %s is left out: it is for the tick %s of %s, and a later tick has succeeded or may have run before a restore\n",
			terminal.Printable(run.ID), terminal.Printable(run.Rule), escape.Quote(tick.Schedule), terminal.FormatTime(tick.At))
	}
	if len(rest) < len(runs) {
		fmt.Fprintln(out, `  to dismiss such a run, use "hearth runs skip ID"; to run it anyway, use "hearth runs retry ID"`)
	}
	return rest, nil
}

func identify(runs []automation.Run) []outdated.Run {
	list := make([]outdated.Run, len(runs))
	for i, run := range runs {
		list[i] = outdated.Run{Stream: run.Stream, ID: run.ID, FiredAt: run.FiredSeq}
	}
	return list
}

// tickReader reads the events that [outdated.Find] needs.
func (r *client) tickReader(ctx context.Context) outdated.Reader {
	return func(_, stream string, after uint64) iter.Seq2[[]byte, error] {
		return func(yield func([]byte, error) bool) {
			for next := strconv.FormatUint(after, 10); next != ""; {
				q := url.Values{"type": outdated.Types, "after_seq": {next}}
				var page []json.RawMessage
				header, err := r.get(ctx, attach.StreamPath(stream, "events")+"?"+q.Encode(), &page)
				if err != nil {
					yield(nil, err)
					return
				}

				for _, envelope := range page {
					if !yield(envelope, nil) {
						return
					}
				}
				next = attach.LinkParam(header, "next", "after_seq")
			}
		}
	}
}
