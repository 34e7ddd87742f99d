package sqlite_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// Verify covers all data and reports progress, with any number of workers.
func testVerify(t *testing.T, open opener) {
	needtest.Long(t, "slow")
	s := start(t, open)
	v, err := s.Verify(t.Context(), store.Verify{})
	if err != nil || !v.Sound() || v.Streams != 0 {
		t.Errorf("empty store: %+v, %v", v, err)
	}
	for i := range 3 {
		ref := store.Ref{Space: fmt.Sprint("space-", i%2), Name: fmt.Sprint("stream-", i)}
		s.write(t, ref, batch(1, "a", "bc"))
		s.write(t, ref, emptyEntries(1+15_000*i))
		s.write(t, ref, batch(2, "S\x01d", "L\x01e"))
		s.write(t, ref, protocol.Batch{Epoch: 3, Entries: protocol.NewEntries(make([]byte, 3<<20))})
	}
	want, err := s.Totals(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, workers := range []int{0, 1, 4} {
		var last, total uint64
		v, err := s.Verify(t.Context(), store.Verify{Workers: workers, Progress: func(done, size uint64) {
			if done < last || done > size {
				t.Errorf("invalid progress %d of %d after %d", done, size, last)
			}
			last, total = done, size
		}})
		if err != nil || !v.Sound() {
			t.Errorf("Verify failed: %+v, %v", v, err)
		}
		equal(t, "verified totals", []uint64{uint64(want.Streams), want.Entries, want.Bytes}, []uint64{uint64(v.Streams), v.Entries, v.Bytes})
		equal(t, "final progress", []uint64{want.Bytes, want.Bytes}, []uint64{last, total})
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := s.Verify(ctx, store.Verify{}); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want context.Canceled", err)
	}
	s.close(t)
	if _, err := s.Verify(t.Context(), store.Verify{}); !errors.Is(err, store.ErrClosed) {
		t.Errorf("got %v, want ErrClosed", err)
	}
}

// Verify can be restricted to one stream.
func testVerifyOne(t *testing.T, open opener) {
	s := start(t, open)
	s.write(t, named("notes"), batch(1, "a", "b"))
	s.write(t, named("calendar"), batch(1, "c"))
	v, err := s.Verify(t.Context(), store.Verify{Only: named("notes")})
	if err != nil || !v.Sound() || v.Streams != 1 || v.Entries != 2 || v.Bytes != 2 {
		t.Errorf("got %+v, %v, want one intact stream with 2 entries", v, err)
	}
	_, err = s.Verify(t.Context(), store.Verify{Only: named("none")})
	wantEqualError(t, err, &store.NotFoundError{Ref: named("none")})
}

// Concurrent writes are not reported as corruption.
func testVerifyDuringWrites(t *testing.T, open opener) {
	needtest.Long(t, "slow")
	const rounds = 12
	s := start(t, open)
	finished := make(chan struct{})
	go func() {
		defer close(finished)
		concurrently(func(worker int) {
			for round := range rounds {
				b := batch(uint32(round), fmt.Sprintf("S\x01 %d, %d", worker, round), "L\x01")
				if worker%16 == 0 {
					b = batch(uint32(round), slices.Repeat([]string{strings.Repeat("x", 1000)}, 1100)...) // spans two transactions
				}
				_, err := s.Append(t.Context(), store.Append{Ref: named(fmt.Sprint("stream-", worker%5)), Batch: b})
				if _, stale := errors.AsType[*store.EpochBehindError](err); err != nil && !stale {
					t.Error(err)
				}
			}
		})
	}()
	for checks := 0; ; checks++ {
		v, err := s.Verify(t.Context(), store.Verify{Workers: checks % 3})
		if err != nil || !v.Sound() {
			t.Errorf("Verify failed: %+v, %v", v, err)
		}
		select {
		case <-finished:
			if checks > 0 {
				return
			}
		default:
		}
	}
}
