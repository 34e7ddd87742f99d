package consoleservice

import (
	"context"

	"hearth/relay/console"
)

// Entries implements [console.Relay]. Reading _relay counts as a use of stream_moved.
func (svc *Service) Entries(ctx context.Context, ref console.StreamRef, before uint64, limit int) ([]console.Entry, error) {
	stop := svc.relay.Reflex.WatchMoves(ctx, ref.Name, nil)
	defer stop()
	return svc.StoreView.Entries(ctx, ref, before, limit)
}

// Events implements [console.EventLog], and counts like Entries.
func (svc *Service) Events(ctx context.Context, ref console.StreamRef, q console.EventQuery) (console.EventList, error) {
	stop := svc.relay.Reflex.WatchMoves(ctx, ref.Name, nil) // the list counts the events of all types
	defer stop()
	return svc.StoreView.Events(ctx, ref, q)
}
