package automation

import (
	"context"

	"hearth/relay/guard"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// Options configures a [Service].
type Options struct {
	Store Store
	Hub   Hub
	Pages guard.Room // memory budget for subscribers' store reads

	// Caused, if not nil, is called before a run, or a caller acting for it, publishes to
	// a stream. It must not block.
	Caused func(ref store.Ref, by Causation)

	// Moves, if not nil, learns of the clients that read [StreamMoved] events.
	Moves MoveReporter

	// Fetched, if not nil, receives the position up to which a client has read or followed a
	// stream, with the ID of its access key. It must not block.
	Fetched func(key string, ref store.Ref, stream protocol.Identity, position uint64)

	// Presented must be set with Fetched. It receives the cursor, without its link, from which such a
	// client reads or follows, and whether entries follow that cursor.
	Presented func(ctx context.Context, key string, ref store.Ref, c protocol.Cursor, behind bool)
}

// Service handles reflexr.v1 requests for all transports. It is safe for concurrent use.
type Service struct {
	store       Store
	caused      func(store.Ref, Causation)
	moves       MoveReporter
	fetched     func(string, store.Ref, protocol.Identity, uint64)
	presented   func(context.Context, string, store.Ref, protocol.Cursor, bool)
	schemas     *schemaCache
	feeds       *feedRegistry
	automations Automations
}

// New returns a service.
func New(o Options) *Service {
	if o.Caused == nil {
		o.Caused = func(store.Ref, Causation) {}
	}
	return &Service{
		store: o.Store, caused: o.Caused, moves: o.Moves, fetched: o.Fetched, presented: o.Presented,
		schemas: &schemaCache{store: o.Store, spaces: make(map[string]map[string]*schemaEntry)},
		feeds:   &feedRegistry{store: o.Store, hub: o.Hub, pages: o.Pages},
	}
}

// Automate attaches the automation components. It is separate from New because they
// publish through the service. Call it before using the service.
func (s *Service) Automate(a Automations) { s.automations = a }

// WorkQueue returns the work queue.
func (s *Service) WorkQueue() WorkQueue { return s.automations.WorkQueue }

// Inspector returns the rule inspector.
func (s *Service) Inspector() RuleInspector { return s.automations.Inspector }

// Store is the part of [store.Store] that a Service uses.
type Store interface {
	Publish(ctx context.Context, p store.Publish) (store.Publication, error)
	SaveResult(ctx context.Context, c store.Command, result []byte) (first []byte, err error)

	Page(ctx context.Context, r store.Read) (store.Page, error)
	Back(ctx context.Context, ref store.Ref, before uint64, limit int) ([]store.Record, error)
	Stream(ctx context.Context, ref store.Ref) (store.Stream, error)
	Record(ctx context.Context, ref store.Ref, seq uint64) (store.Record, error)

	Types(ctx context.Context, space string) ([]store.Type, error)
	PutType(ctx context.Context, t store.Type) error
	DropType(ctx context.Context, space, name string) error

	Rules(ctx context.Context, space string) (list []store.Rule, revision uint64, err error)
	RuleHistory(ctx context.Context, space, rule string, before uint64, limit int) ([]store.Rule, error)
	StandingOf(ctx context.Context, ref store.Ref, rule string) (store.Standing, error)
	Watched(ctx context.Context) ([]store.Ref, error)
	RuleRun(ctx context.Context, ref store.Ref, id string) (store.RuleRun, error)
	RuleRuns(ctx context.Context, ref store.Ref, f store.RunFilter, limit int) ([]store.RuleRun, error)
	DeadLetters(ctx context.Context, ref store.Ref, f store.DeadLetterFilter, limit int) ([]store.DeadLetter, error)
	Schedules(ctx context.Context, space string) ([]store.Schedule, error)
}
