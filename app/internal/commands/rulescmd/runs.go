package rulescmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/url"

	"github.com/dustin/go-humanize"

	"hearth/app/internal/attach"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/relay/automation"
)

// Runs is the "hearth runs" command group.
type Runs struct {
	List   runsListCommand   `cmd:"" default:"withargs" help:"List runs, newest first (default)."`
	Show   runsShowCommand   `cmd:"" help:"Print a run with its attempts."`
	Retry  runsRetryCommand  `cmd:"" help:"Retry runs now."`
	Skip   runsSkipCommand   `cmd:"" help:"Skip runs, unblocking later runs in the same scope."`
	Cancel runsCancelCommand `cmd:"" help:"Cancel waiting or running runs."`
}

// Help returns the detailed help text.
func (Runs) Help() string {
	return `Each time a rule fires, it starts a run. The run is retried until it succeeds, or until it fails permanently and becomes a dead letter.

The exit code is 1 if the relay refuses to retry, skip or cancel one of several runs. The command still handles the other runs.

Examples:

  hearth runs list --status dead_lettered
  hearth runs show fir_0123456789abcdef
  hearth runs retry fir_0123456789abcdef
  hearth runs retry --all --rule "restless door"
  hearth runs retry --held                   # after a restore`
}

// runFilter holds the flags that select runs.
type runFilter struct {
	automationFlags
	Rule   string   `help:"Only runs of this rule." placeholder:"RULE"`
	Scope  string   `help:"Only runs in this scope (the value the rule groups events by)." placeholder:"VALUE"`
	Status []string `help:"Only runs with this status: pending, running, retrying, succeeded, dead_lettered, skipped or cancelled; repeatable." placeholder:"STATUS"`
	Held   bool     `help:"Only runs held after a restore, which wait to be retried or skipped."`
}

// find returns up to limit matching runs, newest first.
func (f runFilter) find(ctx context.Context, r *client, limit int) ([]automation.Run, error) {
	q := url.Values{"status": f.Status}
	if f.Rule != "" {
		q.Set("rule", f.Rule)
	}
	if f.Scope != "" {
		q.Set("scope", f.Scope)
	}
	if f.Held {
		q.Set("held", "true")
	}

	list, err := listAll[automation.Run](ctx, r, f.listPath("runs"), q, limit)
	for i := range list {
		list[i].Stream = cmp.Or(f.Stream, list[i].Stream)
	}
	return list, err
}

type runsListCommand struct {
	runFilter
	Limit uint `help:"Maximum number to list." default:"20"`
	JSON  bool `help:"Print JSON."`
}

// Run lists runs.
func (c runsListCommand) Run(ctx context.Context, out io.Writer) error {
	return c.withClient(ctx, func(relay *client) error {
		list, err := c.find(ctx, relay, int(c.Limit))
		if err != nil {
			return err
		}
		const head = "RUN\tRULE\tSTREAM\tSCOPE\tFIRED\tSTATUS\tATTEMPTS\tERROR"
		return terminal.PrintList(out, c.JSON, list, c.emptyMessage("matching runs"), head, func(t io.Writer, run automation.Run) {
			if run.Status == "skipped" && run.Error == nil { // it may have expired
				run.Error = run.Reason
			}
			fmt.Fprintf(t, "%s\t%s\t%s\t%s\t%s\t%s\t%d\t%s\n",
				terminal.Printable(run.ID), terminal.Printable(run.Rule), run.Stream, formatScope(run.ScopeKey),
				formatFired(run.CreatedAt, run.Active), formatStatus(run), run.AttemptCount, truncateError(run.Error))
		})
	})
}

// formatStatus returns a run's status and whether it is held.
func formatStatus(run automation.Run) string {
	if run.Held {
		return run.Status + ", held"
	}
	return run.Status
}

// maxErrorRunes limits the error column of a table.
const maxErrorRunes = 80

// truncateError shortens an optional error message for a table.
func truncateError(text *string) string {
	if text == nil {
		return ""
	}
	runes := []rune(terminal.Printable(*text))
	if len(runes) > maxErrorRunes {
		return string(runes[:maxErrorRunes]) + "…"
	}
	return string(runes)
}

