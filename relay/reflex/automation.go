package reflex

import (
	"context"
	"time"

	"hearth/relay/store"
)

// Operator executes commands on rules and schedules, or on runs.
type Operator interface {
	// Operate executes any command but [PublishCommand] and stores the result atomically
	// with its effect. It returns the outcome or, if the command ran before, the earlier
	// result. Use [Reject] to convert its errors.
	Operate(ctx context.Context, c Caller, command store.Command, payload any) (outcome, earlier []byte, err error)
}

// WorkQueue hands runs with the "worker" action to external programs. Use [Reject] to
// convert its errors.
type WorkQueue interface {
	// Claim leases the next ready run to a worker. It waits up to claim.Wait and returns
	// nil if there is none.
	Claim(ctx context.Context, c Caller, stream string, claim Claim) (*Work, error)

	// Report applies a worker's Heartbeat, Checkpoint, Completion or Breakdown. It
	// returns the lease's new expiry, or zero if the lease has ended.
	Report(ctx context.Context, c Caller, stream, run string, payload any) (lease time.Time, err error)
}

// RuleInspector evaluates rules against stored events without side effects.
type RuleInspector interface {
	// Explain reports how a rule handled an event.
	Explain(ctx context.Context, c Caller, stream, rule string, seq uint64) (Explanation, error)

	// Rehearse dry-runs a rule, which need not be installed.
	Rehearse(ctx context.Context, c Caller, stream string, r DryRunRequest) (DryRunResult, error)
}

// Automations holds the components that execute rules and schedules.
type Automations struct {
	Rules    Operator // rules and schedules
	Runs     Operator
	Workshop WorkQueue
	Analyst  RuleInspector
}

// disabledAutomation is the WorkQueue and RuleInspector of a service without automations.
type disabledAutomation struct{}

var errAutomationDisabled = &Rejection{Type: InvalidState, Message: "automations are disabled on this relay"}

// Claim implements [WorkQueue].
func (disabledAutomation) Claim(context.Context, Caller, string, Claim) (*Work, error) {
	return nil, errAutomationDisabled
}

// Report implements [WorkQueue].
func (disabledAutomation) Report(context.Context, Caller, string, string, any) (time.Time, error) {
	return time.Time{}, errAutomationDisabled
}

// Explain implements [RuleInspector].
func (disabledAutomation) Explain(context.Context, Caller, string, string, uint64) (Explanation, error) {
	return Explanation{}, errAutomationDisabled
}

// Rehearse implements [RuleInspector].
func (disabledAutomation) Rehearse(context.Context, Caller, string, DryRunRequest) (DryRunResult, error) {
	return DryRunResult{}, errAutomationDisabled
}
