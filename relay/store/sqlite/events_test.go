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
	"time"

	"hearth/internal/testutil/needtest"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"

	"github.com/google/go-cmp/cmp"
)

// publishRequest returns a request with one event per ID. Empty IDs are generated.
func publishRequest(name string, ids ...string) store.Publish {
	p := store.Publish{
		Ref: named(name), Origin: fmt.Appendf(nil, `"stream_id":%q,"actor":{"kind":"user","id":"local"},"causation":null`, name),
	}
	for _, id := range ids {
		p.Events = append(p.Events, store.Event{ID: id, JSON: []byte(`{"type":"said"}`)})
	}
	return p
}

func publish(t testing.TB, s store.Store, p store.Publish) store.Publication {
	t.Helper()
	done, err := s.Publish(t.Context(), p)
	if err != nil {
		t.Fatalf("publishing to %s: %v", p.Name, err)
	}
	return done
}

func numberedIDs(prefix string, count int) []string {
	ids := make([]string, count)
	for i := range ids {
		ids[i] = fmt.Sprint(prefix, i)
	}
	return ids
}

// A kill discards a partly written publish request, and the stream accepts new events
// afterwards.
func TestKilledInLargePublication(t *testing.T) {
	needtest.Long(t, "slow")
	t.Parallel()
	path := tempPath(t)
	var killed string // snapshot with a partly written request
	half := make(chan struct{})
	s := open(t, path, sqlite.Options{Publish: func([]store.Moved) {
		if killed == "" && selectInt(t, path, "SELECT count(*) FROM stream WHERE tail > head") > 0 {
			killed = snapshot(t, path)
			close(half)
		}
	}})
	publish(t, s, publishRequest("old", "a"))
	for attempt := 0; ; attempt++ {
		large := publishRequest("old", numberedIDs(fmt.Sprint(attempt, "-"), 20_000)...)
		done := make(chan struct{})
		go func() {
			defer close(done)
			if _, err := s.Publish(t.Context(), large); err != nil {
				t.Error(err)
			}
		}()
		for running := true; running; {
			publish(t, s, publishRequest("small", ""))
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
				continue // by chance, no small request was interleaved
			}
			t.Fatal("large requests block small ones on other streams")
		}
		break
	}
	again := open(t, killed, sqlite.Options{})
	if stream, err := again.Stream(t.Context(), named("old")); err != nil {
		t.Fatal(err)
	} else if v := mustVerify(t, again, store.Verify{}); !v.Sound() {
		t.Errorf("Verify after a kill at head %d: %+v", stream.Head, v)
	}
	before := publish(t, again, publishRequest("old", "b")).Last
	done := publish(t, again, publishRequest("old", append(numberedIDs("again-", 20_000), "a", "b")...))
	if done.First != before+1 || done.Last != before+20_000 {
		t.Errorf("got positions %d to %d, want 20,000 positions after %d", done.First, done.Last, before)
	}
	if v := mustVerify(t, again, store.Verify{}); !v.Sound() {
		t.Errorf("Verify after publishing again: %+v", v)
	}
}

// Concurrent copies of a command with a large event write it once and get the same
// result.
func TestLargeCommand(t *testing.T) {
	t.Parallel()
	s := open(t, tempPath(t), sqlite.Options{})
	p := publishRequest("orders", "")
	p.Events[0].JSON = []byte(`{"type":"said","text":"` + strings.Repeat("x", 3<<20) + `"}`)
	p.Command = &store.Command{Space: "default", Actor: "user:local", Stream: "orders", ID: "1"}
	var running sync.WaitGroup
	results := make([]string, 8)
	for i := range results {
		running.Go(func() {
			done, err := s.Publish(t.Context(), p)
			if err != nil {
				t.Error(err)
				return
			}
			if results[i] = string(done.Earlier); done.Earlier == nil {
				results[i] = string(done.Events[0].Result())
			}
		})
	}
	running.Wait()
	if all := slices.Compact(results); len(all) != 1 {
		t.Errorf("got results %q, want one", all)
	}
	if stream, err := s.Stream(t.Context(), named("orders")); err != nil || stream.Head != 1 {
		t.Errorf("got stream %+v, %v, want head 1", stream, err)
	}
}

