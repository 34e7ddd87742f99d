package relay

import (
	"context"

	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// resumingStore lets the rule engine mark the end of a sleep before any other event is written.
// That event would fire every deadline that passed during the sleep.
type resumingStore struct {
	*sqlite.Store
	automation *automation
}

// eventStore returns the store for everything that writes events, except the rule engine.
func (r *Relay) eventStore() resumingStore { return resumingStore{r.store, &r.automation} }

// Publish implements [store.Store].
func (s resumingStore) Publish(ctx context.Context, p store.Publish) (store.Publication, error) {
	s.automation.engine.Resume(ctx)
	return s.Store.Publish(ctx, p)
}

// React implements [store.Store].
func (s resumingStore) React(ctx context.Context, r store.Reaction) (store.Reacted, error) {
	s.automation.engine.Resume(ctx)
	return s.Store.React(ctx, r)
}
