package sqlite_test

import (
	"bytes"
	"errors"
	"fmt"
	"iter"
	"strings"
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// startSource opens a store with a stream that has several epochs and writers, a sealed
// batch and a large batch.
func startSource(t *testing.T, open opener) (*testStore, store.Stream) {
	t.Helper()
	s := start(t, open)
	ref := named("notes")
	for i := range 9 {
		b := batch(uint32(i), fmt.Sprint(i), "S\x01")
		switch i {
		case 2:
			b = protocol.Batch{Epoch: 2, Entries: protocol.NewEntries([]byte("S\x01sealed"), []byte("L\x01lock"))}
		case 5:
			large := make([][]byte, 60) // spans several segments and transactions
			for i := range large {
				large[i] = bytes.Repeat([]byte{byte(i)}, 50_000)
			}
			b = protocol.Batch{Epoch: 5, Entries: protocol.NewEntries(large...)}
		}
		if _, err := s.Append(t.Context(), store.Append{Ref: ref, Batch: b, Writer: fmt.Sprint(i % 3)}); err != nil {
			t.Fatal(err)
		}
	}
	stream := s.stream(t, ref)
	return s, stream
}

func (s *testStore) stream(t testing.TB, ref store.Ref) store.Stream {
	t.Helper()
	stream, err := s.Stream(t.Context(), ref)
	if err != nil {
		t.Fatal(err)
	}
	return stream
}

// verifiedSegments yields a stream's segments after a segment boundary, followed by
// finalErr if it is set.
func (s *testStore) verifiedSegments(t *testing.T, stream store.Stream, after uint64, finalErr error) iter.Seq2[store.VerifiedSegment, error] {
	return func(yield func(store.VerifiedSegment, error) bool) {
		verifier := store.NewChainVerifier(stream.Ref, stream.Kind, stream.Identity)
		for verifier.Seq() < stream.Head {
			segments, err := s.Segments(t.Context(), stream.Ref, verifier.Seq(), stream.Head)
			if err != nil {
				yield(store.VerifiedSegment{}, err)
				return
			}
			for _, r := range segments {
				job, err := verifier.Take([]store.Segment{r})
				if r.First > after && !yield(store.VerifiedSegment{Segment: r, Keyed: job.Keyed}, errors.Join(err, job.Check())) {
					return
				}
			}
		}
		if finalErr != nil {
			yield(store.VerifiedSegment{}, finalErr)
		}
	}
}

// A restored stream is identical to its source, publishes its head, detects duplicates
// and accepts writes.
func testRestore(t *testing.T, open opener) {
	from, want := startSource(t, open)
	to := start(t, open)
	if err := to.Restore(t.Context(), store.Restore{Stream: want, Segments: from.verifiedSegments(t, want, 0, nil)}); err != nil {
		t.Fatal(err)
	}
	check := func() {
		t.Helper()
		equal(t, "stream", want, to.stream(t, want.Ref))
		equal(t, "entries", from.readAll(t, want.Ref, protocol.MaxPageEntries), to.readAll(t, want.Ref, protocol.MaxPageEntries))
		for _, seq := range []uint64{1, 6, want.Head} {
			a, errA := from.Record(t.Context(), want.Ref, seq)
			b, errB := to.Record(t.Context(), want.Ref, seq)
			if errA != nil || errB != nil {
				t.Fatal(errA, errB)
			}
			equal(t, "record", a, b)
		}
	}
	check()
	equal(t, "published heads", []store.Moved{{Ref: want.Ref, Stream: want.Identity, Head: want.Head}}, to.publishedHeads())
	totals, err := to.Totals(t.Context())
	if err != nil || totals.Streams != 1 || totals.Entries != want.Head || totals.Bytes != want.Bytes {
		t.Errorf("unexpected totals: %+v, %v", totals, err)
	}
	to.reopen(t)
	check()
	again := protocol.Batch{Epoch: 2, Entries: protocol.NewEntries([]byte("S\x01sealed"), []byte("L\x01lock"))}
	if w := to.write(t, want.Ref, again); !w.Repeated || w.First != 5 {
		t.Errorf("got %+v, want a repeat at position 5", w)
	}
	if w := to.write(t, want.Ref, batch(9, "more")); w.First != want.Head+1 {
		t.Errorf("got %+v, want the position after the restored head", w)
	}
	to.readAll(t, want.Ref, protocol.MaxPageEntries)
}

// Restore extends an existing prefix of the stream.
func testRestoreExtends(t *testing.T, open opener) {
	needtest.Long(t, "slow")
	from, early := startSource(t, open)
	to := start(t, open)
	if err := to.Restore(t.Context(), store.Restore{Stream: early, Segments: from.verifiedSegments(t, early, 0, nil)}); err != nil {
		t.Fatal(err)
	}
	from.write(t, early.Ref, batch(10, "late"))
	want := from.stream(t, early.Ref)
	after := &protocol.Cursor{Stream: early.Identity, Seq: early.Head, Link: early.Link}
	late := store.Restore{Stream: want, After: after, Segments: from.verifiedSegments(t, want, early.Head, nil)}
	if err := to.Restore(t.Context(), late); err != nil {
		t.Fatal(err)
	}
	equal(t, "stream", want, to.stream(t, want.Ref))
	to.reopen(t)
	equal(t, "entries", from.readAll(t, want.Ref, protocol.MaxPageEntries), to.readAll(t, want.Ref, protocol.MaxPageEntries))
}

// A restore that does not match the existing stream changes nothing.
func testRestoreRefused(t *testing.T, open opener) {
	needtest.Long(t, "slow")
	from, want := startSource(t, open)
	to := start(t, open)
	restore := store.Restore{Stream: want, Segments: from.verifiedSegments(t, want, 0, nil)}
	restore.After = &protocol.Cursor{Stream: want.Identity, Seq: 2}
	wantEqualError(t, to.Restore(t.Context(), restore), &store.NotFoundError{Ref: want.Ref})
	to.wantNoStream(t, want.Ref)

	restore.After = nil
	other := to.write(t, want.Ref, batch(0, "another one"))
	before := to.stream(t, want.Ref)
	wantEqualError(t, to.Restore(t.Context(), restore), &store.ReplacedError{Ref: want.Ref, Sent: want.Identity, Now: other.Stream})

	restore.Kind = store.Events
	wantEqualError(t, to.Restore(t.Context(), restore), &store.WrongKindError{Ref: want.Ref, Kind: store.Entries})

	restore.Kind, restore.Identity = store.Entries, other.Stream
	wantEqualError(t, to.Restore(t.Context(), restore), &store.OutOfPlaceError{Ref: want.Ref, First: 1, Head: 1})
	for _, after := range []protocol.Cursor{{Seq: 1, Link: want.Link}, {Seq: 2, Link: before.Link}} {
		restore.After = &after
		wantEqualError(t, to.Restore(t.Context(), restore), &store.OutOfPlaceError{Ref: want.Ref, First: after.Seq + 1, Head: 1})
	}
	equal(t, "stream", before, to.stream(t, want.Ref))
}

// An interrupted restore leaves nothing, even after partial commits, and frees the name.
func testRestoreInterrupted(t *testing.T, open opener) {
	needtest.Long(t, "slow")
	from, want := startSource(t, open)
	to := start(t, open)
	cause := errors.New("archive read failed")
	err := to.Restore(t.Context(), store.Restore{Stream: want, Segments: from.verifiedSegments(t, want, 0, cause)})
	if !errors.Is(err, cause) {
		t.Errorf("got %v, want the iterator's error", err)
	}
	to.wantNoStream(t, want.Ref)
	short := want
	short.Head++
	if err := to.Restore(t.Context(), store.Restore{Stream: short, Segments: from.verifiedSegments(t, want, 0, nil)}); err == nil {
		t.Error("segments that end before the head were accepted")
	}
	to.wantNoStream(t, want.Ref)
	to.reopen(t)
	to.wantNoStream(t, want.Ref)
	if w := to.write(t, want.Ref, batch(0, "new")); w.First != 1 {
		t.Errorf("got %+v, want position 1", w)
	}
}

// A restored event stream keeps its generated and client IDs, chains and timestamp order.
func testRestoreEvents(t *testing.T, open opener) {
	needtest.Long(t, "slow")
	from, to := start(t, open), start(t, open)
	ref := named("orders")
	first := publish(t, from, publishTo(ref, newEvent("a"), newEvent("b", "order-7"), newEvent("c", "evt_000000000000_9")))
	early := from.stream(t, ref)
	ids := make([]string, 50) // spans several segments and transactions
	for i := range ids {
		ids[i] = fmt.Sprint("large-", i)
		publish(t, from, publishTo(ref, newEvent(strings.Repeat("x", 50_000), ids[i])))
	}
	late := from.stream(t, ref)
	if err := to.Restore(t.Context(), store.Restore{Stream: early, Segments: from.verifiedSegments(t, early, 0, nil)}); err != nil {
		t.Fatal(err)
	}
	wantDuplicate := func(id string, seq uint64) {
		t.Helper()
		done := publish(t, to, publishTo(ref, newEvent("x", id)))
		equal(t, "duplicate", []store.Published{{Seq: seq, ID: id, Duplicate: true}}, done.Events)
	}
	for _, e := range first.Events {
		wantDuplicate(e.ID, e.Seq)
	}
	after := &protocol.Cursor{Stream: early.Identity, Seq: early.Head, Link: early.Link}
	if err := to.Restore(t.Context(), store.Restore{Stream: late, After: after, Segments: from.verifiedSegments(t, late, early.Head, nil)}); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		wantDuplicate(first.Events[0].ID, 1)
		wantDuplicate("evt_000000000000_9", 3)
		wantDuplicate(ids[0], 4)
		wantDuplicate(ids[len(ids)-1], late.Head)
		equal(t, "stream", late, to.stream(t, ref))
		to.reopen(t)
	}
	p := publishTo(ref, newEvent("d"))
	p.Chain = "order-7"
	if done := publish(t, to, p); done.First != late.Head+1 {
		t.Errorf("got %+v, want the position after the restored head", done)
	}
	to.envelopes(t, ref)
	to.wantNoStream(t, named("other"))
	err := to.Restore(t.Context(), store.Restore{Stream: early, Segments: from.verifiedSegments(t, early, 0, nil)})
	wantEqualError(t, err, &store.OutOfPlaceError{Ref: ref, First: 1, Head: late.Head + 1})
}
