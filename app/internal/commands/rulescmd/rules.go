// Package rulescmd implements the rules, runs, schedules, hooks, jobs, channels, secrets and
// allowlist commands.
package rulescmd

import (
	"context"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"

	"hearth/app/internal/attach"
	"hearth/app/internal/terminal"
	"hearth/relay/automation"
	"hearth/relay/automation/describe"
	"hearth/relay/automation/rules"
)

// Rules is the "hearth rules" command group.
type Rules struct {
	Apply       rulesApplyCommand       `cmd:"" help:"Create or update rules and schedules from files."`
	List        rulesListCommand        `cmd:"" default:"withargs" help:"List rules and their status in each stream (default)."`
	Show        rulesShowCommand        `cmd:"" help:"Print a rule's definition."`
	Test        rulesTestCommand        `cmd:"" help:"Dry-run the rules in a file against existing events."`
	Explain     rulesExplainCommand     `cmd:"" help:"Explain how a rule evaluated an event."`
	Enable      rulesEnableCommand      `cmd:"" help:"Enable rules, and evaluate or skip the events they missed."`
	Disable     rulesDisableCommand     `cmd:"" help:"Disable rules and pause their runs. New events wait until the rules are enabled again."`
	Archive     rulesArchiveCommand     `cmd:"" help:"Archive rules and cancel their unfinished runs."`
	Replay      rulesReplayCommand      `cmd:"" help:"Re-evaluate a stream with a rule."`
	DeadLetters rulesDeadLettersCommand `cmd:"" help:"List failed runs and failed evaluations."`
	Acknowledge rulesAcknowledgeCommand `cmd:"" help:"Acknowledge failed evaluations."`
}

// Help returns the detailed help text.
func (Rules) Help() string {
	return `A rule runs an action when events in a stream match a condition. Rules are written in YAML or JSON, stored by the relay, and take effect without a restart.

Examples:

  hearth rules test door.yaml --stream house
  hearth rules apply door.yaml --stream house
  hearth rules list
  hearth rules explain "restless door" 17`
}

type rulesListCommand struct {
	automationFlags
	JSON bool `help:"Print JSON."`
}

// streamRuleStatus is the --json form of a rule's status in one stream.
type streamRuleStatus struct {
	Stream string `json:"stream_id"`
	automation.RuleStatus
}

// Run lists the rules.
func (c rulesListCommand) Run(ctx context.Context, out io.Writer) error {
	return c.withClient(ctx, func(relay *client) error {
		streams, err := c.streams(ctx, relay)
		if err != nil {
			return err
		}
		all := []streamRuleStatus{}
		for _, stream := range streams {
			var list []automation.RuleStatus
			if _, err := relay.get(ctx, attach.StreamPath(stream, "rules"), &list); err != nil {
				return err
			}
			for _, status := range list {
				all = append(all, streamRuleStatus{stream, status})
			}
		}
		const empty, head = `No rules. Create them with "hearth rules apply".`, "RULE\tSTREAM\tSTATUS\tLAG\tRUNS\tDEAD LETTERS\tLAST FIRED"
		err = terminal.PrintList(out, c.JSON, all, empty, head, func(t io.Writer, status streamRuleStatus) {
			fired := "-" // the rule may have fired before a restore
			if status.LastFiredAt != nil {
				fired = terminal.FormatTime(*status.LastFiredAt)
			}
			fmt.Fprintf(t, "%s\t%s\t%s\t%d\t%s\t%d\t%s\n", terminal.Printable(status.Rule), status.Stream, formatState(status.RuleStatus), status.Lag,
				formatUnfinished(status.Waiting, status.Running), status.DeadLetters, fired)
		})
		if !c.JSON {
			printRuleNotes(out, all)
		}
		return err
	})
}

