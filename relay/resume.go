package relay

import (
	"context"
	"errors"

	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// resumingStore lets the rule engine mark the end of a downtime before any other event is written.
// That event would fire every deadline that passed during the downtime.
type resumingStore struct {
	*sqlite.Store
	automation *automations
}

// eventStore returns the store for everything that writes events, except the rule engine.
func (r *Relay) eventStore() resumingStore { return resumingStore{r.store, &r.automation} }

// Publish implements [store.Store].
func (s resumingStore) Publish(ctx context.Context, p store.Publish) (store.Publication, error) {
	s.automation.engine.Resume(ctx)
	published, err := s.Store.Publish(ctx, p)
	if _, full := errors.AsType[*store.FullError](err); full {
		s.automation.engine.NoteLostEvent()
	}
	return published, err
}

// UpdateAutomation implements [store.Store].
func (s resumingStore) UpdateAutomation(ctx context.Context, r store.AutomationUpdate) (store.AutomationResult, error) {
	s.automation.engine.Resume(ctx)
	return s.Store.UpdateAutomation(ctx, r)
}
