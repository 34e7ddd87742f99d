package sqlite_test

import (
	"errors"
	"fmt"
	"sync"
	"testing"

	"hearth/relay/protocol"
	"hearth/relay/store"
)

// workers is the number of concurrent writers.
const workers = 32

// concurrently calls f on all workers at once and waits for them.
func concurrently(f func(worker int)) {
	var wg sync.WaitGroup
	ready := make(chan struct{})
	for worker := range workers {
		wg.Go(func() {
			<-ready
			f(worker)
		})
	}
	close(ready)
	wg.Wait()
}

// Concurrent batches are stored contiguously at the positions that Append returns.
func testRacingWriters(t *testing.T, open opener) {
	for _, streams := range []int{1, 5, workers} {
		t.Run(fmt.Sprint(streams), func(t *testing.T) { testRace(t, open, streams) })
	}
}

func testRace(t *testing.T, open opener, streams int) {
	const rounds = 20
	s := start(t, open)
	placed := make([]map[uint64]string, streams) // expected data by position
	for i := range placed {
		placed[i] = make(map[uint64]string)
	}
	ids := make([]protocol.Identity, streams)
	var mu sync.Mutex
	concurrently(func(worker int) {
		for round := range rounds {
			stream := (worker + round) % streams
			entries := make([]string, 1+(worker+round)%4)
			for i := range entries {
				entries[i] = fmt.Sprintf("%d of %d, round %d", i, worker, round)
			}
			w, err := s.Append(t.Context(), store.Append{
				Ref: named(fmt.Sprint(stream)), Batch: batch(1, entries...), Writer: fmt.Sprint(worker % 3),
			})
			if err != nil {
				t.Error(err)
				return
			}
			if w.Last-w.First+1 != uint64(len(entries)) || w.Repeated {
				t.Errorf("batch of %d entries: unexpected result %+v", len(entries), w)
			}
			mu.Lock()
			if ids[stream] == (protocol.Identity{}) {
				ids[stream] = w.Stream
			}
			if ids[stream] != w.Stream {
				t.Errorf("one stream has the identities %s and %s", ids[stream], w.Stream)
			}
			for i, e := range entries {
				placed[stream][w.First+uint64(i)] = e
			}
			mu.Unlock()
			// A refusal does not affect the rest of its group.
			wrong := batch(0, "never")
			if _, err := s.Append(t.Context(), store.Append{Ref: named(fmt.Sprint(stream)), Batch: wrong}); !isEpochBehind(err) {
				t.Errorf("got %v, want an EpochBehindError", err)
			}
		}
	})
	for range 2 {
		total := 0
		for stream := range streams {
			entries := s.readAll(t, named(fmt.Sprint(stream)), 100)
			equal(t, "entries", len(placed[stream]), len(entries))
			for _, e := range entries {
				if placed[stream][e.Seq] != string(e.Data) {
					t.Fatalf("got %q at position %d, want %q", e.Data, e.Seq, placed[stream][e.Seq])
				}
			}
			total += len(entries)
		}
		totals, err := s.Totals(t.Context())
		if err != nil || totals.Entries != uint64(total) || totals.Streams != streams {
			t.Errorf("want %d entries in %d streams, got %+v, %v", total, streams, totals, err)
		}
		s.reopen(t)
	}
}

func isEpochBehind(err error) bool {
	_, ok := errors.AsType[*store.EpochBehindError](err)
	return ok
}

// Exactly one of several concurrent writes to position 1 succeeds.
func testRacingCreation(t *testing.T, open opener) {
	s := start(t, open)
	for round := range 10 {
		ref := named(fmt.Sprint("new", round))
		var mu sync.Mutex
		var won []string
		concurrently(func(worker int) {
			b := batch(1, fmt.Sprint(worker))
			b.First = new(uint64(1))
			_, err := s.Append(t.Context(), store.Append{Ref: ref, Batch: b})
			mu.Lock()
			defer mu.Unlock()
			if err == nil {
				won = append(won, fmt.Sprint(worker))
			} else if _, ok := errors.AsType[*store.OutOfPlaceError](err); !ok {
				t.Error(err)
			}
		})
		if len(won) != 1 {
			t.Fatalf("got %d successful writes, want 1", len(won))
		}
		equal(t, "entries", won, texts(s.readAll(t, ref, noLimit)))
	}
}