// The dedup index holds exactly the IDs that do not encode their position. Verify reports
// any difference.
func TestVerifyEvents(t *testing.T) {
	t.Parallel()
	path := tempPath(t)
	s := open(t, path, sqlite.Options{})
	publish(t, s, publishRequest("orders", "a", "")) // a single ID per transaction bypasses the dedup buffer
	publish(t, s, publishRequest("orders", "b"))
	publish(t, s, publishRequest("good", "", "a"))
	closeStore(t, s)
	if n := selectInt(t, path, "SELECT count(*) FROM batch"); n != 3 {
		t.Errorf("got %d index rows, want 3", n)
	}
	const key = "(SELECT key FROM stream WHERE name = 'orders')"
	const index = "dedup index does not match the entries up to position 3"
	for name, corrupt := range map[string]func(path string){
		"missing": func(path string) {
			execWithoutTrigger(t, path, "batch_never_goes", "DELETE FROM batch WHERE first = 3")
		},
		"extra": func(path string) {
			execSQL(t, path, "INSERT INTO batch (stream, key, first) VALUES ("+key+", 7, 2)")
		},
		"elsewhere": func(path string) {
			execWithoutTrigger(t, path, "batch_never_changes", "UPDATE batch SET first = 2 WHERE first = 3")
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			path := snapshot(t, path)
			corrupt(path)
			wantFindings(t, findings{Damaged: []string{"orders 1: " + index}}, mustVerify(t, open(t, path, sqlite.Options{}), store.Verify{}))
		})
	}
}

// Any operation that parses an invalid envelope marks the stream as corrupt.
func TestCorruptEvent(t *testing.T) {
	t.Parallel()
	intact := tempPath(t)
	s := open(t, intact, sqlite.Options{})
	publish(t, s, publishRequest("bad", "a"))
	publish(t, s, publishRequest("bad", "b"))
	publish(t, s, publishRequest("good", "a"))
	closeStore(t, s)
	for name, detect := range map[string]func(ctx context.Context, s *sqlite.Store) error{
		"duplicate check": func(ctx context.Context, s *sqlite.Store) error {
			_, err := s.Publish(ctx, publishRequest("bad", "a"))
			return err
		},
		"chain check": func(ctx context.Context, s *sqlite.Store) error {
			p := publishRequest("bad", "c")
			p.Chain = "a"
			_, err := s.Publish(ctx, p)
			return err
		},
		"Find": func(ctx context.Context, s *sqlite.Store) error {
			_, err := s.Find(ctx, named("bad"), "a")
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			path := snapshot(t, intact)
			execWithoutTrigger(t, path, "run_never_changes", `UPDATE run SET body = CAST(replace(body, '"id":"a"', '"ID":"a"') AS BLOB) WHERE `+badSegment+"1")
			s := open(t, path, sqlite.Options{})
			if corruption := wantError[*store.CorruptError](t, detect(t.Context(), s)); corruption.Seq != 1 {
				t.Errorf("got %v, want position 1", corruption)
			}
			_, err := s.Publish(t.Context(), publishRequest("bad", "d"))
			wantError[*store.CorruptError](t, err)
			publish(t, s, publishRequest("good", "b"))
		})
	}
}

// If the clock is behind the latest event, event time advances at 99% of real speed, up to
// the maximum timestamp. Downtime counts too.
func TestEventTime(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		newest time.Time
		hour   time.Duration // event time per real hour
	}{
		"years ahead":       {time.Date(2100, 1, 2, 3, 4, 5, 6000, time.UTC), time.Hour - 36*time.Second},
		"maximum timestamp": {time.Date(9999, 12, 31, 23, 59, 59, 999999000, time.UTC), 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				path := tempPath(t)
				loadEventAt(t, path, tt.newest)
				s := open(t, path, sqlite.Options{})
				publish(t, s, publishRequest("orders", "b"))
				time.Sleep(time.Hour)
				publish(t, s, publishRequest("orders", "c"))
				closeStore(t, s)
				time.Sleep(time.Hour)
				s = open(t, path, sqlite.Options{})
				if done := publish(t, s, publishRequest("orders", "d", "a")); !done.Events[1].Duplicate {
					t.Errorf("loaded ID was not detected as a duplicate: %+v", done)
				}
				for id, want := range map[string]time.Time{"b": tt.newest, "c": tt.newest.Add(tt.hour), "d": tt.newest.Add(2 * tt.hour)} {
					record, err := s.Find(t.Context(), named("orders"), id)
					if err != nil {
						t.Fatal(err)
					}
					if e, err := store.ReadEnvelope(record.Data); err != nil || !e.TS.Equal(want) {
						t.Errorf("%s: got time %v, %v, want %v", id, e.TS, err, want)
					}
				}
				if v := mustVerify(t, s, store.Verify{}); !v.Sound() {
					t.Errorf("%+v", v)
				}
				closeStore(t, s)
			})
		})
	}
}

