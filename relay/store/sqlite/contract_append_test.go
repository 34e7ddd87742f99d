package sqlite_test

import (
	"math"
	"testing"

	"hearth/relay/protocol"
	"hearth/relay/store"
)

// The first batch creates a stream with a new identity. Streams of the same name in
// different spaces are independent.
func testCreation(t *testing.T, open opener) {
	s := start(t, open)
	ref := named("notes")
	s.wantNoStream(t, ref)

	first := s.write(t, ref, batch(3, "a", "b"))
	if first.Stream == (protocol.Identity{}) {
		t.Error("the stream has no identity")
	}
	equal(t, "first batch", store.Written{Stream: first.Stream, Epoch: 3, First: 1, Last: 2}, first)
	second := s.write(t, ref, batch(3, "c"))
	equal(t, "second batch", store.Written{Stream: first.Stream, Epoch: 3, First: 3, Last: 3}, second)

	otherRef := store.Ref{Space: "other", Name: ref.Name}
	s.wantNoStream(t, otherRef)
	other := s.write(t, otherRef, batch(1, "x"))
	if other.Stream == first.Stream {
		t.Error("two streams have the same identity")
	}
	equal(t, "entries", []string{"a", "b", "c"}, texts(s.readAll(t, ref, noLimit)))
	equal(t, "entries in the other space", []string{"x"}, texts(s.readAll(t, otherRef, noLimit)))

	// A single empty entry is a valid batch.
	s.write(t, named("nothing"), batch(1, ""))
	equal(t, "empty entry", []string{""}, texts(s.readAll(t, named("nothing"), noLimit)))
}

// A batch with an identity is written only to that stream and does not create one.
func testIdentity(t *testing.T, open opener) {
	s := start(t, open)
	ref := named("notes")
	withID := batch(1, "a")
	withID.Stream = &protocol.Identity{1}
	_, err := s.tryWrite(t, ref, withID)
	wantEqualError(t, err, &store.NotFoundError{Ref: ref})
	s.wantNoStream(t, ref)

	id := s.write(t, ref, batch(1, "a")).Stream
	_, err = s.tryWrite(t, ref, withID)
	wantEqualError(t, err, &store.ReplacedError{Ref: ref, Sent: *withID.Stream, Now: id})
	withID.Stream = &id
	s.write(t, ref, withID)
	equal(t, "entries", []string{"a", "a"}, texts(s.readAll(t, ref, noLimit)))
}

// A batch with a first position is written only there. With an identity and position 1,
// it creates a copy of a stream.
func testFirstPosition(t *testing.T, open opener) {
	s := start(t, open)
	at := func(first uint64, id *protocol.Identity, entries ...string) protocol.Batch {
		b := batch(1, entries...)
		b.First, b.Stream = &first, id
		return b
	}
	ref := named("notes")
	for _, first := range []uint64{0, 2, math.MaxUint64} {
		_, err := s.tryWrite(t, ref, at(first, nil, "a"))
		wantEqualError(t, err, &store.OutOfPlaceError{Ref: ref, First: first})
		_, err = s.tryWrite(t, ref, at(first, &protocol.Identity{1}, "a"))
		wantEqualError(t, err, &store.NotFoundError{Ref: ref})
	}
	s.wantNoStream(t, ref)

	s.write(t, ref, at(1, nil, "a", "b"))
	s.write(t, ref, at(3, nil, "c"))
	for _, first := range []uint64{0, 1, 3, 5, math.MaxUint64} {
		_, err := s.tryWrite(t, ref, at(first, nil, "d"))
		wantEqualError(t, err, &store.OutOfPlaceError{Ref: ref, First: first, Head: 3})
	}
	equal(t, "entries", []string{"a", "b", "c"}, texts(s.readAll(t, ref, noLimit)))

	copied := named("copy")
	id := protocol.Identity{1, 2, 3}
	w := s.write(t, copied, at(1, &id, "a"))
	equal(t, "copy", store.Written{Stream: id, Epoch: 1, First: 1, Last: 1}, w)
	s.write(t, copied, at(2, &id, "b"))
	// Several streams may share an identity.
	s.write(t, named("second copy"), at(1, &id, "a"))
	equal(t, "copy", []string{"a", "b"}, texts(s.readAll(t, copied, noLimit)))
}

// The epoch never decreases, and entries keep their epoch.
func testEpoch(t *testing.T, open opener) {
	s := start(t, open)
	ref := named("notes")
	want := []uint32{0, 0, 7, 7, math.MaxUint32}
	for i, epoch := range want {
		w := s.write(t, ref, batch(epoch, "x"))
		equal(t, "epoch after the write", epoch, w.Epoch)
		if i == 2 {
			s.reopen(t)
		}
		for _, lower := range []uint32{0, 6, math.MaxUint32 - 1} {
			if lower >= epoch {
				continue
			}
			_, err := s.tryWrite(t, ref, batch(lower, "never"))
			wantEqualError(t, err, &store.EpochBehindError{Ref: ref, Batch: lower, Epoch: epoch})
		}
		equal(t, "page epoch", epoch, s.page(t, store.Read{Ref: ref, Entries: 1, Bytes: 1}).Epoch)
	}
	for i, e := range s.readAll(t, ref, 2) {
		equal(t, "entry epoch", want[i], e.Epoch)
	}
}

// Links match the protocol's hash chain for any entry and page size.
func testHashChain(t *testing.T, open opener) {
	s := start(t, open)
	ref := named("notes")
	var want []string
	for i, size := range []int{0, 1, 23, 24, 255, 256, 4096, 65_535, 65_536, 300_000, 0, 5} {
		entry := string(make([]byte, size))
		b := batch(uint32(i/4), entry, "between", entry)
		want = append(want, entry, "between", entry)
		s.write(t, ref, b)
	}
	for _, entries := range []int{1, 2, 3, 7, noLimit} {
		equal(t, "entries", want, texts(s.readAll(t, ref, entries)))
	}
	for i, e := range s.readAll(t, ref, noLimit) {
		equal(t, "EndsBatch", i%3 == 2, e.EndsBatch)
	}
}
