package rulescmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"slices"

	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/relay/automation"
)

// deadLetterFilter holds the flags that select dead letters.
type deadLetterFilter struct {
	automationFlags
	Rule string `help:"Only dead letters of this rule." placeholder:"RULE"`
}

// find returns up to limit matching dead letters, newest first.
func (f deadLetterFilter) find(ctx context.Context, r *client, limit int) ([]automation.DeadLetter, error) {
	q := url.Values{}
	if f.Rule != "" {
		q.Set("rule", f.Rule)
	}

	list, err := listAll[automation.DeadLetter](ctx, r, f.listPath("dead-letters"), q, limit)
	for i := range list {
		list[i].Stream = cmp.Or(f.Stream, list[i].Stream)
	}
	return list, err
}

type rulesDeadLettersCommand struct {
	deadLetterFilter
	Limit uint `help:"Maximum number to list." default:"20"`
	JSON  bool `help:"Print JSON."`
}

// Help returns the detailed help text.
func (rulesDeadLettersCommand) Help() string {
	return `A dead letter is a run that failed permanently or an event that a rule could not evaluate. To clear it, retry, skip or cancel the run, or acknowledge the failed evaluation.`
}

// Run lists dead letters.
func (c rulesDeadLettersCommand) Run(ctx context.Context, out io.Writer) error {
	return c.withClient(ctx, func(relay *client) error {
		list, err := c.find(ctx, relay, int(c.Limit))
		if err != nil {
			return err
		}
		const head = "NUMBER\tSINCE\tRULE\tSTREAM\tEVENT\tRUN\tERROR"
		return terminal.PrintList(out, c.JSON, list, c.emptyMessage("dead letters"), head, func(t io.Writer, l automation.DeadLetter) {
			run := cmp.Or(l.RunID, new("-"))
			fmt.Fprintf(t, "%d\t%s\t%s\t%s\t%d\t%s\t%s\n", l.Number, terminal.FormatTime(l.At), terminal.Printable(l.Rule),
				l.Stream, l.Seq, terminal.Printable(*run), truncateError(&l.Error))
		})
	})
}

type rulesAcknowledgeCommand struct {
	deadLetterFilter
	All     bool     `help:"Acknowledge all failed evaluations."`
	Numbers []uint64 `arg:"" optional:"" name:"number" help:"Dead letter numbers; omit with --all or --rule."`
}

// selected returns the dead letters given by number and records missing ones in result.
// Without numbers it returns all failed evaluations; the run commands clear failed runs.
func (c rulesAcknowledgeCommand) selected(ctx context.Context, r *client, result *bulkResult) ([]automation.DeadLetter, error) {
	list, err := c.find(ctx, r, maxSelected)
	if err != nil {
		return nil, err
	}
	if len(c.Numbers) == 0 {
		return slices.DeleteFunc(list, func(l automation.DeadLetter) bool { return l.RunID != nil }), nil
	}
	list = slices.DeleteFunc(list, func(l automation.DeadLetter) bool { return !slices.Contains(c.Numbers, l.Number) })
	for _, n := range c.Numbers {
		if !slices.ContainsFunc(list, func(l automation.DeadLetter) bool { return l.Number == n }) {
			result.rejected = append(result.rejected, automationError(&automation.Rejection{
				Type: automation.NotFound, Entity: "dead letter", Message: fmt.Sprintf("dead letter %d not found", n),
			}))
		}
	}
	return list, nil
}

// Run acknowledges dead letters. A rejection does not stop the remaining ones.
func (c rulesAcknowledgeCommand) Run(ctx context.Context, out io.Writer) error {
	switch {
	case c.All && len(c.Numbers) > 0:
		return errors.New("specify dead letter numbers or --all, not both")
	case len(c.Numbers) == 0 && !c.All && c.Rule == "":
		return cause.New("no dead letters specified", `pass numbers from "hearth rules dead-letters", or use --all or --rule`)
	}
	return c.withClient(ctx, func(relay *client) error {
		t := bulkResult{singular: "dead letter", plural: "dead letters"}
		list, err := c.selected(ctx, relay, &t)
		if err != nil {
			return err
		}
		if len(list)+len(c.Numbers) == 0 {
			_, err := fmt.Fprintln(out, c.emptyMessage("matching dead letters"))
			return err
		}
		for _, l := range list {
			ack := automation.AcknowledgeDeadLetter{Type: "acknowledge_dead_letter", Number: l.Number}
			err := relay.sendCommand(ctx, l.Stream, ack, new(automation.DeadLetterOutcome))
			if err == nil {
				fmt.Fprintf(out, "%d acknowledged\n", l.Number)
			}
			if err := t.record(fmt.Sprint(l.Number), err); err != nil {
				return t.finish(out, err)
			}
		}
		return t.finish(out, nil)
	})
}
