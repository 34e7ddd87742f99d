package sqlite

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	"hearth/internal/base/clock"
	"hearth/relay/store"
	"hearth/relay/store/blobstore"
)

// Restore implements [store.Store].
func (s *Store) Restore(ctx context.Context, r store.Restore) error {
	return s.restore(ctx, r, nil)
}

// RestoreWithBlobs is [Store.Restore] and [Store.RecordBlobs] in one commit, so that no
// backup or crash separates the entries from their blobs.
func (s *Store) RestoreWithBlobs(ctx context.Context, r store.Restore, blobs ...blobstore.Blob) error {
	return s.restore(ctx, r, newRecordOp(blobstore.StreamOf(r.Stream), blobs))
}

func (s *Store) restore(ctx context.Context, r store.Restore, blobs *blobsOp) error {
	ctx, cancel := context.WithCancel(ctx)
	op := &restoreOp{Restore: r, chunks: make(chan restoreChunk, 1), blobs: blobs}
	var reading sync.WaitGroup
	reading.Go(func() {
		defer close(op.chunks)
		op.read(ctx)
	})
	err := s.writer.do(ctx, op)
	cancel()
	reading.Wait()
	return err
}

// restoreOp imports segments into a stream. Like a large batch, it spans several
// transactions and stays past the head until it is complete.
type restoreOp struct {
	store.Restore
	chunks chan restoreChunk
	blobs  *blobsOp // runs with the last chunk; may be nil

	chunk   *restoreChunk // next chunk to write, kept until it is committed
	wrote   bool          // the last step wrote chunk
	started bool          // at least one chunk is committed
	keys    []batchKey    // written with the head, because index rows cannot be deleted
}

// restoreChunk holds the segments for one transaction.
type restoreChunk struct {
	segments []store.Segment
	keys     []batchKey
	size     int
	last     bool
	err      error
}

// batchKey is the dedup key and first position of a batch or event.
type batchKey struct {
	key   int64
	first uint64
}

func (b batchKey) compare(other batchKey) int {
	return cmp.Or(cmp.Compare(b.key, other.key), cmp.Compare(b.first, other.first))
}

// read copies segments from the iterator into chunks, ahead of the writer.
func (r *restoreOp) read(ctx context.Context) {
	send := func(p restoreChunk) bool {
		select {
		case r.chunks <- p:
			return p.err == nil
		case <-ctx.Done():
			return false
		}
	}

	var p restoreChunk
	for seg, err := range r.Segments {
		if err != nil {
			send(restoreChunk{err: err})
			return
		}

		seg.Wire = bytes.Clone(seg.Wire)
		p.segments = append(p.segments, seg.Segment)
		p.size += len(seg.Wire)
		for _, b := range seg.Keyed {
			p.keys = append(p.keys, batchKey{truncateKey(b.Key()), b.First})
		}

		if p.size >= maxSliceBytes {
			if !send(p) {
				return
			}
			p = restoreChunk{}
		}
	}

	p.last = true
	send(p)
}

func (r *restoreOp) ref() store.Ref { return r.Ref }

func (r *restoreOp) large() bool { return true }

func (r *restoreOp) committed() bool {
	if r.wrote {
		if r.chunk.last && r.blobs != nil {
			r.blobs.committed()
		}
		r.keys = append(r.keys, r.chunk.keys...)
		r.chunk = nil
		r.wrote = false
		r.started = true
	}
	return r.started
}

func (r *restoreOp) step(t *transaction) (finished bool, err error) {
	r.wrote = false
	if t.budget <= 0 {
		return false, nil
	}

	s, err := t.stream(r.Ref)
	if err != nil {
		return false, err
	}

	if !r.started {
		if err := t.checkErased(r.Ref); err != nil {
			return false, err
		}
		if err := r.checkHead(s); err != nil {
			return false, err
		}
		if s == nil {
			// Start in epoch 0, since the epoch can only increase.
			s, err = t.insertStream(store.Stream{Ref: r.Ref, Kind: r.Kind, Identity: r.Identity, CreatedAt: r.CreatedAt})
			if err != nil {
				return false, err
			}
		}
	}

	if r.chunk == nil {
		p, ok := <-r.chunks
		if !ok {
			return false, context.Canceled
		}
		r.chunk = &p
	}
	if r.chunk.err != nil {
		return false, r.chunk.err
	}

	err = r.write(t, s)
	if err == nil && r.chunk.last && r.blobs != nil {
		return r.blobs.step(t)
	}
	return r.chunk.last, err
}

// checkHead checks that the stream ends where the restore starts.
func (r *restoreOp) checkHead(s *txStream) error {
	switch {
	case s == nil && r.After == nil:
		return nil
	case s == nil:
		return &store.NotFoundError{Ref: r.Ref}
	case s.kind != r.Kind:
		return &store.WrongKindError{Ref: r.Ref, Kind: s.kind}
	case s.id != r.Identity:
		return &store.ReplacedError{Ref: r.Ref, Sent: r.Identity, Now: s.id}
	case r.After == nil:
		return &store.OutOfPlaceError{Ref: r.Ref, First: 1, Head: s.head}
	case s.head != r.After.Seq || s.headLink != r.After.Link:
		return &store.OutOfPlaceError{Ref: r.Ref, First: r.After.Seq + 1, Head: s.head}
	default:
		return nil
	}
}

// write appends the chunk at the stream's tail. The last chunk advances the head.
func (r *restoreOp) write(t *transaction, s *txStream) error {
	r.wrote = true
	if err := t.flush(s); err != nil { // entries of earlier operations in this transaction
		return err
	}

	p := r.chunk
	t.budget -= p.size
	for _, seg := range p.segments {
		if err := t.w.stmts.insertSegment(s.key, seg); err != nil {
			return err
		}
		s.tail = seg.Last()
	}

	if !p.last {
		return nil
	}
	if s.tail != r.Head {
		return fmt.Errorf("segments of %q end at position %d, expected %d", r.Name, s.tail, r.Head)
	}

	// Sorted keys fill the index one leaf at a time.
	keys := slices.Concat(r.keys, p.keys)
	slices.SortFunc(keys, batchKey.compare)
	for _, b := range keys {
		if err := t.w.stmts.insertBatch(s.key, b.key, b.first); err != nil {
			return err
		}
	}

	s.head = r.Head
	s.headLink = r.Link
	s.tailLink = r.Link
	s.epoch = r.Epoch
	s.bytes = r.Bytes
	s.advanced = true
	s.writtenAt = r.WrittenAt
	s.clock = clock.Stream{Wall: r.WrittenAt}
	return nil
}
