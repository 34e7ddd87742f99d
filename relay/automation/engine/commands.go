package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"hearth/relay/automation"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// request is a rule, schedule or dead-letter command in progress.
type request struct {
	*Engine
	store.Ref // the stream that received the command; only the space for Apply
	actor     automation.Actor
	command   *store.Command
}

// Operate implements [automation.Operator] for all commands except those about runs. The
// caller must have authorized the command.
func (e *Engine) Operate(ctx context.Context, c automation.Caller, command store.Command, cmd any) (outcome, earlier []byte, err error) {
	e.Resume(ctx)
	o := &request{Engine: e, Space: command.Space, Name: command.Stream, actor: c.Actor, command: &command}
	switch cmd := cmd.(type) {
	case automation.InstallRule:
		return o.install(ctx, cmd)
	case automation.UpdateRule:
		return o.update(ctx, cmd)
	case automation.ArchiveRule:
		return o.archive(ctx, cmd)
	case automation.ReplayRule:
		return o.replayRule(ctx, cmd)
	case automation.PutSchedule:
		return o.putSchedule(ctx, cmd)
	case automation.DropSchedule:
		return o.dropSchedule(ctx, cmd)
	case automation.AcknowledgeDeadLetter:
		return o.acknowledge(ctx, cmd)
	}
	return nil, nil, fmt.Errorf("unsupported command type %T", cmd)
}

// commit applies r together with the command's result, which render builds.
func (o *request) commit(ctx context.Context, r store.AutomationUpdate, render func(store.AutomationResult) any) (outcome, earlier []byte, err error) {
	r.Ref, r.Command = o.Ref, o.command
	r.Result = func(done store.AutomationResult) []byte {
		_, result := automation.Outcome(render(done))
		return result
	}
	done, err := o.store.UpdateAutomation(ctx, r)
	if err != nil || done.Earlier != nil {
		return nil, done.Earlier, err
	}
	outcome, _ = automation.Outcome(render(done))
	return outcome, nil, nil
}

func (o *request) replayRule(ctx context.Context, cmd automation.ReplayRule) (outcome, earlier []byte, err error) {
	render := func(p store.Progress) any {
		return automation.RuleOutcome{Type: "rule", Rule: cmd.Rule, Progress: automation.RuleProgress{
			Cursor: p.Cursor, Generation: p.Generation, SilentThrough: p.SilentThrough,
		}}
	}
	progress, earlier, err := o.Replay(ctx, Replay{
		Ref: o.Ref, Rule: cmd.Rule, From: cmd.FromSeq, Refire: cmd.Mode == automation.Refire, Skip: cmd.Mode == automation.Skip,
		Actor: o.actor, Command: o.command,
		Result: func(p store.Progress) []byte {
			_, result := automation.Outcome(render(p))
			return result
		},
	})
	if err != nil || earlier != nil {
		return nil, earlier, replayRejection(cmd.Rule, err)
	}
	outcome, _ = automation.Outcome(render(progress))
	return outcome, nil, nil
}

// replayRejection converts an error of Replay to a rejection where possible.
func replayRejection(rule string, err error) error {
	if rangeErr, ok := errors.AsType[*ReplayRangeError](err); ok {
		return invalidField("from_seq", "out_of_range", rangeErr.Error())
	}
	if _, ok := errors.AsType[*RuleStreamError](err); ok {
		return &automation.Rejection{Type: automation.InvalidState, Message: err.Error()}
	}
	if invalid, ok := errors.AsType[*rules.InvalidError](err); ok {
		return invalidState("stored rule %.100q is invalid; update it first: %v", rule, invalid)
	}
	return err
}

// acknowledge dismisses the dead letter of an event.
func (o *request) acknowledge(ctx context.Context, cmd automation.AcknowledgeDeadLetter) (outcome, earlier []byte, err error) {
	outcome, earlier, err = o.commit(ctx, store.AutomationUpdate{Settled: []uint64{cmd.Number}}, func(store.AutomationResult) any {
		return automation.DeadLetterOutcome{Type: "dead_letter", Number: cmd.Number}
	})
	if _, ofRun := errors.AsType[*store.StaleError](err); ofRun {
		err = invalidState("dead letter %d belongs to a run: retry, skip or cancel the run", cmd.Number)
	}
	return outcome, earlier, err
}

func invalidState(format string, args ...any) error {
	return &automation.Rejection{Type: automation.InvalidState, Message: fmt.Sprintf(format, args...)}
}

// invalidField returns a validation rejection for one member of the command.
func invalidField(member, kind, msg string) error {
	invalid := automation.FieldError{Loc: []string{"command", member}, Msg: msg, Type: kind}
	return &automation.Rejection{Type: automation.ValidationFailed, Message: invalid.Error(), Errors: []automation.FieldError{invalid}}
}

// invalidSpec returns the rejection for an invalid rule or schedule, with locations
// relative to the command.
func invalidSpec(invalid *rules.InvalidError) error {
	r := automation.Reject(invalid)
	for i := range r.Errors {
		r.Errors[i].Loc = slices.Insert(r.Errors[i].Loc, 0, "command")
	}
	r.Message = r.Errors[0].Error()
	return r
}

// resolveStreams deduplicates and validates stream names. Nil means the command's stream.
// If strict is set, existing opaque streams are errors.
func (o *request) resolveStreams(ctx context.Context, streams []string, strict bool) (unique []string, invalid []rules.FieldError) {
	if streams == nil {
		if o.Name == "" {
			return nil, []rules.FieldError{{Loc: []string{"streams"}, Msg: "required field is missing", Type: "missing"}}
		}
		streams = []string{o.Name}
	}
	for i, name := range streams {
		reason := ""
		if !automation.ValidStream(name) {
			reason = "invalid stream name"
		} else if strict && o.isOpaque(ctx, name) {
			reason = fmt.Sprintf("stream %q holds opaque entries, not events", name)
		}
		if reason != "" {
			invalid = append(invalid, rules.FieldError{Loc: []string{"streams", fmt.Sprint(i)}, Msg: reason, Type: "stream"})
		}
		if !slices.Contains(unique, name) {
			unique = append(unique, name)
		}
	}
	return unique, invalid
}

// isOpaque reports whether the stream exists and is not an event stream.
func (o *request) isOpaque(ctx context.Context, name string) bool {
	s, err := o.store.Stream(ctx, store.Ref{Space: o.Space, Name: name})
	return err == nil && s.Kind != store.Events
}
