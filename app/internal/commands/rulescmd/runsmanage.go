package rulescmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/relay/automation"
	"hearth/relay/store"
)

// runSelection holds the arguments of commands that act on several runs.
type runSelection struct {
	runFilter
	All bool     `help:"Select all dead-lettered runs; for cancel, also waiting and running ones."`
	IDs []string `arg:"" optional:"" name:"id" help:"Run IDs; omit with --all, --status or --held."`
}

// maxSelected limits one bulk command. Only a long-neglected backlog is larger.
const maxSelected = 100_000

// check rejects an empty or ambiguous selection.
func (c runSelection) check() error {
	switch {
	case c.All && len(c.IDs) > 0:
		return errors.New("specify run IDs or --all, not both")
	case len(c.IDs) == 0 && !c.All && len(c.Status) == 0 && !c.Held:
		return cause.New("no runs specified", `pass IDs from "hearth runs list", or use --all, --status or --held`)
	}
	return nil
}

// selected returns the runs given by ID and records missing ones in result. Without IDs
// it returns the runs that match the flags, in processing order.
func (c runSelection) selected(ctx context.Context, r *client, command any, result *bulkResult) (runs []automation.Run, err error) {
	for _, id := range c.IDs {
		run, err := c.findRun(ctx, r, id)
		if err == nil {
			runs = append(runs, run)
		} else if err := result.record(id, err); err != nil {
			return nil, err
		}
	}
	if len(c.IDs) > 0 {
		return runs, nil
	}
	if c.All && len(c.Status) == 0 && !c.Held {
		c.Status = []string{store.DeadLettered.String()}
		if _, cancel := command.(automation.CancelRun); cancel {
			c.Status = append(c.Status, store.Pending.String(), store.Running.String(), store.Retrying.String())
		}
	}
	runs, err = c.find(ctx, r, maxSelected)
	if _, retry := command.(automation.RetryRun); retry {
		slices.Reverse(runs) // oldest first; skip and cancel go newest first, so that no blocked run starts
	}
	return runs, err
}

// each sends a command for each run. A rejection does not stop the remaining ones.
func (c runSelection) each(ctx context.Context, out io.Writer, command func(id string) any) error {
	if err := c.check(); err != nil {
		return err
	}
	return c.withClient(ctx, func(relay *client) error {
		result := bulkResult{singular: "run", plural: "runs"}
		runs, err := c.selected(ctx, relay, command(""), &result)
		if err != nil {
			return err
		}
		if len(runs)+len(c.IDs) == 0 {
			_, err := fmt.Fprintln(out, c.emptyMessage("matching runs"))
			return err
		}

		if _, retry := command("").(automation.RetryRun); retry && len(c.IDs) == 0 {
			runs, err = c.leaveOutdated(ctx, out, relay, runs)
			if err != nil {
				return err
			}
		}
		for _, run := range runs {
			var outcome automation.RunOutcome
			err := relay.sendCommand(ctx, run.Stream, command(run.ID), &outcome)
			if err == nil {
				fmt.Fprintf(out, "%s %s is %s\n", terminal.Printable(run.ID), terminal.Printable(run.Rule), outcome.Run.Status)
			}
			if err := result.record(run.ID, err); err != nil {
				return result.finish(out, err)
			}
		}
		return result.finish(out, nil)
	})
}

type runsRetryCommand struct{ runSelection }

// Help returns the detailed help text.
func (runsRetryCommand) Help() string {
	return `Without IDs, the command leaves out the run of a tick if a later tick has succeeded in the same rule, stream and scope. So a failed "on" cannot follow its "off". Skip such a run, or retry it by its ID.`
}

// Run retries the selected runs.
func (c runsRetryCommand) Run(ctx context.Context, out io.Writer) error {
	return c.each(ctx, out, func(id string) any { return automation.RetryRun{Type: "retry_run", RunID: id} })
}

type runsSkipCommand struct {
	runSelection
	Reason string `help:"Reason to record with the runs." placeholder:"TEXT"`
}

// Run skips the selected runs.
func (c runsSkipCommand) Run(ctx context.Context, out io.Writer) error {
	return c.each(ctx, out, func(id string) any { return automation.SkipRun{Type: "skip_run", RunID: id, Reason: c.Reason} })
}

type runsCancelCommand struct {
	runSelection
	Reason string `help:"Reason to record with the runs." placeholder:"TEXT"`
}

// Run cancels the selected runs.
func (c runsCancelCommand) Run(ctx context.Context, out io.Writer) error {
	return c.each(ctx, out, func(id string) any { return automation.CancelRun{Type: "cancel_run", RunID: id, Reason: c.Reason} })
}
