package sqlite_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync/atomic"
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/relay/store"
)

// A write that is cancelled before it starts stores nothing.
func testCancelled(t *testing.T, open opener) {
	s := start(t, open)
	ref := named("notes")
	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	for range 20 { // select chooses randomly among ready cases
		if _, err := s.Append(cancelled, store.Append{Ref: ref, Batch: batch(1, "a")}); !errors.Is(err, context.Canceled) {
			t.Fatalf("got %v, want context.Canceled", err)
		}
	}
	s.wantNoStream(t, ref)

	// Under concurrency, a batch is stored if and only if Append succeeds.
	var written atomic.Int64
	concurrently(func(worker int) {
		for range 20 {
			ctx, cancel := context.WithCancel(t.Context())
			if worker%2 == 0 {
				go cancel()
			}
			_, err := s.Append(ctx, store.Append{Ref: ref, Batch: batch(1, "a")})
			cancel()
			if err == nil {
				written.Add(1)
			} else if worker%2 != 0 || !errors.Is(err, context.Canceled) {
				t.Error(err)
			}
		}
	})
	equal(t, "entries", int(written.Load()), len(s.readAll(t, ref, noLimit)))
}

// A closed store returns ErrClosed.
func testClosed(t *testing.T, open opener) {
	s := start(t, open)
	ref := named("notes")
	s.write(t, ref, batch(1, "a"))
	s.close(t)
	for name, call := range map[string]func() error{
		"Append": func() error {
			_, err := s.Append(t.Context(), store.Append{Ref: ref, Batch: batch(1, "b")})
			return err
		},
		"Page": func() error {
			_, err := s.Page(t.Context(), store.Read{Ref: ref, Entries: 1, Bytes: 1})
			return err
		},
		"Heads":   func() error { _, err := s.Heads(t.Context(), ref.Space, []string{ref.Name}); return err },
		"Streams": func() error { _, err := s.Streams(t.Context(), store.Ref{}, 1); return err },
		"Stream":  func() error { _, err := s.Stream(t.Context(), ref); return err },
		"Back":    func() error { _, err := s.Back(t.Context(), ref, 0, 1); return err },
		"Record":  func() error { _, err := s.Record(t.Context(), ref, 1); return err },
		"Totals":  func() error { _, err := s.Totals(t.Context()); return err },
	} {
		for range 20 { // select chooses randomly among ready cases
			if err := call(); !errors.Is(err, store.ErrClosed) {
				t.Fatalf("%s: got %v, want ErrClosed", name, err)
			}
		}
	}
}

// Closing during writes keeps exactly the acknowledged batches.
func testCloseDuringWrites(t *testing.T, open opener) {
	needtest.Long(t, "slow")
	for range 5 {
		s := start(t, open)
		var written atomic.Int64
		closing := make(chan struct{})
		closed := make(chan error, 1)
		go func() {
			<-closing
			closed <- s.Close()
		}()
		concurrently(func(worker int) {
			for round := 0; ; round++ {
				if worker == 0 && round == 3 {
					close(closing)
				}
				_, err := s.Append(t.Context(), store.Append{Ref: named("notes"), Batch: batch(1, "a", "b")})
				if errors.Is(err, store.ErrClosed) {
					return
				}
				if err != nil {
					t.Error(err)
					return
				}
				written.Add(2)
			}
		})
		if err := <-closed; err != nil {
			t.Fatal(err)
		}
		s.reopen(t)
		equal(t, "entries", int(written.Load()), len(s.readAll(t, named("notes"), noLimit)))
	}
}

// A closed store is a single file that holds all data.
func testReopen(t *testing.T, open opener) {
	s := start(t, open)
	want := make(map[store.Ref]int)
	for round := range 4 {
		for i := range 3 + round {
			ref := store.Ref{Space: fmt.Sprint("space", i%2), Name: fmt.Sprint("stream", i)}
			s.write(t, ref, batch(uint32(round), fmt.Sprint(round), "x"))
			want[ref] += 2
		}
		s.close(t)
		files, err := os.ReadDir(s.folder)
		if err != nil {
			t.Fatal(err)
		}
		if len(files) != 1 {
			t.Errorf("got files %v after Close, want 1", files)
		}
		s.reopen(t)
		for ref, n := range want {
			equal(t, "entries", n, len(s.readAll(t, ref, 3)))
		}
	}
}
