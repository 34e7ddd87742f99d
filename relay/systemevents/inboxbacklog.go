package systemevents

import "context"

// CatchUpAlerts reads as many events as one call to [Inbox.Alerts] does, and reports
// whether the backlog is done.
func (b *Inbox) CatchUpAlerts(ctx context.Context) (done bool, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()

	before := b.unsaved
	if err := b.update(ctx); err != nil {
		return false, err
	}
	return b.unsaved-before < maxInboxScan, nil
}
