package runs

import (
	"context"
	"time"

	"hearth/relay/automation"
	"hearth/relay/automation/actions"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// Store is the subset of [store.Store] that the pool uses.
type Store interface {
	automation.RuleHistory

	UpdateAutomation(ctx context.Context, r store.AutomationUpdate) (store.AutomationResult, error)
	PruneRuns(ctx context.Context, r store.Retention) (pruned int, err error)

	Record(ctx context.Context, ref store.Ref, seq uint64) (store.Record, error)
	ScopeState(ctx context.Context, ref store.Ref, rule, scope string) (store.ScopeState, error)
	RuleRun(ctx context.Context, ref store.Ref, id string) (store.RuleRun, error)
	RuleRuns(ctx context.Context, ref store.Ref, f store.RunFilter, limit int) ([]store.RuleRun, error)
	DueRuns(ctx context.Context, d store.Due) (list []store.RuleRun, next time.Time, err error)
	UnfinishedRuns(ctx context.Context) ([]store.Unfinished, error)
	Leases(ctx context.Context, before time.Time, limit int) ([]store.RuleRun, error)
}

// Rules looks up rules. The engine implements it.
type Rules interface {
	// Rule returns the newest version of a rule and whether it is archived. The error is
	// a *store.UnknownRuleError if it does not exist, and a *rules.InvalidError if it is
	// invalid.
	Rule(ctx context.Context, space, name string) (rule *rules.Rule, archived bool, err error)
}

// Actions executes rule actions.
type Actions interface {
	// Do executes a task and returns optional JSON output. It must return soon after ctx
	// is done. An *actions.Failure adds a reason and retry hints to an error.
	Do(ctx context.Context, task *actions.Task) (output []byte, err error)
}
