package rulescmd

import (
	"context"
	"encoding/json"
	"fmt"
	"io"

	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/relay/automation"
	"hearth/relay/automation/rules"
)

// ruleNames holds the arguments of commands that act on several rules.
type ruleNames struct {
	clientFlags
	Names []string `arg:"" name:"name" help:"Rule names."`
}

// each calls do for each rule and stops at the first error.
func (c ruleNames) each(ctx context.Context, do func(r *client, name string) error) error {
	return c.withClient(ctx, func(relay *client) error {
		for _, name := range c.Names {
			if err := do(relay, name); err != nil {
				return err
			}
		}
		return nil
	})
}

// activeRule returns the latest version of a rule, as the owner sees it, or an error if it is archived.
func (r *client) activeRule(ctx context.Context, name string) (ruleVersion, error) {
	latest, err := r.asOwner().rule(ctx, name)
	if err == nil && latest.Archived {
		err = cause.WithHint(fmt.Errorf("rule %q is archived", name), `print it with "hearth rules show" and reinstall it with "hearth rules apply"`)
	}
	return latest, err
}

// update stores a new version of a rule. A nonzero version must still be the latest.
func (r *client) update(ctx context.Context, rule rules.Rule, version uint64) (result automation.RuleVersionOutcome, err error) {
	text, err := json.Marshal(rule)
	if err != nil {
		return result, err
	}
	err = r.asOwner().sendCommand(ctx, rule.Streams[0], automation.UpdateRule{Type: "update_rule", Rule: text, ExpectedVersion: version}, &result)
	return result, err
}

type rulesArchiveCommand struct {
	ruleNames
	Reason string `help:"Reason to record in the rule's history." placeholder:"TEXT"`
	Force  bool   `help:"Archive the rule even if a device may stay on, because a state is active or its end waits."`
}

// Run archives rules.
func (c rulesArchiveCommand) Run(ctx context.Context, out io.Writer) error {
	cache := statusCache{} // only for the notes; the check needs the current status
	return c.each(ctx, func(r *client, name string) error {
		result, err := r.activeRule(ctx, name)
		if err != nil {
			return err
		}

		if !c.Force {
			if err := r.checkSwitchedOff(ctx, result.Rule); err != nil {
				return err
			}
		}

		active := r.stopNote(ctx, result.Rule, cache, "cancels", "")
		archive := automation.ArchiveRule{Type: "archive_rule", Rule: name, ExpectedVersion: result.Version, Reason: c.Reason}
		if err := r.asOwner().sendCommand(ctx, result.head.Streams[0], archive, new(automation.RuleVersionOutcome)); err != nil {
			return err
		}
		_, err = fmt.Fprintf(out, "%s is archived\n%s%s", terminal.Printable(name), active, archiveNote(result.Rule))
		return err
	})
}

// archiveNote returns a line about the ends that an archived state rule omits, or "".
func archiveNote(text json.RawMessage) string {
	rule, _ := rules.Parse(text) // an invalid rule does not run
	if rule.FiresEnds() {
		return "  states that are active now fire no end; if the rule has switched a device on, switch it off yourself\n"
	}
	return ""
}

type rulesReplayCommand struct {
	automationFlags
	Name   string `arg:"" help:"Rule name."`
	From   uint64 `help:"Start after this position (default: the start of the stream)." placeholder:"SEQ"`
	Refire bool   `help:"Fire again for every match and rerun the actions."`
}

// Help returns the detailed help text.
func (rulesReplayCommand) Help() string {
	return `Re-evaluates the stream to rebuild the rule's state without firing. With --refire, every match fires and its action runs again.

Examples:

  hearth rules replay "restless door"
  hearth rules replay "restless door" --stream house --from 1200 --refire`
}

// Run replays a stream through a rule.
func (c rulesReplayCommand) Run(ctx context.Context, out io.Writer) error {
	return c.withClient(ctx, func(relay *client) error {
		stream, err := c.singleStream(ctx, relay, c.Name)
		if err != nil {
			return err
		}
		replay := automation.ReplayRule{Type: "replay_rule", Rule: c.Name, FromSeq: c.From, Mode: automation.Rebuild}
		if c.Refire {
			replay.Mode = automation.Refire
		}
		var result automation.RuleOutcome
		if err := relay.sendCommand(ctx, stream, replay, &result); err != nil {
			return err
		}
		what := fmt.Sprintf("firing is suppressed through position %d", result.Progress.SilentThrough)
		if c.Refire {
			what = "matches fire again"
		}
		_, err = fmt.Fprintf(out, "%s is replaying %s after position %d; %s\n", terminal.Printable(c.Name), stream, result.Progress.Cursor, what)
		return err
	})
}
