package sqlite_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"testing"
	"time"

	"hearth/internal/testutil/needtest"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// A kill loses no acknowledged write.
func TestKilled(t *testing.T) {
	t.Parallel()
	path := tempPath(t)
	var killed []string // snapshots taken between commit and response
	var published []int
	var s *sqlite.Store
	count := 0
	s = open(t, path, sqlite.Options{Publish: func(moves []store.Moved) {
		count += len(moves)
		if count%7 == 0 {
			killed = append(killed, snapshot(t, path))
			published = append(published, count)
		}
	}})
	for i := range 50 {
		write(t, s, "notes", fmt.Sprint(i))
	}
	if len(killed) == 0 {
		t.Fatal("no snapshot was taken")
	}
	for i, path := range killed {
		s := open(t, path, sqlite.Options{})
		list := read(t, s, "notes")
		if len(list) != published[i] {
			t.Errorf("got %d entries, want %d", len(list), published[i])
		}
		w := write(t, s, "notes", "after")
		if w.Last != uint64(published[i])+1 {
			t.Errorf("next batch has the wrong position: %+v", w)
		}
		totals, err := s.Totals(t.Context())
		if err != nil || totals.Entries != w.Last || totals.Streams != 1 {
			t.Errorf("unexpected totals: %+v, %v", totals, err)
		}
		closeStore(t, s)
	}
}

// A WAL that ends in a partial or garbled commit recovers to the previous commit.
func TestTornWAL(t *testing.T) {
	needtest.Long(t, "slow")
	t.Parallel()
	path := tempPath(t)
	s := open(t, path, sqlite.Options{})
	sizes := []int64{0} // WAL size after each batch
	for i := range 10 {
		write(t, s, "notes", fmt.Sprint(i))
		info, err := os.Stat(path + "-wal")
		if err != nil {
			t.Fatal(err)
		}
		sizes = append(sizes, info.Size())
	}
	for batches := 1; batches < len(sizes); batches++ {
		for name, tear := range map[string]func(file string) error{
			"cut": func(file string) error { return os.Truncate(file, sizes[batches]-1) },
			"garbled": func(file string) error {
				data, err := os.ReadFile(file)
				if err != nil {
					return err
				}
				data[sizes[batches]-10] ^= 0xff
				return os.WriteFile(file, data[:sizes[batches]], 0o600)
			},
		} {
			killed := snapshot(t, path)
			if err := tear(killed + "-wal"); err != nil {
				t.Fatal(err)
			}
			s := open(t, killed, sqlite.Options{})
			list, err := tryRead(t, s, "notes")
			if batches == 1 {
				wantError[*store.NotFoundError](t, err)
			} else if err != nil || len(list) != batches-1 {
				t.Errorf("WAL %s in batch %d: got %d batches, %v, want all earlier ones", name, batches, len(list), err)
			}
			closeStore(t, s)
		}
	}
}

