package automation

import (
	"context"

	"hearth/internal/data/seal"
	"hearth/relay/store"
)

// isFetch reports whether a read or subscription goes to [Options.Fetched]. The owner only
// browses, and a client that omits the data only learns of entries.
func (s *Service) isFetch(c Caller, withoutData bool) bool {
	return s.fetched != nil && !c.Owner && !c.Browses && !withoutData
}

// cursorOnly reports whether q asks for no events.
func (q Query) cursorOnly() bool {
	if q.Last != nil {
		return *q.Last == 0
	}
	return q.Limit != nil && *q.Limit == 0
}

// isKeyLookup reports whether q is a read by which a command unlocks an encrypted stream, perhaps
// only to write. It reads the first entry, and for a changed passphrase searches backward to that
// entry. The protocol cannot mark these reads, so the range identifies them.
func (s *Service) isKeyLookup(ctx context.Context, ref store.Ref, q Query) bool {
	onlyFirst := q.Before == 2
	backToFirst := q.After == 1 && q.Before > 0 && q.Last != nil
	if !onlyFirst && !backToFirst {
		return false
	}

	first, err := s.store.Back(ctx, ref, 2, 1)
	if err != nil || len(first) == 0 {
		return false
	}
	_, err = seal.ParseKeyEntry(first[0].Data)
	return err == nil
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
