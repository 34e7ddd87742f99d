package foldersync

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"hearth/app/internal/folders/flowcontrol"
	"hearth/relay/client"
	"hearth/relay/protocol"
)

const (
	spanSize = 4 << 20 // bytes that one request reads on a fast connection

	// forcedShare is how many times smaller a span is if it exceeds the connection's memory.
	forcedShare = 4
)

// span is adjacent pieces of a blob, or the chunks of an entry, which one request reads.
type span struct {
	at      place
	pieces  []piece
	damaged bool // the blob is known to be

	buffer  *flowcontrol.Buffer // nil if it is small, or exceeds the budget
	entered chan struct{}       // closed when the request is sent
	data    [][]byte            // by piece; nil for a corrupt one
	err     error
}

// fetch downloads and verifies chunks, each once and in any order. The data is valid until deliver returns.
//
// A blob holds the pieces of many files, so one flipped bit must not cost the whole blob. Each piece
// is authenticated by itself, which lets fetch use the sound pieces of a damaged blob. A chunk without
// a readable copy is left out and is no error, so that the other files still arrive. The caller must
// check which chunks it got.
func (r *replica) fetch(ctx context.Context, hashes []hash, deliver func(hash, []byte) error) error {
	for len(hashes) > 0 {
		spans, err := r.planSpans(hashes)
		if err != nil {
			return err
		}
		if r.index.format() == format1 {
			return r.readEntries(ctx, spans, deliver)
		}

		// A chunk that has failed may have another copy.
		if hashes, err = r.readSpans(ctx, spans, deliver); err != nil {
			return err
		}
	}
	return nil
}

// planSpans returns a span for each chunk. They are sorted by their blob or entry, in the order
// of first use.
func (r *replica) planSpans(hashes []hash) ([]*span, error) {
	var singles []*span
	rank := make(map[place]int)
	container := func(s *span) place { return place{seq: s.at.seq, blob: s.at.blob} }
	for _, h := range hashes {
		at, found, err := r.source(h)
		if err != nil {
			return nil, err
		}
		if found {
			s := &span{at: at, pieces: []piece{{Hash: h, Length: uint32(at.length)}}, damaged: r.damaged[at.blob]}
			singles = append(singles, s)
			rank[container(s)] = cmp.Or(rank[container(s)], len(singles))
		}
	}

	slices.SortStableFunc(singles, func(a, b *span) int {
		return cmp.Or(cmp.Compare(rank[container(a)], rank[container(b)]), cmp.Compare(a.at.offset, b.at.offset))
	})
	return singles, nil
}

// countAdjacent returns the number of leading spans that one request of up to limit bytes can
// read, at least one, and their length.
func countAdjacent(spans []*span, limit int64) (n int, length int64) {
	first := spans[0].at
	for _, s := range spans {
		follows := s.at.blob == first.blob && s.at.offset == first.offset+length
		if n > 0 && (!follows || length+s.at.length > limit) {
			break
		}
		n++
		length += s.at.length
	}
	return n, length
}

// takeSpan joins the leading spans, and returns the rest. While the connection's memory is in use, it
// returns no span unless force is set. Waiting could deadlock, because the caller may hold a
// blob's buffer.
func (r *replica) takeSpan(spans []*span, force bool) (s *span, rest []*span) {
	limit := r.connection.Down.RequestSize()
	n, length := countAdjacent(spans, limit)
	s = spans[0]
	if length > smallBuffer {
		s.buffer = r.connection.Down.TryTake(max(length, limit)) // equal sizes can be reused
		if s.buffer == nil && !force {
			return nil, spans
		}
		if s.buffer == nil {
			n, length = countAdjacent(spans, limit/forcedShare) // each busy folder adds this to the budget
		}
	}

	s.at.length = length
	for _, next := range spans[1:n] {
		s.pieces = append(s.pieces, next.pieces...)
	}
	return s, spans[n:]
}

// readSpans requests spans in order, and delivers them as they arrive, so that a slow connection
// delays no other. It notes the missing blobs and the corrupt pieces, and returns their chunks.
func (r *replica) readSpans(ctx context.Context, spans []*span, deliver func(hash, []byte) error) (failed []hash, err error) {
	arrived := make(chan *span, flowcontrol.MaxRequests+1)
	running := 0
	release := func(s *span) {
		r.connection.Down.Release(s.buffer)
		s.buffer = nil
		s.data = nil
		running--
	}

	ctx, cancel := context.WithCancel(ctx)
	defer func() {
		cancel()
		for running > 0 {
			release(<-arrived)
		}
	}()

	var last *span
	starved := false // of memory, until a span is released
	for len(spans)+running > 0 {
		// A read starts once the one before it has entered the window.
		if running > 0 {
			var entered chan struct{}
			if len(spans) > 0 && running <= r.connection.Down.Requests() && !starved {
				entered = last.entered
			}

			select {
			case <-entered:
			case s := <-arrived:
				unread, err := r.deliverSpan(ctx, s, deliver)
				release(s)
				if err != nil {
					return nil, err
				}
				failed = append(failed, unread...)
				starved = false
				continue
			}
		}

		var s *span
		s, spans = r.takeSpan(spans, running == 0)
		starved = s == nil
		if !starved {
			r.startRead(ctx, s, arrived)
			last = s
			running++
		}
	}
	return failed, nil
}