// A kill discards a partly written batch, and the stream if it was new. Small batches on
// other streams are not blocked by the large one.
func TestKilledInLargeBatch(t *testing.T) {
	needtest.Long(t, "slow")
	t.Parallel()
	path := tempPath(t)
	large := protocol.Batch{Epoch: 2, Entries: protocol.NewEntries(make([][]byte, largeBatchEntries)...)}
	var killed string // snapshot with a partly written batch
	half := make(chan struct{})
	s := open(t, path, sqlite.Options{Publish: func([]store.Moved) {
		const query = "SELECT count(*) FROM stream WHERE tail > head"
		// The callback blocks the writer, so the files do not change.
		if killed == "" && selectInt(t, path, query) > 0 {
			killed = snapshot(t, path)
			close(half)
		}
	}})
	write(t, s, "old", "a", "b")
	for attempt := 0; ; attempt++ {
		var writing sync.WaitGroup
		for _, ref := range []store.Ref{named("old"), named(fmt.Sprint("fresh", attempt))} {
			writing.Go(func() {
				if _, err := s.Append(t.Context(), store.Append{Ref: ref, Batch: large}); err != nil {
					t.Error(err)
				}
			})
		}
		done := make(chan struct{})
		go func() { writing.Wait(); close(done) }()
		for running := true; running; {
			write(t, s, "small", "x")
			select {
			case <-done:
				running = false
			default:
			}
		}
		select {
		case <-half:
		default:
			if attempt < 10 {
				continue // by chance, no small batch was interleaved
			}
			t.Fatal("large batches block small ones on other streams")
		}
		break
	}
	closeStore(t, s)

	const leftovers = "SELECT (SELECT count(*) FROM stream WHERE tail > head OR head = 0)"
	if selectInt(t, killed, leftovers) == 0 {
		t.Fatal("the snapshot has no incomplete batch")
	}
	heads := selectInt(t, killed, "SELECT sum(head) FROM stream WHERE head > 0")
	again := open(t, killed, sqlite.Options{})
	list, err := again.Streams(t.Context(), store.Ref{}, 100)
	if err != nil {
		t.Fatal(err)
	}
	var sum uint64
	for _, stream := range list {
		sum += stream.Head
		if got := read(t, again, stream.Name); uint64(len(got)) != stream.Head {
			t.Errorf("%s: got %d entries, want %d", stream.Name, len(got), stream.Head)
		}
	}
	if sum != uint64(heads) {
		t.Errorf("got %d entries in total, want %d", sum, heads)
	}
	waitForZero(t, killed, leftovers)
	for _, ref := range []store.Ref{named("old"), named("fresh0")} {
		next := singleEntry("c")
		if slices.ContainsFunc(list, func(s store.Stream) bool { return s.Ref == ref && s.Head >= largeBatchEntries }) {
			next.Epoch = large.Epoch // this stream's large batch committed before the kill
		}
		w, err := again.Append(t.Context(), store.Append{Ref: ref, Batch: next})
		if err != nil {
			t.Fatal(err)
		}
		if stream, err := again.Stream(t.Context(), ref); err != nil || stream.Head != w.Last {
			t.Errorf("wrong head after the next batch: %+v, %v", stream, err)
		}
	}
}

// waitForZero polls a count until it is 0.
func waitForZero(t *testing.T, path, query string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for selectInt(t, path, query) > 0 {
		select {
		case <-ctx.Done():
			t.Fatal("incomplete batches were not removed")
		case <-time.After(time.Millisecond):
		}
	}
}

// Closing during a large batch fails the write and discards the batch.
func TestClosedInLargeBatch(t *testing.T) {
	t.Parallel()
	path := tempPath(t)
	large := protocol.Batch{Epoch: 1, Entries: protocol.NewEntries(make([][]byte, largeBatchEntries)...)}
	half, closing := make(chan struct{}), make(chan struct{})
	var once sync.Once
	s := open(t, path, sqlite.Options{Publish: func([]store.Moved) {
		if selectInt(t, path, "SELECT count(*) FROM stream WHERE tail > head") > 0 {
			once.Do(func() {
				close(half)
				<-closing
			})
		}
	}})
	want := []string{"a"}
	write(t, s, "notes", want...)
	result := make(chan error, 1)
	var small sync.WaitGroup
	begin := func() {
		_, err := s.Append(t.Context(), store.Append{Ref: named("notes"), Batch: large})
		result <- err
	}
	go begin()
	for waiting := true; waiting; {
		small.Go(func() {
			if _, err := tryWrite(t, s, "small", "x"); err != nil && !errors.Is(err, store.ErrClosed) {
				t.Error(err)
			}
		})
		select {
		case <-half:
			waiting = false
		case err := <-result: // finished before a small batch was interleaved; retry
			if err != nil {
				t.Fatal(err)
			}
			want = append(want, make([]string, largeBatchEntries)...)
			go begin()
		case <-time.After(time.Millisecond):
		}
	}
	closed := make(chan error, 1)
	go func() { closed <- s.Close() }()
	for err := error(nil); err == nil; {
		_, err = s.Totals(t.Context()) // fails once Close has started
	}
	close(closing)
	if err := <-closed; err != nil {
		t.Fatal(err)
	}
	small.Wait()
	if err := <-result; !errors.Is(err, store.ErrClosed) {
		t.Errorf("got %v, want ErrClosed", err)
	}
	s = open(t, path, sqlite.Options{})
	if got := read(t, s, "notes"); !slices.Equal(want, got) {
		t.Errorf("got %d entries, want %d", len(got), len(want))
	}
}

