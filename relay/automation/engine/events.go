package engine

import (
	"fmt"
	"time"

	"hearth/internal/base/escape"
	"hearth/relay/automation"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// reactor is the actor of the events that evaluation generates.
var reactor = automation.Actor{Kind: automation.System, Name: "reactor"}

// Event types that evaluation generates; see [automation.ReservedEvents].
const (
	ruleFired   = "rule_fired"
	ruleErrored = "rule_errored"
	ruleReset   = "rule_reset"
	ruleDue     = "rule_due"
)

func firedEvent(stream, rule string, f rules.Firing) (store.ReservedEvent, error) {
	event := automation.RuleFired{Rule: rule, Scope: f.Scope, ScopeKey: f.ScopeKey, FiringID: f.ID, Matched: f.Matched, Active: f.Active}
	return automation.NewReservedEvent(stream, reactor, ruleFired, event, f.Chain, &automation.Causation{FiringID: f.ID, RunID: f.ID, Depth: f.Depth + 1})
}

// newRun returns the pending run for a firing.
func newRun(ref store.Ref, r *rules.Rule, f rules.Firing) (store.RuleRun, error) {
	scope, err := automation.PlainJSON(f.Scope)
	if err != nil {
		return store.RuleRun{}, fmt.Errorf("encoding run scope: %w", err)
	}
	return store.RuleRun{
		Ref: ref, ID: f.ID, Rule: r.Name, ScopeKey: f.ScopeKey, Scope: scope, FiredSeq: f.Seq, Matched: f.Matched,
		Chain: f.Chain, Depth: f.Depth, Status: store.Pending, Active: f.Active, CausedAt: time.UnixMicro(f.Cause).UTC(),
		Ordered: r.Ordering == rules.OrderScope, Blocks: r.OnDeadLetter == rules.Block,
	}, nil
}

// erroredEvent returns a rule_errored event that inherits the causation and correlation
// ID of e.
func erroredEvent(stream, rule string, e *envelope, f rules.Failure) (store.ReservedEvent, error) {
	return automation.NewReservedEvent(stream, reactor, ruleErrored, automation.RuleErrored{Rule: rule, Seq: f.Seq, Error: reasonOf(f)}, e.Chain, e.cause)
}

// reasonOf returns the failure's reason, truncated for storage.
func reasonOf(f rules.Failure) string {
	return escape.Truncate(f.Reason, store.MaxRunText)
}

func dueEvent(stream, rule string, at int64) (store.ReservedEvent, error) {
	return automation.NewReservedEvent(stream, reactor, ruleDue, automation.RuleDue{Rule: rule, At: time.UnixMicro(at).UTC()}, "", nil)
}