// findRun looks up a run by ID in the selected streams. It fails if several have the ID.
func (f automationFlags) findRun(ctx context.Context, r *client, id string) (run automation.Run, err error) {
	stream := f.Stream
	if stream == "" && id != "" {
		list, err := listAll[automation.Run](ctx, r, "/runs", url.Values{"id": {id}}, maxSelected)
		if err != nil {
			return run, err
		}
		if len(list) > 1 {
			err := fmt.Errorf("%d streams have a run %q, such as %s and %s", len(list), id, list[0].Stream, list[1].Stream)
			return run, cause.WithHint(err, "choose the stream with --stream")
		}
		if len(list) == 1 {
			stream = list[0].Stream
		}
	}
	if stream == "" {
		return run, &automation.Rejection{Type: automation.NotFound, Entity: "run", Message: fmt.Sprintf("there is no run %q", id)}
	}

	_, err = r.get(ctx, attach.StreamPath(stream, "runs/"+url.PathEscape(id)), &run)
	run.Stream = stream
	return run, err
}

type runsShowCommand struct {
	automationFlags
	ID         string `arg:"" help:"Run ID."`
	Checkpoint bool   `help:"Print only the latest checkpoint."`
	JSON       bool   `help:"Print JSON."`
}

// Run prints a run.
func (c runsShowCommand) Run(ctx context.Context, out io.Writer) error {
	return c.withClient(ctx, func(relay *client) error {
		run, err := c.findRun(ctx, relay, c.ID)
		if err != nil {
			return err
		}
		if c.Checkpoint {
			if _, err := relay.get(ctx, attach.StreamPath(run.Stream, "runs/"+url.PathEscape(c.ID)+"?checkpoint=whole"), &run); err != nil {
				return err
			}
			if run.Checkpoint == nil {
				return fmt.Errorf("run %s has no checkpoint", c.ID)
			}
			return terminal.PrintJSON(out, run.Checkpoint.State)
		}
		if c.JSON {
			return terminal.PrintJSON(out, run)
		}
		return printRun(out, run)
	})
}

func printRun(out io.Writer, run automation.Run) error {
	t := terminal.NewTable(out)
	fmt.Fprintf(t, "run\t%s\n", terminal.Printable(run.ID))
	fmt.Fprintf(t, "rule\t%s\n", terminal.Printable(run.Rule))
	fmt.Fprintf(t, "stream\t%s\n", run.Stream)
	fmt.Fprintf(t, "scope\t%s\n", formatScope(run.ScopeKey))
	fmt.Fprintf(t, "fired\t%s at %d\n", formatFired(run.CreatedAt, run.Active), run.FiredSeq)
	fmt.Fprintf(t, "matched\t%s\n", formatPositions(run.Matched))
	fmt.Fprintf(t, "status\t%s\n", formatStatus(run))
	if run.NextAttemptAt != nil {
		fmt.Fprintf(t, "next attempt\t%s\n", terminal.FormatTime(*run.NextAttemptAt))
	}
	if run.Step != nil {
		fmt.Fprintf(t, "last step\t%s\n", terminal.Printable(*run.Step))
	}
	if run.Reason != nil {
		fmt.Fprintf(t, "reason\t%s\n", terminal.Printable(*run.Reason))
	}
	if run.Checkpoint != nil {
		fmt.Fprintf(t, "checkpoint\t%s: %s\n", humanize.Bytes(uint64(run.Checkpoint.Size)), terminal.Printable(run.Checkpoint.Summary))
	}
	if output := string(run.Output); output != "" && output != "null" {
		fmt.Fprintf(t, "output\t%s\n", terminal.Printable(output))
	}
	if err := t.Flush(); err != nil || len(run.Attempts) == 0 {
		return err
	}
	fmt.Fprintln(t, "\nATTEMPT\tSTARTED\tENDED\tERROR")
	for _, a := range run.Attempts {
		ended := "-"
		if a.EndedAt != nil {
			ended = terminal.FormatTime(*a.EndedAt)
		}
		message := cmp.Or(a.Error, a.Reason, new(string))
		fmt.Fprintf(t, "%d\t%s\t%s\t%s\n", a.Attempt, terminal.FormatTime(a.StartedAt), ended, terminal.Printable(*message))
	}
	return t.Flush()
}
