package reflex

import (
	"context"

	"hearth/relay/store"
)

// Store is the part of [store.Store] that a Service uses.
type Store interface {
	Publish(ctx context.Context, p store.Publish) (store.Publication, error)
	Settle(ctx context.Context, c store.Command, result []byte) (first []byte, err error)

	Page(ctx context.Context, r store.Read) (store.Page, error)
	Back(ctx context.Context, ref store.Ref, before uint64, limit int) ([]store.Record, error)
	Stream(ctx context.Context, ref store.Ref) (store.Stream, error)
	Record(ctx context.Context, ref store.Ref, seq uint64) (store.Record, error)

	Types(ctx context.Context, space string) ([]store.Type, error)
	PutType(ctx context.Context, t store.Type) error
	DropType(ctx context.Context, space, name string) error

	Rules(ctx context.Context, space string) (list []store.Rule, revision uint64, err error)
	RuleHistory(ctx context.Context, space, rule string, before uint64, limit int) ([]store.Rule, error)
	Standing(ctx context.Context, ref store.Ref) (store.Standing, error)
	Watched(ctx context.Context) ([]store.Ref, error)
	RuleRun(ctx context.Context, ref store.Ref, id string) (store.RuleRun, error)
	RuleRuns(ctx context.Context, ref store.Ref, f store.RunFilter, limit int) ([]store.RuleRun, error)
	Letters(ctx context.Context, ref store.Ref, f store.LetterFilter, limit int) ([]store.Letter, error)
	Schedules(ctx context.Context, space string) ([]store.Schedule, error)
}
