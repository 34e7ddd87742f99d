package automation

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

// RuleOperator is the [Operator] of rules and schedules.
type RuleOperator interface {
	Operator

	// Apply creates or updates all of the definitions, or none.
	Apply(ctx context.Context, c Caller, d Definitions) (Applied, error)

	// StreamRules lists the unarchived rules that watch a stream, sorted by name. It includes
	// every stored rule of the space that is invalid, because such a rule's streams are unknown.
	// If only is not empty, it omits the rules with other names.
	StreamRules(ctx context.Context, ref store.Ref, only string) ([]store.Rule, error)

	// RuleHealth returns the health of a rule in a stream, given the time of its last
	// firing there. The result is zero for an unknown rule, and has only Active for a disabled rule.
	RuleHealth(ctx context.Context, ref store.Ref, rule string, lastFired time.Time) (RuleHealth, error)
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

	// DryRun dry-runs a rule, which need not be installed.
	DryRun(ctx context.Context, c Caller, stream string, r DryRunRequest) (DryRunResult, error)

	// Backlog counts the events that wait for a disabled rule; see [Service.Backlog].
	Backlog(ctx context.Context, c Caller, rule string, next []byte) (Backlog, error)
}

// Automations holds the components that execute rules and schedules.
type Automations struct {
	Rules     RuleOperator
	Runs      Operator
	WorkQueue WorkQueue
	Inspector RuleInspector
}
