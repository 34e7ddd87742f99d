package sqlite

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"

	"hearth/internal/data/diskspace"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// Append implements [store.Store].
func (s *Store) Append(ctx context.Context, a store.Append) (store.Written, error) {
	op := &appendOp{Append: a, size: wireSize(a.Batch)}
	if a.Batch.Entries.Sealed() {
		// Hash here to keep the work off the writer goroutine.
		op.key = truncateKey(a.Batch.Key())
		op.keyed = true
	}
	if err := s.writer.do(ctx, op); err != nil {
		return store.Written{}, err
	}
	return op.written, nil
}

// wireSize estimates the size of a batch in wire encoding.
func wireSize(b protocol.Batch) int {
	// The largest CBOR headers of an entry, plus its link.
	const overhead = 1 + 10 + 6 + 35 + 6
	return b.Entries.Bytes() + overhead*b.Entries.Len()
}

// appendOp appends a batch to a stream.
type appendOp struct {
	store.Append
	size    int
	key     int64 // truncated dedup key
	keyed   bool  // the batch is sealed, so key is set
	written store.Written

	// Committed progress, and progress including the open transaction. A large batch
	// spans several transactions.
	saved, staged appendProgress
}

type appendProgress struct {
	search  duplicateSearch
	started bool // writing has started
	rest    protocol.Entries
	first   uint64
}

// dedupResult is the outcome of the search for a duplicate batch.
type dedupResult uint8

const (
	dedupNew dedupResult = iota
	dedupRepeated
	dedupPending // the search continues in the next transaction
)

func (a *appendOp) ref() store.Ref { return a.Ref }

func (a *appendOp) large() bool { return a.size > maxSmall }

func (a *appendOp) committed() bool {
	a.saved = a.staged
	return a.saved.started
}

func (a *appendOp) step(t *transaction) (finished bool, err error) {
	large := a.large()
	if large && t.budget <= 0 {
		a.staged = a.saved
		return false, nil
	}

	s, err := t.stream(a.Ref)
	if err != nil {
		return false, err
	}

	a.staged = a.saved
	if !a.saved.started {
		var v dedupResult
		s, v, err = a.begin(t, s)
		if err != nil || v != dedupNew {
			return v == dedupRepeated, err
		}
		a.staged = appendProgress{started: true, rest: a.Batch.Entries, first: s.tail + 1}
	}

	if large {
		// Start a new segment, so that all rows of this batch stay past the head until it
		// is complete.
		if err := t.flush(s); err != nil {
			return false, err
		}
	}

	if err := a.write(t, s, large); err != nil {
		return false, err
	}

	if a.staged.rest.Len() > 0 {
		return false, nil
	}

	// The batch is complete, so the head advances to the tail.
	s.head = s.tail
	s.headLink = s.tailLink
	s.epoch = a.Batch.Epoch
	s.advanced = true
	s.bytes += uint64(a.Batch.Entries.Bytes())
	a.written = store.Written{Stream: s.id, Epoch: s.epoch, First: a.staged.first, Last: s.head}
	if a.keyed {
		return true, t.addDedupEntry(s, a.key, a.staged.first)
	}
	return true, nil
}

// begin checks the batch's preconditions, searches for a duplicate, and creates the
// stream if needed.
func (a *appendOp) begin(t *transaction, s *txStream) (_ *txStream, v dedupResult, err error) {
	b := a.Batch
	mayCreate := b.Stream == nil || b.First != nil && *b.First == 1
	erased := t.checkErased(a.Ref)
	switch {
	case s == nil && !mayCreate && erased != nil:
		return nil, dedupNew, &store.ErasedError{Ref: a.Ref, Named: true}
	case s == nil && !mayCreate:
		return nil, dedupNew, &store.NotFoundError{Ref: a.Ref}
	case erased != nil:
		return nil, dedupNew, erased
	}

	if s == nil {
		if b.First != nil && *b.First != 1 {
			return nil, dedupNew, &store.OutOfPlaceError{Ref: a.Ref, First: *b.First}
		}
		if err := t.admit(a); err != nil {
			return nil, dedupNew, err
		}
		s, err = t.create(a.Ref, store.Entries, b.Stream, b.Epoch)
		return s, dedupNew, err
	}

	switch {
	case s.kind != store.Entries:
		return nil, dedupNew, &store.WrongKindError{Ref: a.Ref, Kind: s.kind}
	case b.Stream != nil && *b.Stream != s.id:
		return nil, dedupNew, &store.ReplacedError{Ref: a.Ref, Sent: *b.Stream, Now: s.id}
	}

	if a.keyed {
		v, err = a.findDuplicate(t, s)
		if err != nil || v != dedupNew {
			return nil, v, err
		}
	}

	switch {
	case b.First != nil && *b.First != s.head+1:
		return nil, dedupNew, &store.OutOfPlaceError{Ref: a.Ref, First: *b.First, Head: s.head}
	case b.Epoch < s.epoch:
		return nil, dedupNew, &store.EpochBehindError{Ref: a.Ref, Batch: b.Epoch, Epoch: s.epoch}
	case uint64(b.Entries.Len()) > maxPosition-s.head:
		return nil, dedupNew, &store.FullError{Err: fmt.Errorf("a stream holds at most %d entries", uint64(maxPosition))}
	}

	refusal := t.admit(a)
	if !a.Owner || !isRefusal(refusal) {
		return s, dedupNew, refusal
	}

	_, hasBlobs, err := blobBytes(t.w.queries, s.key)
	if err != nil || !hasBlobs {
		return s, dedupNew, cmp.Or(err, refusal)
	}
	return s, dedupNew, t.reserveDisk(a.Ref, a.size, diskspace.UpkeepFloor) // it may be a clean-up
}