// printRuleNotes prints what is too long for the table: the active scopes, and the warnings.
func printRuleNotes(out io.Writer, all []streamRuleStatus) {
	for _, status := range all {
		if active := status.Active; active != nil && !slices.Contains(active.Keys, rules.UnscopedKey) {
			fmt.Fprintf(out, "%s is %s\n", terminal.Printable(status.Rule), activeIn(status.Stream, active))
		}
	}
	for _, status := range all {
		if status.Warning != "" {
			terminal.PrintWarning(out, fmt.Sprintf("%s in %s: %s", status.Rule, status.Stream, status.Warning))
		}
	}
}

// formatState formats the STATUS column.
func formatState(status automation.RuleStatus) string {
	switch status.Absence {
	case automation.AbsenceWaiting:
		return "on, waiting for the first event"
	case automation.AbsenceArmed:
		return "on, due " + terminal.FormatTime(status.Due)
	case automation.AbsenceOverdue:
		return "on, overdue"
	}

	text := onOff(status.Enabled)
	if status.Active != nil {
		text += ", active"
	}
	if !status.Due.IsZero() { // a state is about to start or end
		text += ", pending until " + terminal.FormatTime(status.Due)
	}
	return text
}

func onOff(on bool) string {
	if on {
		return "on"
	}
	return "off"
}

// formatUnfinished formats the numbers of running and waiting runs.
func formatUnfinished(waiting, running int) string {
	var parts []string
	if running > 0 {
		parts = append(parts, fmt.Sprintf("%d running", running))
	}
	if waiting > 0 {
		parts = append(parts, fmt.Sprintf("%d waiting", waiting))
	}
	if len(parts) == 0 {
		return "-"
	}
	return strings.Join(parts, ", ")
}

type rulesShowCommand struct {
	clientFlags
	Name    string `arg:"" help:"Rule name."`
	History bool   `help:"Print all versions as separate documents, newest first."`
	JSON    bool   `help:"Print JSON, including version, time and author."`
}

// Help returns the detailed help text.
func (rulesShowCommand) Help() string {
	return `Prints the complete rule, including defaults. You can edit the output and apply it again.

Examples:

  hearth rules show "restless door" > door.yaml
  hearth rules show "restless door" | sed 's/PT10M/PT5M/' | hearth rules apply -`
}

// maxHistory limits the number of versions printed, far above what a user reads.
const maxHistory = 10_000

// Run prints a rule.
func (c rulesShowCommand) Run(ctx context.Context, out io.Writer) error {
	return c.withClient(ctx, func(relay *client) error {
		var versions []automation.RuleVersion
		var err error
		if c.History {
			versions, err = listAll[automation.RuleVersion](ctx, relay, rulePath(c.Name)+"/history", url.Values{}, maxHistory)
		} else {
			versions = make([]automation.RuleVersion, 1)
			_, err = relay.get(ctx, rulePath(c.Name), &versions[0])
		}
		switch {
		case err != nil:
			return err
		case c.JSON && c.History:
			return terminal.PrintJSON(out, versions)
		case c.JSON:
			return terminal.PrintJSON(out, versions[0])
		}
		for i, v := range versions {
			text, err := rules.ToYAML(v.Rule)
			if err != nil {
				return err
			}
			if i > 0 {
				fmt.Fprintln(out, "---")
			}
			fmt.Fprintf(out, "# Version %d%s, %s.\n", v.Version, archivedSuffix(v), terminal.FormatTime(v.At))
			if rule, err := rules.Parse(v.Rule); err == nil {
				fmt.Fprintf(out, "# %s\n", terminal.Printable(describe.Rule(rule)))
			}
			if _, err := out.Write(text); err != nil {
				return err
			}
		}
		return nil
	})
}

// archivedSuffix returns the note for an archived version, or "".
func archivedSuffix(v automation.RuleVersion) string {
	switch {
	case !v.Archived:
		return ""
	case v.Reason == nil:
		return ", archived"
	}
	return ", archived: " + terminal.Printable(*v.Reason)
}
