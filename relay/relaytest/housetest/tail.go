package housetest

import (
	"time"

	"hearth/relay/protocol"
	"hearth/relay/store"
)

// tail collects the segments that continue a stream.
type tail struct {
	after    *protocol.Cursor // the stored head; nil for a new stream
	stream   store.Stream     // includes the segments
	chain    *protocol.Chain
	segments []store.VerifiedSegment
}

func newTail(s store.Stream) *tail {
	t := &tail{stream: s, chain: protocol.NewChain(s.Head, s.Link)}
	if s.Head > 0 {
		t.after = &protocol.Cursor{Stream: s.Identity, Seq: s.Head, Link: s.Link}
	}
	return t
}

// add appends a segment with one entry. It copies data.
func (t *tail) add(written time.Time, data []byte) {
	s := &t.stream
	s.Head++
	s.Link = t.chain.Next(s.Epoch, data)
	s.Bytes += uint64(len(data))
	s.WrittenAt = written

	entry := protocol.Entry{Seq: s.Head, Epoch: s.Epoch, Link: s.Link, Data: data, EndsBatch: true}
	wire := entry.Append(make([]byte, 0, entry.Size()))
	segment := store.Segment{First: s.Head, Count: 1, Bytes: len(data), WrittenAt: written, Wire: wire}
	t.segments = append(t.segments, store.VerifiedSegment{Segment: segment})
}

// index gives the segments their dedup keys. v must have seen all earlier segments of the stream.
func (t *tail) index(v *store.ChainVerifier) error {
	for i, s := range t.segments {
		job, err := v.Take([]store.Segment{s.Segment})
		if err != nil {
			return err
		}
		t.segments[i].Keyed = job.Keyed
	}
	return nil
}

// request returns the request that stores the segments.
func (t *tail) request() store.Restore {
	segments := func(yield func(store.VerifiedSegment, error) bool) {
		for _, s := range t.segments {
			if !yield(s, nil) {
				return
			}
		}
	}
	return store.Restore{Stream: t.stream, After: t.after, Segments: segments}
}
