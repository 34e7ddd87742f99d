package adminservice

import (
	"context"

	"hearth/relay/admin"
)

// Entries implements [admin.Relay]. Reading _relay counts as a use of stream_moved.
func (svc *Service) Entries(ctx context.Context, ref admin.StreamRef, before uint64, limit int) ([]admin.Entry, error) {
	stop := svc.relay.Automation.WatchMoves(ctx, ref.Name, nil)
	defer stop()
	return svc.StoreView.Entries(ctx, ref, before, limit)
}

// Events implements [admin.EventLog], and counts like Entries.
func (svc *Service) Events(ctx context.Context, ref admin.StreamRef, q admin.EventQuery) (admin.EventList, error) {
	stop := svc.relay.Automation.WatchMoves(ctx, ref.Name, nil) // the list counts the events of all types
	defer stop()
	return svc.StoreView.Events(ctx, ref, q)
}
