package rulescmd

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"hearth/app/internal/attach"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/relay/automation"
	"hearth/relay/automation/rules"
)

// applyFlags implements both "rules apply" and "schedules apply".
type applyFlags struct {
	clientFlags
	Files  []string `arg:"" name:"file" type:"path" help:"Files to apply, or - for standard input."`
	Stream string   `help:"Stream for definitions that do not specify one." placeholder:"STREAM"`
	DryRun bool     `help:"Show the changes without applying them."`
	Force  bool     `help:"Apply a change even if a device may stay on, because an active state loses its end or a schedule drops its next tick."`
	JSON   bool     `help:"Print JSON."`
}

type rulesApplyCommand struct{ applyFlags }

// Help returns the detailed help text.
func (rulesApplyCommand) Help() string {
	return `Installs new rules and schedules and updates changed ones. Those not in the files are left alone; remove them with "hearth rules archive" or "hearth schedules delete". A dry run of each new or changed rule then shows a misspelled stream, type or device. The output lists each default that Hearth chooses, such as for an omitted safe_to_repeat or timezone; an installed definition keeps its values.

If a definition is invalid or a limit is exceeded, nothing changes. On a linked computer, --dry-run cannot tell whether the relay allows a rule's address, program, secret or channel. A rule whose condition or scope changed restarts at the end of its streams. A state rule keeps its states, and an absence rule keeps counting from the last matching event. A changed schedule restarts, so it does not tick for a time that has passed. If that drops the next tick of a rule that calls a device, the change needs --force.

Input: a file is YAML or JSON, in UTF-8 or in UTF-16 with a byte order mark. It has at most 4 MiB, and all definitions together have at most 16 MiB. A file holds one rule or schedule, a list, several documents, or an object with "rules" and "schedules" lists.

Examples:

  hearth rules apply door.yaml --stream house
  hearth rules apply --dry-run rules/*.yaml
  hearth rules show "restless door" | sed 's/PT10M/PT5M/' | hearth rules apply -`
}

// Values of planStep.Action.
const (
	installed = "installed"
	updated   = "updated"
	unchanged = "unchanged"
)

// planStep is the planned or applied change to one rule or schedule.
type planStep struct {
	Kind    string   `json:"kind"`
	Name    string   `json:"name"`
	Action  string   `json:"did"`
	Changed []string `json:"changed,omitempty"` // top-level fields that differ
	Reset   bool     `json:"anew,omitempty"`    // the rule's state is reset
	Version uint64   `json:"version,omitempty"` // rules only
	Summary string   `json:"summary"`           // the definition in words

	Defaults []rules.Default `json:"defaults,omitempty"` // chosen for omitted fields

	NextTick time.Time           `json:"next_tick,omitzero"`      // of a changed schedule
	Backlog  *automation.Backlog `json:"waiting,omitempty"`       // of a rule that the change enables
	Skips    bool                `json:"skips_waiting,omitempty"` // the rule does not fire for Backlog

	resetNote string   // what the reset means
	notes     []string // what else the change does
	def       *definition
	old       *rules.Rule     // the installed version of a changed rule; otherwise nil
	before    json.RawMessage // the installed definition; nil if there is none
	text      json.RawMessage // the definition to send; nil if unchanged
}

// Run applies the definitions in the files.
func (c applyFlags) Run(ctx context.Context, out io.Writer) error {
	all, err := c.loadDefinitions(c.Files, c.Stream)
	if cause.Has[terminal.ErrorList](err) {
		return cause.WithHint(err, "nothing was changed")
	}
	if err != nil {
		return err
	}
	return c.withClient(ctx, func(relay *client) error {
		plan, err := relay.plan(ctx, all)
		if err != nil {
			return err
		}
		all.printWarnings(os.Stderr) // after the plan, which refuses a new rule for some of them

		if !c.Force {
			if err := relay.checkEndsKept(ctx, plan); err != nil {
				return err
			}
			if err := relay.checkTicksKept(ctx, plan); err != nil {
				return err
			}
		}
		if err := relay.addEffects(ctx, os.Stderr, plan); err != nil {
			return err
		}

		if !c.DryRun {
			if err := relay.skipBacklogs(ctx, plan); err != nil {
				return err
			}
			if err := relay.commit(ctx, plan); err != nil {
				inEffect := slices.DeleteFunc(plan, func(s *planStep) bool { return s.Action != unchanged })
				return errors.Join(c.printPlan(out, inEffect), err)
			}
		}
		if err := c.printPlan(out, plan); err != nil {
			return err
		}

		if c.JSON {
			out = io.Discard
		}
		relay.testRules(ctx, out, os.Stderr, plan) // last, so that it does not delay the change
		return nil
	})
}

// plan compares the definitions with the installed ones and returns a step for each.
func (r *client) plan(ctx context.Context, all definitions) ([]*planStep, error) {
	known, err := r.existing(ctx)
	if err != nil {
		return nil, err
	}
	if err := all.checkCapacity(known); err != nil {
		return nil, cause.WithHint(err, "nothing was changed")
	}
	plan := make([]*planStep, len(all))
	var errs terminal.ErrorList
	for i, def := range all {
		before := known[def.kind()+" "+def.name]
		if err := def.resolveStreams(before); err != nil {
			errs = append(errs, def.errorAt([]string{"streams"}, err))
			continue
		}
		chosen, err := def.complete(before)
		if err != nil {
			errs = append(errs, def.validationErrors(err)...)
			continue
		}

		if plan[i], err = def.compare(before); err != nil {
			return nil, err
		}
		plan[i].Defaults = chosen
	}
	if len(errs) > 0 {
		return nil, cause.WithHint(errs, "nothing was changed")
	}
	return plan, nil
}

