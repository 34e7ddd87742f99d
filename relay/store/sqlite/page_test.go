package sqlite_test

import (
	"bytes"
	"context"
	"testing"

	"hearth/internal/testutil/alloctest"
	"hearth/internal/testutil/needtest"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"

	"pgregory.net/rapid"
)

// A page does not copy, and so cannot retain, the whole segment that it was read from.
func TestPageMemory(t *testing.T) {
	s := open(t, tempPath(t), sqlite.Options{})
	w, err := s.Append(t.Context(), store.Append{Ref: named("notes"), Batch: sealedBatch(700, 300)}) // most of a segment
	if err != nil {
		t.Fatal(err)
	}

	const pages, maxPerPage = 200, 64 << 10
	for _, after := range []uint64{w.Last - 1, w.Last / 2} { // the tail cache serves only the first
		before, err := s.Record(t.Context(), named("notes"), after)
		if err != nil {
			t.Fatal(err)
		}
		read := store.Read{
			Ref: named("notes"), After: &protocol.Cursor{Stream: w.Stream, Seq: after, Link: before.Link},
			Entries: 1, Bytes: protocol.MaxPageData,
		}

		allocated := alloctest.Bytes(func() {
			for range pages {
				page, err := s.Page(t.Context(), read) // not released, so that no page reuses a chunk
				if err != nil || page.Count != 1 {
					t.Fatalf("got %d entries, %v, want 1", page.Count, err)
				}
			}
		})
		if allocated > pages*maxPerPage {
			t.Errorf("%d pages after position %d allocated %d bytes", pages, after, allocated)
		}
	}
}

// Pages are correct for any mix of entry sizes, waste little memory, and are unaffected
// by chunk reuse.
func TestPageChunks(t *testing.T) {
	needtest.Long(t, "slow")
	s := open(t, tempPath(t), sqlite.Options{})
	const batches = 40
	var data [][]byte
	for i := range batches {
		batch := make([][]byte, 1+i%7)
		for j := range batch {
			size := []int{0, 100, 30_000, store.PieceSize / 3, store.PieceSize, 2 * store.PieceSize}[(i*i+j)%6]
			batch[j] = bytes.Repeat([]byte{byte(len(data) + j)}, size)
		}
		data = append(data, batch...)
		if _, err := s.Append(t.Context(), store.Append{
			Ref: named("notes"), Batch: protocol.Batch{Entries: protocol.NewEntries(batch...)},
		}); err != nil {
			t.Fatal(err)
		}
	}
	cursors := []*protocol.Cursor{nil}
	for seq := 1; seq < len(data); {
		p, err := s.Page(t.Context(), store.Read{
			Ref: named("notes"), After: cursors[len(cursors)-1], Entries: protocol.MaxPageEntries, Bytes: protocol.MaxPageData,
		})
		if err != nil {
			t.Fatal(err)
		}
		for e, err := range p.All() {
			if err != nil {
				t.Fatal(err)
			}
			cursors = append(cursors, &protocol.Cursor{Stream: p.Stream, Seq: e.Seq, Link: e.Link})
			seq++
		}
	}
	rapid.Check(t, func(t *rapid.T) {
		after := rapid.IntRange(0, len(data)-1).Draw(t, "after")
		limit := rapid.IntRange(1, len(data)).Draw(t, "limit")
		p, err := s.Page(context.Background(), store.Read{
			Ref: named("notes"), After: cursors[after], Entries: limit, Bytes: protocol.MaxPageData,
		})
		if err != nil || p.Count == 0 || p.Count > limit {
			t.Fatalf("got %d entries, want 1 to %d: %v", p.Count, limit, err)
		}
		held, size := 0, 0
		for _, chunk := range p.Wire {
			held += cap(chunk)
			size += len(chunk)
		}
		if held > 2*size+store.PieceSize {
			t.Fatalf("%d bytes use a capacity of %d", size, held)
		}
		seq := after
		for e, err := range p.All() {
			if err != nil || int(e.Seq) != seq+1 || !bytes.Equal(e.Data, data[seq]) {
				t.Fatalf("wrong entry at position %d: %v", seq+1, err)
			}
			seq++
		}
		if seq != after+p.Count {
			t.Fatalf("got %d entries, want %d", seq-after, p.Count)
		}
		if rapid.Bool().Draw(t, "release") {
			p.Release()
		}
	})
}

// A limit of zero returns an empty page and does not mark the stream as corrupt.
func TestPageZeroLimit(t *testing.T) {
	s := open(t, tempPath(t), sqlite.Options{})
	write(t, s, "notes", "a")
	p, err := s.Page(t.Context(), store.Read{Ref: named("notes")})
	if err != nil || p.Count != 0 || p.Last != 0 || p.Head != 1 {
		t.Errorf("got %+v, %v, want an empty page with head 1", p, err)
	}
	write(t, s, "notes", "b")
}