// startRead reads s in a goroutine, and then sends it to arrived.
func (r *replica) startRead(ctx context.Context, s *span, arrived chan<- *span) {
	s.entered = make(chan struct{})
	enter := sync.OnceFunc(func() { close(s.entered) })
	go func() {
		s.err = r.request(ctx, r.connection.Down, s.at.length, func() error {
			enter()
			return r.readSpan(ctx, s)
		})
		arrived <- s
	}()
}

// deliverSpan delivers the pieces of a span that has been read, and returns the others.
func (r *replica) deliverSpan(ctx context.Context, s *span, deliver func(hash, []byte) error) (failed []hash, err error) {
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}

	if errors.Is(s.err, client.ErrBlobNotFound) {
		r.lost[s.at.blob] = true
	} else if s.err != nil {
		return nil, s.err
	}

	at := s.at
	for n, p := range s.pieces {
		at.length = int64(p.Length)
		if s.data[n] == nil {
			r.damaged[at.blob] = true
			r.corrupt[at] = true
			failed = append(failed, p.Hash)
		} else if err := deliver(p.Hash, s.data[n]); err != nil {
			return nil, err
		}
		at.offset += at.length
	}
	return failed, nil
}

// readSpan sets s.data. Each piece has its own seal, so damage to the others does not matter.
func (r *replica) readSpan(ctx context.Context, s *span) error {
	s.data = make([][]byte, len(s.pieces))
	var rest []byte
	if s.buffer != nil {
		rest = s.buffer.Data
	}
	rest = slices.Grow(rest, int(s.at.length))[:s.at.length]

	err := r.stream.ReadBlob(ctx, s.at.blob, rest, s.at.offset)
	switch {
	case err == nil, errors.Is(err, client.ErrCorrupt): // a truncated blob still has its first pieces
	case errors.Is(err, client.ErrUnavailable) && r.isCorrupt(ctx, s):
		r.readAroundBadSectors(ctx, s, rest)
	default:
		return err
	}

	for n, p := range s.pieces {
		data, err := r.stream.OpenPiece(rest[:p.Length], p.Hash[:])
		rest = rest[p.Length:]

		// The seal alone would trust every computer that ever had the key.
		if err == nil && chunkOf(data).Hash == p.Hash {
			s.data[n] = data
		}
	}

	if !s.damaged && slices.ContainsFunc(s.data, func(data []byte) bool { return data == nil }) {
		r.isCorrupt(ctx, s) // so that the relay tells its owner and the other computers
	}
	return nil
}

// isCorrupt makes the relay check the blob of s. It reports false if the relay does not answer.
func (r *replica) isCorrupt(ctx context.Context, s *span) bool {
	conditions, err := r.stream.CheckBlobs(ctx, []client.BlobID{s.at.blob})
	return err == nil && conditions[0] == protocol.BlobCorrupt
}

// readAroundBadSectors reads each piece alone, because a read error ends the relay's response.
func (r *replica) readAroundBadSectors(ctx context.Context, s *span, buffer []byte) {
	var start int64
	for _, p := range s.pieces {
		end := start + int64(p.Length)
		_ = r.stream.ReadBlob(ctx, s.at.blob, buffer[start:end], s.at.offset+start) // the seal shows a failure
		start = end
	}
}

// readEntries is readSpans for format 1.
func (r *replica) readEntries(ctx context.Context, spans []*span, deliver func(hash, []byte) error) error {
	for _, s := range spans {
		for _, p := range s.pieces {
			data, err := r.readFromEntry(ctx, s.at.seq, p.Hash)
			if err == nil {
				err = deliver(p.Hash, data)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

func (r *replica) readFromEntry(ctx context.Context, seq uint64, h hash) (data []byte, err error) {
	if data, ok := r.cache.chunks[h]; ok {
		return data, nil
	}

	cursor, err := r.index.cursorBefore(seq)
	if err != nil {
		return nil, err
	}

	for e, err := range r.stream.Read(ctx, cursor, 1) {
		if err != nil {
			return nil, err
		}
		decoded, _ := decodeEntry(e.Data) // an invalid entry lacks the chunk
		for _, c := range decoded.Chunks {
			if r.cache.add(c) == h {
				data = c
			}
		}
	}

	if data == nil {
		return nil, fmt.Errorf("%w: entry %d has changed", client.ErrDiverged, seq)
	}
	return data, nil
}
