package rulescmd

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/dustin/go-humanize/english"

	"hearth/app/internal/terminal"
	"hearth/relay/automation"
	"hearth/relay/automation/rules"
)

type rulesEnableCommand struct {
	ruleNames
	CatchUp bool `xor:"backlog" help:"Fire for the events that arrived while the rule was off."`
	FromNow bool `xor:"backlog" help:"Skip those events, even if the rule would catch up."`
}

// Help returns the detailed help text.
func (rulesEnableCommand) Help() string {
	return `A rule starts from now: it does not fire for the events that arrived while it was off. A state that has ended meanwhile still fires its end, and paused runs resume.

Some rules catch up instead, because skipping would lose an alarm, an "off" or work: absences, alerts for states, rules for ticks, and rules with the action worker or publish.

Examples:

  hearth rules enable "restless door"
  hearth rules enable "new order" --catch-up`
}

// Run enables the rules.
func (c rulesEnableCommand) Run(ctx context.Context, out io.Writer) error {
	return c.each(ctx, func(r *client, name string) error {
		note, err := c.enable(ctx, r, name)
		if err != nil {
			return err
		}
		_, err = fmt.Fprintf(out, "%s is on\n%s", terminal.Printable(name), note)
		return err
	})
}

// enable enables a rule. It returns a line about the waiting events, or "".
func (c rulesEnableCommand) enable(ctx context.Context, r *client, name string) (note string, err error) {
	latest, err := r.activeRule(ctx, name)
	if err != nil {
		return "", err
	}
	if latest.head.Enabled && c.FromNow {
		return "  it was already on, so no events were skipped\n", nil
	}

	rule, err := rules.Parse(latest.Rule)
	if err != nil {
		return "", err
	}
	var backlog automation.Backlog
	if _, err := r.get(ctx, rulePath(name)+"/backlog", &backlog); err != nil {
		return "", err
	}

	waits := backlog != automation.Backlog{}
	catchesUp := c.CatchUp || rule.CatchesUp()
	skips := c.FromNow || waits && !catchesUp // skipping also restarts a count or a sequence
	if skips {
		if err := r.skipBacklog(ctx, latest.head); err != nil {
			return "", err
		}
	}

	if waits {
		note = c.describe(backlog, skips)
	}
	return note, r.setEnabled(ctx, latest, true)
}

func (c rulesEnableCommand) describe(backlog automation.Backlog, skipped bool) string {
	count := formatBacklog(backlog)
	switch {
	case skipped:
		return "  skipped " + count + "\n"
	case c.CatchUp:
		return "  catching up on " + count + "\n"
	}
	return "  catching up on " + count + "; to skip waiting events, enable with --from-now\n"
}

func formatBacklog(backlog automation.Backlog) string {
	count := english.Plural(int(backlog.Events), "waiting event", "waiting events")
	if backlog.Partial {
		return "at least " + count
	}
	return count
}

// skipBacklog makes a rule pass the waiting events of all its streams without firing.
func (r *client) skipBacklog(ctx context.Context, rule ruleHead) error {
	skip := automation.ReplayRule{Type: "replay_rule", Rule: rule.Name, Mode: automation.Skip}
	for _, stream := range rule.Streams {
		err := r.asOwner().sendCommand(ctx, stream, skip, new(automation.RuleOutcome))
		if err != nil && !isNotFound(err, "stream") {
			return err
		}
	}
	return nil
}

// isNotFound reports whether the relay has answered that an entity of the given kind is missing.
func isNotFound(err error, entity string) bool {
	rejection, ok := errors.AsType[*automation.Rejection](err)
	return ok && rejection.Type == automation.NotFound && rejection.Entity == entity
}

type rulesDisableCommand struct{ ruleNames }

// Run disables the rules, up to the first that fails. It reports them afterwards, because the relay
// returns the statuses of all rules of a stream at once.
func (c rulesDisableCommand) Run(ctx context.Context, out io.Writer) error {
	return c.withClient(ctx, func(r *client) error {
		disabled, failure := r.disable(ctx, c.Names)

		cache := statusCache{}
		for i, latest := range disabled {
			note := r.stopNote(ctx, latest.Rule, cache, "pauses", staysOn)
			if _, err := fmt.Fprintf(out, "%s is off\n%s", terminal.Printable(c.Names[i]), note); err != nil {
				return errors.Join(failure, err)
			}
		}
		return failure
	})
}

// disable disables rules in order. It returns the earlier versions of the rules that are off, also with an error.
func (r *client) disable(ctx context.Context, names []string) (disabled []ruleVersion, err error) {
	for _, name := range names {
		latest, err := r.activeRule(ctx, name)
		if err != nil {
			return disabled, err
		}
		if err := r.setEnabled(ctx, latest, false); err != nil {
			return disabled, err
		}
		disabled = append(disabled, latest)
	}
	return disabled, nil
}

// setEnabled enables or disables a rule, unless it has changed since the given version.
func (r *client) setEnabled(ctx context.Context, latest ruleVersion, on bool) error {
	if latest.head.Enabled == on {
		return nil
	}
	rule, err := rules.Parse(latest.Rule)
	if err != nil {
		return err
	}

	rule.Enabled = on
	_, err = r.update(ctx, rule, latest.Version)
	return err
}