// write adds entries at the stream's tail: all of a small batch, or as much of a large
// one as the budget allows.
func (a *appendOp) write(t *transaction, s *txStream, large bool) error {
	chain := t.w.chain
	chain.Move(s.tail, s.tailLink)
	rest := a.staged.rest
	for rest.Len() > 0 && (!large || t.budget > 0) {
		var data []byte
		data, rest = rest.Next()
		e := protocol.Entry{Epoch: a.Batch.Epoch, Data: data, EndsBatch: rest.Len() == 0}
		e.Link = chain.Next(e.Epoch, data)
		e.Seq = chain.Seq()
		if err := t.put(s, e, a.Writer); err != nil {
			return err
		}
		if large {
			t.budget -= e.Size()
		}
	}

	a.staged.rest = rest
	s.tail = chain.Seq()
	s.tailLink = chain.Link()
	if large {
		return t.flush(s)
	}
	return nil
}

// duplicateSearch is the progress of comparing a batch with stored ones. For a large
// batch it spans several transactions, during which the stream takes no other writes.
type duplicateSearch struct {
	started    bool
	candidates []uint64         // first positions of batches with the same key
	at         uint64           // next position to compare in candidates[0]
	rest       protocol.Entries // entries left to compare
}

// findDuplicate searches the stream for a batch with the same epoch and bytes.
func (a *appendOp) findDuplicate(t *transaction, s *txStream) (dedupResult, error) {
	q := &a.staged.search
	if !q.started {
		candidates, err := t.findBatch(s, a.key)
		if err != nil {
			return dedupNew, err
		}
		*q = duplicateSearch{started: true, candidates: candidates}
	}

	for ; len(q.candidates) > 0; q.candidates = q.candidates[1:] {
		first := q.candidates[0]
		if q.at < first {
			q.at = first
			q.rest = a.Batch.Entries
		}

		v, err := a.compare(t, s, q)
		if err != nil || v == dedupPending {
			return v, err
		}

		if v == dedupRepeated {
			a.written = store.Written{
				Stream: s.id, Epoch: s.epoch,
				First: first, Last: first + uint64(a.Batch.Entries.Len()) - 1, Repeated: true,
			}
			return dedupRepeated, nil
		}

		q.at = first
	}
	return dedupNew, nil
}

// findBatch returns the positions recorded for a dedup key, in ascending order.
func (t *transaction) findBatch(s *txStream, key int64) (candidates []uint64, err error) {
	buffered := &t.w.dedup
	if err := buffered.load(t.w.conn); err != nil {
		return nil, err
	}

	candidates = slices.Clone(buffered.positions[dedupKey{s.key, key}])
	err = bind(t.w.stmts.findBatch).int(s.key).int(key).each(func(c *columns) bool {
		candidates = append(candidates, c.uint())
		return true
	})
	if err != nil || len(candidates) == 0 {
		return nil, err
	}

	slices.Sort(candidates)
	candidates = slices.Compact(candidates)
	// The last candidate may still be in the pending segment.
	return candidates, t.flush(s)
}

// compare compares the batch with a candidate, segment by segment. For a large batch, it
// stops when the budget is spent.
func (a *appendOp) compare(t *transaction, s *txStream, q *duplicateSearch) (dedupResult, error) {
	for q.rest.Len() > 0 {
		if a.large() && t.budget <= 0 {
			return dedupPending, nil
		}

		r, found, err := readSegmentAt(t.w.stmts.segmentAt, s.key, q.at)
		if err != nil {
			return dedupNew, t.w.corruption.readError(s.Ref, q.at, err)
		}
		if !found || r.last() < q.at {
			return dedupNew, nil
		}

		if a.large() {
			t.budget -= len(r.body)
		}

		body := r.body
		for seq := r.first; seq <= r.last() && q.rest.Len() > 0; seq++ {
			e, after, err := protocol.DecodeEntry(body)
			if err != nil {
				return dedupNew, t.w.corruption.record(&store.CorruptError{Ref: s.Ref, Seq: seq, Reason: err.Error()})
			}
			body = after
			if seq < q.at {
				continue
			}
			var data []byte
			data, q.rest = q.rest.Next()
			if e.Epoch != a.Batch.Epoch || e.EndsBatch != (q.rest.Len() == 0) || !bytes.Equal(e.Data, data) {
				return dedupNew, nil
			}
		}

		q.at = r.last() + 1
	}
	return dedupRepeated, nil
}
