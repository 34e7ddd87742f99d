package sqlite_test

import (
	"bytes"
	"fmt"
	"sync"
	"testing"
	"time"

	"hearth/internal/testutil/needtest"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// manyEntries is above 1<<16. That many empty entries take about 3 MB, which
// spans several transactions.
const manyEntries = 70_000

// emptyEntries returns a batch of empty entries, about 50 bytes each in wire encoding.
func emptyEntries(entries int) protocol.Batch {
	return protocol.Batch{Epoch: 1, Entries: protocol.NewEntries(make([][]byte, entries)...)}
}

// A batch of many entries is stored as one batch.
func testManyEntries(t *testing.T, open opener) {
	needtest.Long(t, "slow")
	s := start(t, open)
	ref := named("notes")
	s.write(t, ref, batch(1, "before"))
	b := emptyEntries(manyEntries)
	w := s.write(t, ref, b)
	equal(t, "result", store.Written{Stream: w.Stream, Epoch: 1, First: 2, Last: manyEntries + 1}, w)
	s.write(t, ref, batch(1, "after"))
	s.reopen(t)
	entries := s.readAll(t, ref, protocol.MaxPageEntries)
	if len(entries) != manyEntries+2 {
		t.Fatalf("got %d entries, want %d", len(entries), manyEntries+2)
	}
	for i, e := range entries {
		if ends := i == 0 || i >= manyEntries; e.EndsBatch != ends {
			t.Fatalf("entry %d: unexpected EndsBatch %t", e.Seq, e.EndsBatch)
		}
	}
}

// An entry of the maximum size can be written, read and deduplicated.
func testLargeEntry(t *testing.T, open opener) {
	needtest.Long(t, "slow")
	s := start(t, open)
	ref := named("notes")
	data := bytes.Repeat([]byte("S\x01 a large entry "), protocol.MaxEntry/16+1)[:protocol.MaxEntry]
	b := protocol.Batch{Epoch: 1, Entries: protocol.NewEntries(data)}
	s.write(t, ref, batch(1, "before"))
	w := s.write(t, ref, b)
	s.write(t, ref, batch(1, "after"))
	for range 2 {
		entries := s.readAll(t, ref, noLimit)
		equal(t, "entry sizes", []int{6, len(data), 5}, []int{len(entries[0].Data), len(entries[1].Data), len(entries[2].Data)})
		if !bytes.Equal(entries[1].Data, data) {
			t.Error("Page returned different data")
		}
		r, err := s.Record(t.Context(), ref, 2)
		if err != nil || !bytes.Equal(r.Data, data) {
			t.Errorf("Record returned different data or failed: %v", err)
		}
		s.reopen(t)
	}
	w.Repeated = true
	equal(t, "repeated batch", w, s.write(t, ref, b))
}

// Concurrent large and small batches stay contiguous, and readers never see part of a
// batch.
func testLargeAndSmall(t *testing.T, open opener) {
	needtest.Long(t, "slow")
	s := start(t, open)
	old, fresh := named("old"), named("fresh")
	s.write(t, old, batch(1, "before"))
	large := []struct {
		store.Ref
		protocol.Batch
	}{
		{old, emptyEntries(manyEntries)},
		{fresh, emptyEntries(manyEntries)}, // creates its stream
		{old, protocol.Batch{Epoch: 1, Entries: protocol.NewEntries(make([]byte, protocol.MaxEntry))}},
	}
	var writing, watching sync.WaitGroup
	done := make(chan struct{})
	var mu sync.Mutex
	sizes := make(map[store.Ref]map[uint64]int) // batch length by first position
	note := func(ref store.Ref, w store.Written, err error) {
		if err != nil {
			t.Error(err)
			return
		}
		mu.Lock()
		defer mu.Unlock()
		if sizes[ref] == nil {
			sizes[ref] = make(map[uint64]int)
		}
		sizes[ref][w.First] = int(w.Last - w.First + 1)
	}
	sizes[old] = map[uint64]int{1: 1}
	for _, l := range large {
		writing.Go(func() {
			w, err := s.Append(t.Context(), store.Append{Ref: l.Ref, Batch: l.Batch})
			note(l.Ref, w, err)
		})
	}
	for writer := range 4 {
		writing.Go(func() {
			for round := range 25 {
				for _, ref := range []store.Ref{old, fresh, named(fmt.Sprint(writer))} {
					// Small batches must not disturb a large one in progress.
					b := batch(1, make([]string, 1+round%3)...)
					w, err := s.Append(t.Context(), store.Append{Ref: ref, Batch: b, Writer: fmt.Sprint(writer)})
					note(ref, w, err)
				}
			}
		})
	}
	for _, ref := range []store.Ref{old, fresh} {
		watching.Go(func() { s.watch(t, ref, done) })
	}
	writing.Wait()
	close(done)
	watching.Wait()
	s.reopen(t)
	for ref, lengths := range sizes {
		entries := s.readAll(t, ref, protocol.MaxPageEntries)
		for at := 0; at < len(entries); {
			n, ok := lengths[uint64(at)+1]
			if !ok {
				t.Fatalf("no batch of %s starts at %d", ref.Name, at+1)
			}
			for i := range n {
				if e := entries[at+i]; e.EndsBatch != (i == n-1) {
					t.Fatalf("entry %d of %s, number %d of %d in its batch: unexpected EndsBatch %t", e.Seq, ref.Name, i+1, n, e.EndsBatch)
				}
			}
			at += n
		}
	}
}

// watch checks that the head is always at the end of a batch, until done is closed.
func (s *testStore) watch(t *testing.T, ref store.Ref, done <-chan struct{}) {
	for head := uint64(0); ; {
		select {
		case <-done:
			return
		case <-time.After(time.Millisecond): // leave CPU time to the writers
		}
		heads, err := s.Heads(t.Context(), ref.Space, []string{ref.Name})
		if err != nil {
			t.Error(err)
			return
		}
		if !heads[0].Exists() {
			continue
		}
		records, err := s.Back(t.Context(), ref, 0, 1)
		if err != nil || len(records) != 1 {
			t.Errorf("got %d records, %v, want 1", len(records), err)
			return
		}
		last := records[0]
		if !last.EndsBatch || last.Seq < heads[0].Head || last.Seq < head {
			t.Errorf("%s: stale or partial head %d, EndsBatch %t", ref.Name, last.Seq, last.EndsBatch)
			return
		}
		head = last.Seq
		p, err := s.Page(t.Context(), store.Read{
			Ref: ref, After: &protocol.Cursor{Stream: heads[0].Stream, Seq: last.Seq, Link: last.Link},
			Entries: 10, Bytes: noLimit,
		})
		if err != nil || p.Head < head {
			t.Errorf("page after %d: got head %d, %v", head, p.Head, err)
			return
		}
	}
}
