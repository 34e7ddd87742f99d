package reflex

import (
	"cmp"

	"hearth/relay/guard"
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
}

// Service handles reflexr.v1 requests for all transports. It is safe for concurrent use.
type Service struct {
	store       Store
	caused      func(store.Ref, Causation)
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
		store: o.Store, caused: o.Caused,
		schemas: &schemaCache{store: o.Store, spaces: make(map[string]map[string]*schemaEntry)},
		feeds:   &feedRegistry{store: o.Store, hub: o.Hub, pages: o.Pages},
	}
}

// Automate attaches the automation components. It is separate from New because they
// publish through the service. Call it before using the service.
func (s *Service) Automate(a Automations) { s.automations = a }

// Workshop returns the work queue. Without automations, the queue rejects every call.
func (s *Service) Workshop() WorkQueue {
	return cmp.Or[WorkQueue](s.automations.Workshop, disabledAutomation{})
}

// Analyst returns the rule inspector. Without automations, the inspector rejects every
// call.
func (s *Service) Analyst() RuleInspector {
	return cmp.Or[RuleInspector](s.automations.Analyst, disabledAutomation{})
}
