package sqlite_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	driver "zombiezen.com/go/sqlite"
	"zombiezen.com/go/sqlite/sqlitex"

	"hearth/internal/testutil/needtest"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// openPaused opens a store whose writer blocks after its first commit until resume is
// called, so that a test controls the queue. onPublish, if set, is called for each new
// head before the write returns.
func openPaused(t *testing.T, path string, onPublish func(name string)) (s *sqlite.Store, resume func()) {
	t.Helper()
	hold := make(chan struct{})
	s = open(t, path, sqlite.Options{Publish: func(moves []store.Moved) {
		<-hold
		for _, m := range moves {
			if onPublish != nil {
				onPublish(m.Name)
			}
		}
	}})
	go writeNonFatal(t, s, "first", "a")
	synctest.Wait() // until the writer blocks
	return s, func() { close(hold) }
}

// A request cancelled in the queue writes nothing and does not affect its group.
func TestCancelledInQueue(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s, resume := openPaused(t, tempPath(t), nil)
		ctx, cancel := context.WithCancel(t.Context())
		errs := make(chan error, 10)
		for i := range 10 {
			go func() {
				_, err := s.Append(ctx, store.Append{Ref: named(fmt.Sprint(i)), Batch: singleEntry("gone")})
				errs <- err
			}()
			go writeNonFatal(t, s, "stays", fmt.Sprint(i))
		}
		synctest.Wait()
		cancel()
		resume()
		synctest.Wait()
		for range 10 {
			if err := <-errs; !errors.Is(err, context.Canceled) {
				t.Errorf("got %v, want context.Canceled", err)
			}
		}
		if n := len(read(t, s, "stays")); n != 10 {
			t.Errorf("got %d entries, want 10", n)
		}
		list, err := s.Streams(t.Context(), store.Ref{}, 100)
		if err != nil || len(list) != 2 {
			t.Errorf("got streams %+v, %v, want 2", list, err)
		}
	})
}

// A large batch can be cancelled while it waits for another large batch.
func TestCancelledBehindLarge(t *testing.T) {
	needtest.Long(t, "slow")
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		// Cancel when the small batch commits: by then the writer has seen both large
		// ones.
		ctx, cancel := context.WithCancel(t.Context())
		s, resume := openPaused(t, tempPath(t), func(name string) {
			if name == "small" {
				cancel()
			}
		})
		go func() {
			if _, err := s.Append(t.Context(), store.Append{Ref: named("large"), Batch: largeBatch()}); err != nil {
				t.Error(err)
			}
		}()
		synctest.Wait()
		errs := make(chan error, 1)
		go func() {
			_, err := s.Append(ctx, store.Append{Ref: named("gone"), Batch: largeBatch()})
			errs <- err
		}()
		synctest.Wait()
		go writeNonFatal(t, s, "small", "a")
		synctest.Wait()
		resume()
		if err := <-errs; !errors.Is(err, context.Canceled) {
			t.Errorf("got %v, want context.Canceled", err)
		}
		synctest.Wait()
		if n := len(read(t, s, "large")); n != largeBatch().Entries.Len() {
			t.Errorf("the other batch is incomplete: %d entries", n)
		}
		_, err := s.Stream(t.Context(), named("gone"))
		wantError[*store.NotFoundError](t, err)
	})
}

// The duplicate check of a large batch spans transactions. It does not block small
// batches and can be cancelled.
func TestLargeDuplicateCheck(t *testing.T) {
	needtest.Long(t, "slow")
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		path := tempPath(t)
		b := sealedBatch(5_000, 1_000)
		// The first candidate differs only in its last entry.
		list := slices.Collect(b.Entries.All())
		list[len(list)-1] = []byte("S\x01another")
		like := protocol.Batch{Epoch: b.Epoch, Entries: protocol.NewEntries(list...)}
		s := open(t, path, sqlite.Options{})
		var first store.Written
		for _, batch := range []protocol.Batch{like, b} {
			var err error
			if first, err = s.Append(t.Context(), store.Append{Ref: named("large"), Batch: batch}); err != nil {
				t.Fatal(err)
			}
		}
		closeStore(t, s)
		execSQL(t, path, fmt.Sprintf("INSERT INTO batch SELECT stream, key, 1 FROM batch WHERE first = %d", first.First))
		// Cancel after the first transaction of the check.
		ctx, cancel := context.WithCancel(t.Context())
		s, resume := openPaused(t, path, func(name string) {
			if name == "small" {
				cancel()
			}
		})
		errs := make(chan error, 1)
		go func() {
			_, err := s.Append(ctx, store.Append{Ref: named("large"), Batch: b})
			errs <- err
		}()
		synctest.Wait()
		go writeNonFatal(t, s, "small", "a")
		synctest.Wait()
		resume()
		if err := <-errs; !errors.Is(err, context.Canceled) {
			t.Errorf("got %v, want context.Canceled", err)
		}
		again, err := s.Append(t.Context(), store.Append{Ref: named("large"), Batch: b})
		first.Repeated = true
		if err != nil || again != first {
			t.Errorf("got %+v, want %+v: %v", again, first, err)
		}
	})
}

