package foldersync

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	"hearth/relay/client"
)

const (
	spanSize = 4 << 20 // bytes that one request reads, unless a piece is larger
	maxReads = 4       // concurrent requests
)

// span is adjacent pieces of a blob, or the chunks of an entry, which one request reads.
type span struct {
	place
	pieces []piece

	done chan struct{} // closed when data and err are set
	data [][]byte      // of the first pieces, up to an error
	err  error
}

// fetch downloads and verifies chunks, each once and in any order. It leaves out those that
// the relay lacks. The data is valid until deliver returns.
func (r *replica) fetch(ctx context.Context, hashes []hash, deliver func(hash, []byte) error) error {
	for len(hashes) > 0 {
		spans, err := r.planSpans(hashes)
		if err != nil {
			return err
		}
		if r.index.format() == format1 {
			return r.readEntries(ctx, spans, deliver)
		}

		// A chunk in a lost blob may have another copy.
		if hashes, err = r.readSpans(ctx, spans, deliver); err != nil {
			return err
		}
	}
	return nil
}

// planSpans groups chunks by their blob or entry, in the order of first use.
func (r *replica) planSpans(hashes []hash) ([]*span, error) {
	var singles []*span
	rank := make(map[place]int)
	container := func(s *span) place { return place{seq: s.seq, blob: s.blob} }
	for _, h := range hashes {
		at, found, err := r.locate(h)
		if err != nil {
			return nil, err
		}
		if found {
			s := &span{place: at, pieces: []piece{{Hash: h, Length: uint32(at.length)}}}
			singles = append(singles, s)
			rank[container(s)] = cmp.Or(rank[container(s)], len(singles))
		}
	}

	slices.SortStableFunc(singles, func(a, b *span) int {
		return cmp.Or(cmp.Compare(rank[container(a)], rank[container(b)]), cmp.Compare(a.offset, b.offset))
	})

	var spans []*span
	var last *span
	for _, s := range singles {
		if last != nil && container(last) == container(s) && last.offset+last.length == s.offset && last.length+s.length <= spanSize {
			last.length += s.length
			last.pieces = append(last.pieces, s.pieces...)
		} else {
			last = s
			spans = append(spans, s)
		}
	}
	return spans, nil
}

// readSpans delivers spans in order, while it reads the next ones. It marks the blobs that
// are gone or corrupt as lost, and returns their undelivered chunks.
func (r *replica) readSpans(ctx context.Context, spans []*span, deliver func(hash, []byte) error) (failed []hash, err error) {
	var group sync.WaitGroup
	defer group.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	var buffers [maxReads][]byte
	started := 0
	for i, s := range spans {
		for ; started < min(i+maxReads, len(spans)); started++ {
			next := spans[started]
			buffer := &buffers[started%maxReads]
			next.done = make(chan struct{})
			group.Go(func() {
				defer close(next.done)
				next.err = r.readSpan(ctx, next, buffer)
			})
		}

		<-s.done
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}

		for n, p := range s.pieces {
			if n >= len(s.data) {
				failed = append(failed, p.Hash)
			} else if err := deliver(p.Hash, s.data[n]); err != nil {
				return nil, err
			}
		}
		s.data = nil

		if isAny(s.err, client.ErrBlobNotFound, client.ErrCorrupt) {
			r.lost[s.blob] = true
		} else if s.err != nil {
			return nil, s.err
		}
	}
	return failed, nil
}

func (r *replica) readSpan(ctx context.Context, s *span, buffer *[]byte) error {
	*buffer = slices.Grow((*buffer)[:0], int(s.length))[:s.length]
	rest := *buffer
	if err := r.stream.ReadBlob(ctx, s.blob, rest, s.offset); err != nil {
		return err
	}

	for _, p := range s.pieces {
		data, err := r.stream.OpenPiece(rest[:p.Length], p.Hash[:])
		if err != nil {
			return err
		}
		// The seal alone would trust every computer that ever had the key.
		if chunkOf(data).Hash != p.Hash {
			return client.ErrCorrupt
		}
		s.data = append(s.data, data)
		rest = rest[p.Length:]
	}
	return nil
}

// readEntries is readSpans for format 1.
func (r *replica) readEntries(ctx context.Context, spans []*span, deliver func(hash, []byte) error) error {
	for _, s := range spans {
		for _, p := range s.pieces {
			data, err := r.readFromEntry(ctx, s.seq, p.Hash)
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
