package sqlite_test

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"testing"

	"hearth/relay/protocol"
	"hearth/relay/store"
)

// Each new head is published once, before the write returns. Repeated and refused batches
// publish nothing.
func testNotify(t *testing.T, open opener) {
	s := start(t, open)
	var want []store.Moved
	expect := func() {
		t.Helper()
		equal(t, "published heads", want, s.publishedHeads())
	}
	write := func(ref store.Ref, b protocol.Batch) {
		t.Helper()
		w := s.write(t, ref, b)
		if !w.Repeated {
			want = append(want, store.Moved{Ref: ref, Stream: w.Stream, Head: w.Last, Before: w.First - 1})
		}
		expect()
	}
	write(named("a"), batch(1, "1", "2"))
	write(named("a"), batch(1, sealed("3")))
	write(store.Ref{Space: "other", Name: "a"}, batch(1, "1"))
	write(named("a"), batch(1, sealed("3")))
	if _, err := s.tryWrite(t, named("a"), batch(0, "stale")); err == nil {
		t.Error("a lower epoch was accepted")
	}
	expect()
	s.reopen(t)
	expect()
	write(named("a"), batch(1, "4"))
}

// Under concurrent writes, heads are published in order and are already readable. The
// last head is always published.
func testNotifyInOrder(t *testing.T, open opener) {
	var s store.Store
	var mu sync.Mutex
	heads := make(map[store.Ref]uint64)
	s = open(t, t.TempDir(), func(moves []store.Moved) {
		mu.Lock()
		defer mu.Unlock()
		for _, m := range moves {
			if m.Head <= heads[m.Ref] {
				t.Errorf("%s: head %d was published after %d", m.Name, m.Head, heads[m.Ref])
			}
			heads[m.Ref] = m.Head
			now, err := s.Heads(t.Context(), m.Space, []string{m.Name})
			if err != nil || now[0].Stream != m.Stream || now[0].Head < m.Head {
				t.Errorf("published %+v, but Heads = %+v, %v", m.State, now, err)
			}
		}
	})
	defer s.Close()
	concurrently(func(worker int) {
		for round := range 20 {
			ref := named(fmt.Sprint((worker + round) % 3))
			w, err := s.Append(t.Context(), store.Append{Ref: ref, Batch: batch(1, "x", "y")})
			if err != nil {
				t.Error(err)
				return
			}
			mu.Lock()
			if heads[ref] < w.Last {
				t.Errorf("Append returned position %d, but the published head is %d", w.Last, heads[ref])
			}
			mu.Unlock()
		}
	})
	for _, ref := range slices.Collect(maps.Keys(heads)) {
		now, err := s.Stream(t.Context(), ref)
		if err != nil {
			t.Fatal(err)
		}
		equal(t, "last head", now.Head, heads[ref])
	}
}