// Close fails queued requests without writing them, and keeps the committed group.
func TestClosedInQueue(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		path := tempPath(t)
		s, resume := openPaused(t, path, nil)
		waiting := make(chan error, 10)
		for range 10 {
			go func() {
				_, err := tryWrite(t, s, "notes", "a")
				waiting <- err
			}()
		}
		synctest.Wait()
		go s.Close()
		synctest.Wait()
		resume()
		synctest.Wait()
		for range 10 {
			if err := <-waiting; !errors.Is(err, store.ErrClosed) {
				t.Errorf("got %v, want ErrClosed", err)
			}
		}
		s = open(t, path, sqlite.Options{})
		list, err := s.Streams(t.Context(), store.Ref{}, 100)
		if err != nil || len(list) != 1 || list[0].Ref != named("first") {
			t.Errorf("got streams %+v, %v, want only first", list, err)
		}
	})
}

// Queued batches share a commit and keep their order. Refused batches in the group leave
// no trace.
func TestGroupCommit(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		path := tempPath(t)
		s, resume := openPaused(t, path, nil)
		results := make(chan error, 100)
		for i := range 20 {
			for _, b := range []protocol.Batch{singleEntry(fmt.Sprint(i)), {Epoch: 0, Entries: singleEntry("never").Entries}} {
				go func() {
					_, err := s.Append(t.Context(), store.Append{Ref: named("notes"), Batch: b})
					results <- err
				}()
				synctest.Wait() // fixes the queue order
			}
		}
		resume()
		synctest.Wait()
		refusals := 0
		for range 40 {
			if err := <-results; err != nil {
				wantError[*store.EpochBehindError](t, err)
				refusals++
			}
		}
		if refusals != 20 {
			t.Errorf("got %d refusals, want 20", refusals)
		}
		for i, text := range read(t, s, "notes") {
			if text != fmt.Sprint(i) {
				t.Errorf("entry %d is out of order: %q", i+1, text)
			}
		}
		if n := selectInt(t, path, "SELECT count(*) FROM run WHERE id >> 38 = (SELECT key FROM stream WHERE name = 'notes')"); n != 1 {
			t.Errorf("got %d segments, want 1", n)
		}
	})
}

// writeNonFatal is like write, but may be called from any goroutine.
func writeNonFatal(t *testing.T, s *sqlite.Store, name, entry string) {
	t.Helper()
	if _, err := tryWrite(t, s, name, entry); err != nil {
		t.Error(err)
	}
}

func singleEntry(text string) protocol.Batch {
	return protocol.Batch{Epoch: 1, Entries: protocol.NewEntries([]byte(text))}
}

// largeBatchEntries empty entries take over 4 MB, several times the budget of
// a transaction.
const largeBatchEntries = 100_000

// largeBatch returns a batch that spans several transactions.
func largeBatch() protocol.Batch {
	return protocol.Batch{Epoch: 1, Entries: protocol.NewEntries(make([][]byte, largeBatchEntries)...)}
}

// While another program locks the database, queued writes fail as a group instead of
// timing out one by one. Writes succeed again afterwards.
func TestLockedDatabase(t *testing.T) {
	needtest.Long(t, "slow")
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		path := tempPath(t)
		s, resume := openPaused(t, path, nil)
		other, err := driver.OpenConn(path, driver.OpenReadWrite)
		if err != nil {
			t.Fatal(err)
		}
		defer other.Close()
		do := func(statement string) {
			t.Helper()
			if err := sqlitex.ExecuteTransient(other, statement, nil); err != nil {
				t.Fatal(err)
			}
		}

		do("BEGIN IMMEDIATE")
		errs := make([]error, 64)
		var writing sync.WaitGroup
		for i := range errs {
			writing.Go(func() { _, errs[i] = tryWrite(t, s, fmt.Sprint(i), "b") })
		}
		synctest.Wait() // until all writes are queued
		resume()
		writing.Wait()

		// Each attempt to lock the database creates its own error value.
		cause := errors.Unwrap(errs[0])
		if cause == nil || !strings.Contains(cause.Error(), "locked by another program") {
			t.Fatalf("got %v, want a lock error", errs[0])
		}
		for i, err := range errs {
			if !errors.Is(err, cause) {
				t.Fatalf("write %d: got %v, want the error of the same attempt as write 0", i, err)
			}
		}

		do("ROLLBACK")
		write(t, s, "first", "c")
		if list := read(t, s, "first"); len(list) != 2 {
			t.Errorf("got entries %q, want 2", list)
		}
	})
}