// loadEventAt creates a database in which "orders" has the event "a" with the given time.
func loadEventAt(t *testing.T, path string, at time.Time) {
	t.Helper()
	p := publishRequest("orders", "a")
	id, ts := []byte(`"a"`), store.AppendTime(nil, at)
	data := store.AppendEnvelope(nil, 1, id, ts, p.Origin, id, p.Events[0].JSON)
	stream := store.Stream{
		Ref: p.Ref, Kind: store.Events, Identity: protocol.Identity{1}, Head: 1, Bytes: uint64(len(data)), CreatedAt: at, WrittenAt: at,
	}
	stream.Link = protocol.NewChain(0, protocol.Genesis(stream.Identity)).Next(0, data)
	e := protocol.Entry{Seq: 1, Link: stream.Link, Data: data, EndsBatch: true}
	seg := store.Segment{First: 1, Count: 1, Bytes: len(data), WrittenAt: at, Wire: e.Append(nil)}
	job, err := store.NewChainVerifier(p.Ref, store.Events, stream.Identity).Take([]store.Segment{seg})
	if err != nil {
		t.Fatal(err)
	}
	l, err := sqlite.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(l.Stream(stream), l.Segment(seg, job.Keyed), l.End(stream), l.Close()); err != nil {
		t.Fatal(err)
	}
}

// Each new command result prunes a few that are older than 30 days or not among the
// newest million.
func TestCommandsPruned(t *testing.T) {
	t.Parallel()
	path := tempPath(t)
	s := open(t, path, sqlite.Options{})
	command := func(n int) store.Command { return store.Command{ID: fmt.Sprint(n)} }
	settle := func(n int) {
		t.Helper()
		if _, err := s.SaveResult(t.Context(), command(n), []byte("{}")); err != nil {
			t.Fatal(err)
		}
	}
	left := func() (all []int) {
		t.Helper()
		for n := range 20 {
			_, found, err := s.SavedResult(t.Context(), command(n))
			if err != nil {
				t.Fatal(err)
			}
			if found {
				all = append(all, n)
			}
		}
		return all
	}
	want := func(numbers ...int) {
		t.Helper()
		if diff := cmp.Diff(numbers, left()); diff != "" {
			t.Errorf("saved commands (-want +got):\n%s", diff)
		}
	}
	for n := range 6 {
		settle(n)
	}
	want(0, 1, 2, 3, 4, 5)
	closeStore(t, s)
	day := 24 * time.Hour.Milliseconds()
	execWithoutTrigger(t, path, "command_never_changes",
		fmt.Sprintf("UPDATE command SET at = at - %d WHERE seq <= 3", 31*day),
		fmt.Sprintf("UPDATE command SET at = at - %d WHERE seq > 3", 29*day))
	s = open(t, path, sqlite.Options{})
	settle(6)
	want(2, 3, 4, 5, 6)
	settle(7)
	want(3, 4, 5, 6, 7)
	settle(8)
	want(3, 4, 5, 6, 7, 8)
	closeStore(t, s)
	execSQL(t, path, "INSERT INTO command (seq, key, at, result) VALUES (1000004, zeroblob(16), 0, x'00')")
	s = open(t, path, sqlite.Options{})
	settle(9) // gets seq 1000005, which expires seq 1 to 5
	want(5, 6, 7, 8, 9)
	settle(10) // expires seq 6
	want(6, 7, 8, 9, 10)

	// A group commit prunes for all its commands, oldest first.
	closeStore(t, s)
	execWithoutTrigger(t, path, "command_never_changes", "UPDATE command SET at = 0 WHERE seq < 1000004")
	s = open(t, path, sqlite.Options{})
	var settling sync.WaitGroup
	for n := range 4 {
		settling.Go(func() { settle(11 + n) })
	}
	settling.Wait()
	want(9, 10, 11, 12, 13, 14)
}
