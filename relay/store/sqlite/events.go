package sqlite

import (
	"context"
	"errors"
	"time"

	"hearth/internal/base/clock"
	"hearth/relay/store"
)

// findEvent looks up an event by its ID and dedup key.
func (t *transaction) findEvent(s *txStream, id string, key int64) (e store.Envelope, found bool, err error) {
	if at, _, ok := store.ParseGeneratedID(id); ok && at <= s.head {
		if e, err = t.event(s, at); err != nil || e.ID == id {
			return e, err == nil, err
		}
	}
	candidates, err := t.findBatch(s, key)
	if err != nil {
		return e, false, err
	}
	for _, at := range candidates {
		if e, err = t.event(s, at); err != nil || e.ID == id {
			return e, err == nil, err
		}
	}
	return store.Envelope{}, false, nil
}

// event reads an event of the stream.
func (t *transaction) event(s *txStream, seq uint64) (store.Envelope, error) {
	corrupt := func(err error) (store.Envelope, error) {
		return store.Envelope{}, t.w.corruption.record(&store.CorruptError{Ref: s.Ref, Seq: seq, Reason: err.Error()})
	}
	if s.pending.count > 0 && seq >= s.pending.first {
		if err := t.flush(s); err != nil {
			return store.Envelope{}, err
		}
	}
	// Consecutive lookups usually hit the same segment.
	r := &t.lastSegment
	if t.lastSegmentStream != s.key || seq < r.first || seq > r.last() {
		var ok bool
		var err error
		if *r, ok, err = readSegmentAt(t.w.stmts.segmentAt, s.key, seq); err != nil {
			return store.Envelope{}, t.w.corruption.readError(s.Ref, seq, err)
		}
		if !ok || seq > r.last() {
			return corrupt(errors.New("entries are missing"))
		}
		t.lastSegmentStream = s.key
	}
	entry, _, err := r.skipTo(r.body, seq)
	if err != nil {
		return corrupt(err)
	}
	e, err := store.ReadEnvelope(entry.Data)
	if err != nil {
		return corrupt(err)
	}
	return e, nil
}

// timestamp returns the encoded time for new events, which never precedes the stream's
// latest event; see [clock.Stream].
func (t *transaction) timestamp(s *txStream) ([]byte, error) {
	if s.clock.Last.IsZero() && s.head > 0 {
		e, err := t.event(s, s.head)
		if err != nil {
			return nil, err
		}
		s.clock.Last = e.TS
		s.clock.Mono = t.begin
	}

	now := s.clock.Time(t.now, t.begin).Truncate(time.Microsecond)
	if now.Year() <= maxYear {
		s.clock = clock.Stream{Last: now, Wall: t.now, Mono: t.begin}
	}
	t.w.ts = store.AppendTime(t.w.ts[:0], s.clock.Last)
	return t.w.ts, nil
}

// maxYear is the last year that an envelope can encode. An imported event may have it.
const maxYear = 9999

// Find implements [store.Store].
func (r *Reader) Find(ctx context.Context, ref store.Ref, id string) (record store.Record, err error) {
	err = r.readStream(ctx, ref, func(conn *connection, s streamRow) error {
		candidates, err := r.eventCandidates(conn, s, id)
		if err != nil {
			return wrapError("looking up an event in "+ref.Name, err)
		}
		for _, seq := range candidates {
			list, err := r.readBackward(conn, s, seq, 1)
			if err != nil {
				return err
			}
			e, err := store.ReadEnvelope(list[0].Data)
			if err != nil {
				return r.corruption.record(&store.CorruptError{Ref: ref, Seq: seq, Reason: err.Error()})
			}
			if e.ID == id {
				record = list[0]
				return nil
			}
		}
		return &store.NotFoundError{Ref: ref, ID: id}
	})
	return record, err
}

// eventCandidates lists the positions that may hold the event with the given ID.
func (r *Reader) eventCandidates(conn *connection, s streamRow, id string) (list []uint64, err error) {
	if s.Kind != store.Events {
		return nil, nil
	}
	if at, _, ok := store.ParseGeneratedID(id); ok && at <= s.Head {
		list = append(list, at)
	}
	key := store.IDKey(id)
	stmt := conn.Prep("SELECT first FROM batch WHERE stream = ? AND key = ? AND first <= ? ORDER BY first")
	err = bind(stmt).int(s.key).int(truncateKey(key)).uint(s.Head).each(func(c *columns) bool {
		list = append(list, c.uint())
		return true
	})
	if err != nil || !conn.hasVersion(dedupBufferVersion) {
		return list, err
	}
	err = eachBuffered(conn.Prep(bufferRows), func(p dedupEntry) {
		if p.stream == s.key && p.key == truncateKey(key) && p.first <= s.Head {
			list = append(list, p.first)
		}
	})
	return list, err
}
