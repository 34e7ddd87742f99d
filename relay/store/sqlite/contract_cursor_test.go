package sqlite_test

import (
	"math"
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// writeMixedBatches fills a stream with batches of varied sizes and returns its identity
// and entries.
func writeMixedBatches(t testing.TB, s *testStore, ref store.Ref) (protocol.Identity, []protocol.Entry) {
	t.Helper()
	var id protocol.Identity
	for i, sizes := range [][]int{
		{1, 2, 3}, {0}, {0, 0}, {130_000, 130_000, 1}, {300_000}, {40_000, 5, 40_000}, {4}, {4, 4, 4, 4, 4},
	} {
		b := protocol.Batch{Epoch: uint32(i)}
		var data [][]byte
		for _, size := range sizes {
			data = append(data, make([]byte, size))
		}
		b.Entries = protocol.NewEntries(data...)
		id = s.write(t, ref, b).Stream
	}
	return id, s.readAll(t, ref, noLimit)
}

// A valid cursor returns the entries after it. An invalid one returns a specific error.
func testCursor(t *testing.T, open opener) {
	s := start(t, open)
	ref := named("notes")
	id, entries := writeMixedBatches(t, s, ref)
	head := uint64(len(entries))
	link := func(seq uint64) protocol.Link {
		if seq == 0 {
			return protocol.Genesis(id)
		}
		return entries[seq-1].Link
	}
	other := protocol.Identity{1}
	replaced := func(t *testing.T, err error) {
		wantEqualError(t, err, &store.ReplacedError{Ref: ref, Sent: other, Now: id})
	}
	diverged := func(seq uint64) func(*testing.T, error) {
		return func(t *testing.T, err error) { wantEqualError(t, err, &store.DivergedError{Ref: ref, Seq: seq}) }
	}
	ahead := func(seq uint64) func(*testing.T, error) {
		return func(t *testing.T, err error) {
			wantEqualError(t, err, &store.AheadError{Ref: ref, Seq: seq, Head: head})
		}
	}
	check := func(t *testing.T) {
		for _, c := range []struct {
			name   string
			cursor protocol.Cursor
			want   func(*testing.T, error) // nil if the cursor is valid
		}{
			{"at the start", protocol.Cursor{Stream: id, Link: link(0)}, nil},
			{"in the middle", protocol.Cursor{Stream: id, Seq: 2, Link: link(2)}, nil},
			{"at the head", protocol.Cursor{Stream: id, Seq: head, Link: link(head)}, nil},
			{"wrong link at the start", protocol.Cursor{Stream: id}, diverged(0)},
			{"the link of another position", protocol.Cursor{Stream: id, Seq: 2, Link: link(3)}, diverged(2)},
			{"wrong link at the end of a batch", protocol.Cursor{Stream: id, Seq: 3, Link: link(2)}, diverged(3)},
			{"wrong link at the head", protocol.Cursor{Stream: id, Seq: head, Link: link(head - 1)}, diverged(head)},
			{"past the head", protocol.Cursor{Stream: id, Seq: head + 1, Link: link(head)}, ahead(head + 1)},
			{"far past the head", protocol.Cursor{Stream: id, Seq: math.MaxUint64}, ahead(math.MaxUint64)},
			{"above MaxInt64", protocol.Cursor{Stream: id, Seq: 1 << 63}, ahead(1 << 63)},
			{"another identity", protocol.Cursor{Stream: other, Seq: 2, Link: link(2)}, replaced},
			{"another identity, past the head", protocol.Cursor{Stream: other, Seq: head + 1}, replaced},
			{"another identity, at the start", protocol.Cursor{Stream: other, Link: protocol.Genesis(other)}, replaced},
		} {
			t.Run(c.name, func(t *testing.T) {
				p, err := s.Page(t.Context(), store.Read{Ref: ref, After: &c.cursor, Entries: noLimit, Bytes: noLimit})
				if c.want != nil {
					c.want(t, err)
					equal(t, "page with an error", store.Page{}, p)
					return
				}
				if err != nil {
					t.Fatal(err)
				}
				equal(t, "entries", entries[c.cursor.Seq:], decode(t, p))
				equal(t, "page metadata",
					store.Page{Stream: id, Epoch: 7, Head: head, Count: len(entries[c.cursor.Seq:]), Last: head},
					store.Page{Kind: p.Kind, Stream: p.Stream, Epoch: p.Epoch, Head: p.Head, Count: p.Count, Last: p.Last})
			})
		}
		_, err := s.Page(t.Context(), store.Read{Ref: named("none"), After: &protocol.Cursor{Stream: id}, Entries: 1, Bytes: 1})
		wantEqualError(t, err, &store.NotFoundError{Ref: named("none")})
	}
	check(t)
	s.reopen(t)
	t.Run("after a restart", check)
}

// Pages are consistent for every start position and page size.
func testCursorEverywhere(t *testing.T, open opener) {
	s := start(t, open)
	ref := named("notes")
	id, entries := writeMixedBatches(t, s, ref)
	cursor := protocol.Cursor{Stream: id, Link: protocol.Genesis(id)}
	for i := range len(entries) + 1 {
		if i > 0 {
			cursor.Seq, cursor.Link = entries[i-1].Seq, entries[i-1].Link
		}
		for _, size := range []int{1, 2, 3, 5, len(entries)} {
			p := s.page(t, store.Read{Ref: ref, After: &cursor, Entries: size, Bytes: noLimit})
			want := entries[i:min(i+size, len(entries))]
			equal(t, "entries", want, decode(t, p))
			equal(t, "last position", cursor.Seq+uint64(len(want)), p.Last)
			p.Release()
		}
		wrong := cursor
		wrong.Link[31] ^= 1
		_, err := s.Page(t.Context(), store.Read{Ref: ref, After: &wrong, Entries: 1, Bytes: noLimit})
		wantEqualError(t, err, &store.DivergedError{Ref: ref, Seq: wrong.Seq})
	}
}

// Reading after a position equals reading after its cursor. Every page, even an empty
// one, returns its end cursor.
func testReadAfterPosition(t *testing.T, open opener) {
	needtest.Long(t, "slow")
	s := start(t, open)
	ref := named("notes")
	id, entries := writeMixedBatches(t, s, ref)
	head := uint64(len(entries))
	link := func(seq uint64) protocol.Link {
		if seq == 0 {
			return protocol.Genesis(id)
		}
		return entries[seq-1].Link
	}
	check := func() {
		t.Helper()
		for after := range head + 1 {
			for _, count := range []int{0, 1, 3, noLimit} {
				last := min(head, after+uint64(count))
				cursor := &protocol.Cursor{Stream: id, Seq: after, Link: link(after)}
				for _, req := range []store.Read{{Ref: ref, Behind: after}, {Ref: ref, After: cursor}} {
					req.Entries, req.Bytes = count, noLimit
					p := s.page(t, req)
					equal(t, "entries", entries[after:last], decode(t, p))
					equal(t, "end cursor", protocol.Cursor{Stream: id, Seq: last, Link: link(last)}, p.Cursor())
					p.Release()
				}
			}
		}
		for _, seq := range []uint64{head + 1, 1 << 63} {
			_, err := s.Page(t.Context(), store.Read{Ref: ref, Behind: seq, Entries: 1, Bytes: 1})
			wantEqualError(t, err, &store.AheadError{Ref: ref, Seq: seq, Head: head})
		}
	}
	check()
	s.reopen(t)
	check()
	check() // from the cache
}
