package engine

import (
	"context"
	"time"

	"hearth/relay/store"
)

// Store is the subset of [store.Store] that the engine uses.
type Store interface {
	Page(ctx context.Context, r store.Read) (store.Page, error)
	Stream(ctx context.Context, ref store.Ref) (store.Stream, error)
	Record(ctx context.Context, ref store.Ref, seq uint64) (store.Record, error)

	UpdateAutomation(ctx context.Context, r store.AutomationUpdate) (store.AutomationResult, error)
	UpdateAutomations(ctx context.Context, updates []store.AutomationUpdate) ([]store.AutomationResult, error)
	Rules(ctx context.Context, space string) (list []store.Rule, revision uint64, err error)
	RulesSince(ctx context.Context, space string, since uint64) (list []store.Rule, revision uint64, err error)
	RuleHistory(ctx context.Context, space, rule string, before uint64, limit int) ([]store.Rule, error)
	Standing(ctx context.Context, ref store.Ref) (store.Standing, error)
	StandingOf(ctx context.Context, ref store.Ref, rule string) (store.Standing, error)
	Progress(ctx context.Context, ref store.Ref, rule string) (p store.Progress, found bool, err error)
	UnfinishedRuns(ctx context.Context) ([]store.Unfinished, error)
	ScopeState(ctx context.Context, ref store.Ref, rule, scope string) (store.ScopeState, error)
	EachState(ctx context.Context, ref store.Ref, rule string, visit func(store.ScopeState) bool) error
	DueStates(ctx context.Context, ref store.Ref, rule string, at time.Time, limit int) ([]store.ScopeState, error)
	Schedules(ctx context.Context, space string) ([]store.Schedule, error)
}

// Hub is the subset of [store.Hub] that the engine uses.
type Hub interface {
	Subscribe(refs ...store.Ref) *store.Subscription
}
