package storetest

import (
	"testing"

	"hearth/relay/protocol"
	"hearth/relay/store"
)

// Reading after a position equals reading after its cursor. Every page, even an empty
// one, returns its end cursor.
func testReadAfterPosition(t *testing.T, open Open) {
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
				}
			}
		}
		for _, seq := range []uint64{head + 1, 1 << 63} {
			_, err := s.Page(t.Context(), store.Read{Ref: ref, Behind: seq, Entries: 1, Bytes: 1})
			wantError(t, err, &store.AheadError{Ref: ref, Seq: seq, Head: head})
		}
	}
	check()
	s.reopen(t)
	check()
	check() // from the cache
}
