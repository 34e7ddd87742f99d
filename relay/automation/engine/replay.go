package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"hearth/relay/automation"
	"hearth/relay/store"
)

// Replay is a request to evaluate a rule again over part of a stream.
type Replay struct {
	store.Ref
	Rule   string
	From   uint64           // start after this position
	Refire bool             // fire again; otherwise only rebuild the state
	Skip   bool             // instead of From and Refire: pass the events that wait for the rule, without firing
	Actor  automation.Actor // recorded in the rule_reset event

	// Command, if not nil, makes the replay idempotent. Result then encodes its result.
	Command *store.Command
	Result  func(store.Progress) []byte
}

// ReplayRangeError reports that a replay would start beyond the head of the stream.
type ReplayRangeError struct {
	From uint64
	Head uint64
}

func (e *ReplayRangeError) Error() string {
	return fmt.Sprintf("the stream ends at %d: cannot replay from %d", e.Head, e.From)
}

// RuleStreamError reports that a rule does not apply to a stream.
type RuleStreamError struct {
	store.Ref
	Rule string
}

func (e *RuleStreamError) Error() string {
	return fmt.Sprintf("rule %.100q does not apply to stream %q", e.Rule, e.Name)
}

// Replay resets the rule and returns its new progress. Evaluation continues in the
// background. If the command has already run, Replay only returns its earlier result.
//
// The error is a *ReplayRangeError, a *RuleStreamError, a *store.NotFoundError if the
// stream does not exist, or an error of UpdateAutomation.
func (e *Engine) Replay(ctx context.Context, r Replay) (progress store.Progress, earlier []byte, err error) {
	if _, _, err := e.replayTarget(ctx, r); err != nil {
		return progress, nil, err // avoid creating an evaluator for a stream without rules
	}
	e.mu.Lock()
	v := e.evaluator(r.Ref)
	e.mu.Unlock()
	v.waitingReplays.Add(1)
	v.mu.Lock()
	defer v.mu.Unlock()
	v.waitingReplays.Add(-1)
	for stale := 0; ; stale++ {
		progress, earlier, err = v.replay(ctx, r)
		conflict, ok := errors.AsType[*store.StaleError](err)
		if !ok || stale == maxStale {
			return progress, earlier, err
		}
		if conflict.What == "rules" {
			if err := e.reload(ctx, r.Space); err != nil {
				return progress, nil, err
			}
		}
	}
}

func (v *evaluator) replay(ctx context.Context, r Replay) (progress store.Progress, earlier []byte, err error) {
	set, rule, err := v.engine.replayTarget(ctx, r)
	if err != nil {
		return progress, nil, err
	}
	status, err := v.engine.store.Standing(ctx, v.ref)
	if err != nil {
		return progress, nil, fmt.Errorf("reading rule progress: %w", err)
	}
	switch {
	case status.Head == 0:
		return progress, nil, &store.NotFoundError{Ref: v.ref}
	case r.From > status.Head:
		return progress, nil, &ReplayRangeError{From: r.From, Head: status.Head}
	}
	var was store.Progress
	for _, row := range status.Rules {
		if row.Rule == r.Rule {
			was = row.Progress
		}
	}
	next, err := v.planReplay(ctx, r, rule, was)
	if err != nil {
		return progress, nil, err
	}
	update := store.AutomationUpdate{
		Ref: v.ref, Revision: set.revision, Stream: &store.StreamProgress{Was: status.Cursor, Now: status.Cursor}, Command: r.Command,
	}
	states, err := next.record(&update, r.Actor, reasonReplayed)
	if err != nil {
		return progress, nil, err
	}
	m := activeRule{version: rule, progress: next.progress}
	progress = m.storedProgress(status.Cursor)
	progress.InStep = progress.InStep && rule.active()
	update.Rules = []store.RuleProgress{{Rule: r.Rule, Was: was, Now: progress, DropStates: true, States: states}}
	if r.Command != nil {
		update.Result = func(store.AutomationResult) []byte { return r.Result(progress) }
	}
	done, err := v.engine.store.UpdateAutomation(ctx, update)
	if err != nil || done.Earlier != nil {
		return progress, done.Earlier, err
	}
	v.engine.clearCorrupt(v.ref, r.Rule)
	rule.statuses.Delete(v.ref.Name)
	v.unload()
	v.wake()
	return progress, nil, nil
}

// planReplay returns the start of the generation that r asks for.
func (v *evaluator) planReplay(ctx context.Context, r Replay, rule *version, was store.Progress) (*reset, error) {
	stream, err := v.engine.store.Stream(ctx, v.ref)
	if err != nil {
		return nil, err
	}

	next := &reset{engine: v.engine, stream: stream, rule: rule, previousProgress: was}
	if r.Skip {
		err = next.skip(ctx)
	} else {
		err = next.replay(ctx, r.From, r.Refire)
	}
	return next, err
}

// replayTarget returns the rule to replay and checks that it applies to the stream.
func (e *Engine) replayTarget(ctx context.Context, r Replay) (*ruleset, *version, error) {
	set, err := e.current(ctx, r.Space)
	if err != nil {
		return nil, nil, err
	}
	rule := set.rules[r.Rule]
	switch {
	case rule == nil || rule.Archived:
		return nil, nil, &store.UnknownRuleError{Name: r.Rule}
	case rule.err != nil:
		return nil, nil, rule.err
	case !slices.Contains(rule.spec.Streams, r.Name):
		return nil, nil, &RuleStreamError{Ref: r.Ref, Rule: r.Rule}
	}
	return set, rule, nil
}
