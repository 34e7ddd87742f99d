package reflex

import (
	"context"

	"hearth/relay/store"
)

// isFetch reports whether a read or subscription goes to [Options.Fetched]. The owner only
// browses, and a client that omits the data only learns of entries.
func (s *Service) isFetch(c Caller, withoutData bool) bool {
	return s.fetched != nil && !c.Owner && !withoutData
}

// cursorOnly reports whether q asks for no events.
func (q Query) cursorOnly() bool {
	if q.Last != nil {
		return *q.Last == 0
	}
	return q.Limit != nil && *q.Limit == 0
}

// fetchReporter returns the function that receives a subscription's position. stream is zero if
// the stream does not exist yet.
func (s *Service) fetchReporter(ctx context.Context, f Follower, stream store.Stream) func(position uint64) {
	if !s.isFetch(f.Caller, f.WithoutData) {
		return func(uint64) {}
	}

	key := f.Caller.Key
	ref := store.Ref{Space: f.Caller.Space, Name: f.Stream}
	state := store.State{Stream: stream.Identity, Head: stream.Head}
	return func(position uint64) {
		if position == 0 {
			return
		}

		if !state.Exists() {
			created, err := s.store.Stream(ctx, ref)
			if err != nil {
				return // the next position tries again
			}
			state = store.State{Stream: created.Identity, Head: created.Head}
		}
		s.fetched(key, ref, state.Stream, position)
	}
}
