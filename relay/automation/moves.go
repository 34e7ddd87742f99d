package automation

import (
	"context"
	"slices"
)

// StreamMovedType is the type of a [StreamMoved] event.
const StreamMovedType = "stream_moved"

// MoveReporter publishes [StreamMoved] events, and holds them back while nothing uses them.
type MoveReporter interface {
	// Watch publishes the held events, and holds no more at least until stop is called.
	Watch(ctx context.Context) (stop func())

	// Release publishes the held events.
	Release(ctx context.Context)
}

// WatchMoves announces a client that reads the given types of a stream, or all types if that is
// nil. Call it before reading, and call stop afterwards. It only affects [StreamMoved] events.
func (s *Service) WatchMoves(ctx context.Context, stream string, types []string) (stop func()) {
	readsMoves := stream == RelayStream && (types == nil || slices.Contains(types, StreamMovedType))
	if s.moves == nil || !readsMoves {
		return func() {}
	}
	return s.moves.Watch(ctx)
}

// releaseMoves precedes a command. A new rule would otherwise fire for moves before its time.
func (s *Service) releaseMoves(ctx context.Context, command any) {
	switch command.(type) {
	case InstallRule, UpdateRule:
		if s.moves != nil {
			s.moves.Release(ctx)
		}
	}
}
