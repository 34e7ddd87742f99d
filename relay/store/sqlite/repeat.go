package sqlite

import (
	"bytes"
	"slices"

	"hearth/relay/protocol"
	"hearth/relay/store"
)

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
			q.at, q.rest = first, a.Batch.Entries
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
	stmt := t.w.stmts.findBatch
	stmt.BindInt64(1, s.key)
	stmt.BindInt64(2, key)
	for {
		more, err := stmt.Step()
		if err != nil {
			return nil, finish(stmt, err)
		}
		if !more {
			break
		}
		candidates = append(candidates, uint64(stmt.ColumnInt64(0)))
	}
	if err := finish(stmt, nil); err != nil || len(candidates) == 0 {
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
				return dedupNew, t.w.corruption.record(&store.DamagedError{Ref: s.Ref, Seq: seq, Reason: err.Error()})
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
