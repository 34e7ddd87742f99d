package admin

import "context"

// Publisher publishes events as the relay's owner.
type Publisher interface {
	// PublishEvent appends an event, a JSON object with a "type", and returns its
	// position. It creates a missing stream. Its errors are suitable for users.
	PublishEvent(ctx context.Context, stream StreamRef, event string) (position uint64, err error)
}