// existing returns the relay's rules and schedules, keyed by "kind name".
func (r *client) existing(ctx context.Context) (map[string]json.RawMessage, error) {
	var list []json.RawMessage
	if _, err := r.asOwner().get(ctx, "/rules", &list); err != nil {
		return nil, err
	}
	var schedules []automation.ScheduleStatus
	if _, err := r.get(ctx, "/schedules", &schedules); err != nil {
		return nil, err
	}
	known := make(map[string]json.RawMessage, len(list)+len(schedules))
	add := func(kind string, text json.RawMessage) error {
		var head ruleHead
		err := attach.DecodeResponse(text, &head)
		known[kind+" "+head.Name] = text
		return err
	}
	for _, text := range list {
		if err := add("rule", text); err != nil {
			return nil, err
		}
	}
	for _, s := range schedules {
		if err := add("schedule", s.Schedule); err != nil {
			return nil, err
		}
	}
	return known, nil
}

// resolveStreams copies unspecified streams from the existing definition.
func (def *definition) resolveStreams(before json.RawMessage) error {
	streams := &def.rule.Streams
	if def.Schedule {
		streams = &def.schedule.Streams
	}
	if *streams != nil {
		return nil
	}
	if before == nil {
		return errNoStreams
	}
	var head ruleHead
	err := json.Unmarshal(before, &head)
	*streams = head.Streams
	return err
}

// complete sets the omitted fields that depend on the existing definition or on this computer.
// It also checks a rule's spelling, which the relay does not see in the completed form.
func (def *definition) complete(before json.RawMessage) ([]rules.Default, error) {
	if def.Schedule {
		return def.schedule.Complete(def.JSON, before)
	}

	chosen := def.rule.Complete(def.JSON, before)
	return chosen, def.rule.CheckSpelling(def.JSON, before)
}

// compare returns the step that replaces before, which is nil for a new definition.
func (def *definition) compare(before json.RawMessage) (*planStep, error) {
	step := &planStep{Kind: def.kind(), Name: def.name, Action: unchanged, Summary: def.summary(), def: def, before: before}
	text, err := def.marshal()
	if err != nil || bytes.Equal(text, before) {
		return step, err
	}
	if before == nil {
		step.Action = installed
	} else {
		step.Action = updated
		if step.Changed, err = changedFields(before, text); err != nil {
			return nil, err
		}
	}
	step.text = text
	if def.Schedule || before == nil {
		return step, nil
	}
	old, err := rules.Parse(before)
	if err != nil {
		return nil, err
	}
	step.old = &old
	step.Reset = old.Definition() != def.rule.Definition()
	step.resetNote = describeReset(old, def.rule)
	return step, nil
}

// describeReset says what an edit does to a rule's state, or returns "".
func describeReset(old, next rules.Rule) string {
	carried := isState(old) && isState(next) && old.HasScopeOf(&next)
	losesStream := slices.ContainsFunc(old.Streams, func(name string) bool { return !slices.Contains(next.Streams, name) })

	switch {
	case old.FiresEnds() && (!carried || !next.FiresEnds()):
		return "states that are active now fire no end"
	case old.FiresEnds() && losesStream:
		return "states that are active in a removed stream fire no end"
	case old.Definition() == next.Definition():
		return ""
	case carried:
		return "carries its states over"
	case next.Waits() && !isState(next):
		return "counts from the last matching event"
	}
	return "resets state"
}

// marshal returns the definition with its defaults, as the relay stores it.
func (def *definition) marshal() ([]byte, error) {
	if def.Schedule {
		return def.schedule.MarshalJSON()
	}
	return def.rule.MarshalJSON()
}

// changedFields returns the names of the members of b whose values differ in a.
func changedFields(a, b []byte) (names []string, err error) {
	var before, after map[string]json.RawMessage
	if err := errors.Join(json.Unmarshal(a, &before), json.Unmarshal(b, &after)); err != nil {
		return nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(after)) {
		if !bytes.Equal(before[name], after[name]) {
			names = append(names, name)
		}
	}
	return names, nil
}

// printPlan prints the applied steps or, in a dry run, the planned ones.
func (c applyFlags) printPlan(out io.Writer, plan []*planStep) error {
	if c.JSON {
		return terminal.PrintJSON(out, plan)
	}
	t := terminal.NewTable(out)
	for _, a := range plan {
		action := a.Action
		if c.DryRun && action != unchanged {
			action = "would be " + action
		}
		var notes []string
		if len(a.Changed) > 0 {
			notes = append(notes, "changes "+strings.Join(a.Changed, ", "))
		}
		if a.resetNote != "" {
			notes = append(notes, a.resetNote)
		}
		line := strings.Join([]string{action, a.Kind, terminal.Printable(a.Name), strings.Join(notes, "; ")}, "\t")
		fmt.Fprintln(t, strings.TrimSuffix(line, "\t"))
	}
	for _, a := range plan {
		staysOff := len(a.Defaults) > 0 && !a.def.Schedule && !a.def.rule.Enabled
		if a.Action == unchanged && !staysOff {
			continue
		}

		fmt.Fprintln(t, terminal.Printable(a.Name+": "+a.Summary))
		for _, d := range a.Defaults {
			fmt.Fprintf(t, "  default %s: %v, so %s\n", d.Field, d.Value, d.Effect)
		}
		for _, note := range a.notes {
			fmt.Fprintln(t, " ", terminal.Printable(note))
		}
	}
	return t.Flush()
}