// After a kill between commit and response, the events, cursors, state and runs all
// reflect the same last update.
func TestKilledInAutomationUpdate(t *testing.T) {
	needtest.Long(t, "slow")
	t.Parallel()
	const updates = 60
	path := tempPath(t)
	ref := named("events")
	var mu sync.Mutex
	var killed []string // snapshots of the files
	var heads []uint64  // published head at each snapshot
	commits := 0
	s := open(t, path, sqlite.Options{Publish: func(moves []store.Moved) {
		mu.Lock()
		defer mu.Unlock()
		commits++
		if commits%7 == 0 {
			killed, heads = append(killed, snapshot(t, path)), append(heads, moves[0].Head)
		}
	}})
	// Update n writes event n, state n and run n, finishes run n-1, and sets the cursors
	// to n+1.
	publish(t, s, publishRequest("events", "first"))
	applyUpdate(t, s, store.AutomationUpdate{Ref: ref, Rule: &store.Rule{Name: "alarm", Version: 1, Spec: []byte("{}")}})
	was := store.Progress{}
	for n := range uint64(updates) {
		now := store.Progress{Cursor: n + 1, Definition: "d"}
		r := store.AutomationUpdate{
			Ref: ref, Stream: &store.StreamProgress{Was: n, Now: n + 1},
			Rules: []store.RuleProgress{{Rule: "alarm", Was: was, Now: now, States: []store.ScopeState{
				{Scope: "[]", State: fmt.Append(nil, n)},
			}}},
			NewRuns: []store.RuleRun{newRun(fmt.Sprint(n), true)},
			Events:  []store.ReservedEvent{{ID: fmt.Sprint("reserved ", n), Origin: publishRequest("events").Origin, JSON: []byte(`{"type":"rule_fired"}`)}},
		}
		if n > 0 {
			run := newRun(fmt.Sprint(n-1), true)
			run.Status = store.Succeeded
			r.Runs = []store.RunChange{{RuleRun: run, Was: 1}}
		}
		applyUpdate(t, s, r)
		was = now
	}
	closeStore(t, s)
	if len(killed) < updates/8 {
		t.Fatalf("got only %d snapshots", len(killed))
	}
	for i, path := range killed {
		s := open(t, path, sqlite.Options{})
		n := heads[i] - 2 // the last update; the first event is not from an update
		status, err := s.Standing(t.Context(), ref)
		if err != nil {
			t.Fatal(err)
		}
		state, err := s.ScopeState(t.Context(), ref, "alarm", "[]")
		if err != nil {
			t.Fatal(err)
		}
		due, _, err := s.DueRuns(t.Context(), store.Due{At: status.Rules[0].LastRun, Each: 9})
		if err != nil || len(due) != 1 {
			t.Fatalf("got %d due runs, %v, want 1", len(due), err)
		}
		reserved, err := s.Find(t.Context(), ref, fmt.Sprint("reserved ", n))
		if err != nil {
			t.Fatal(err)
		}
		got := fmt.Sprint(status.Head, reserved.Seq, status.Cursor, status.Rules[0].Cursor, string(state.State), due[0].ID, status.Rules[0].Waiting)
		if want := fmt.Sprint(n+2, n+2, n+1, n+1, fmt.Sprint(n), fmt.Sprint(n), 1); got != want {
			t.Errorf("killed at head %d: got %s, want %s", heads[i], got, want)
		}
		if v := mustVerify(t, s, store.Verify{}); !v.Sound() {
			t.Errorf("Verify found faults: %v", v.Faults)
		}
		// The last update cannot be repeated, and the next one succeeds.
		again := store.AutomationUpdate{Ref: ref, Stream: &store.StreamProgress{Was: n, Now: n + 1}, NewRuns: []store.RuleRun{newRun(fmt.Sprint(n), true)}}
		if _, err := s.UpdateAutomation(t.Context(), again); err == nil {
			t.Error("a committed update was applied twice")
		}
		run := due[0]
		run.Status = store.Succeeded
		applyUpdate(t, s, store.AutomationUpdate{Ref: ref, Runs: []store.RunChange{{RuleRun: run, Was: run.Epoch}}})
		closeStore(t, s)
	}
}
