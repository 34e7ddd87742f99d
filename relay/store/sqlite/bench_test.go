package sqlite_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// sealedBatch returns a batch of random entries, which are sealed if size is at least 2.
func sealedBatch(entries, size int) protocol.Batch {
	data := make([][]byte, entries)
	for i := range data {
		data[i] = make([]byte, size)
		rand.Read(data[i])
		copy(data[i], "S\x01")
	}
	return protocol.Batch{Epoch: 1, Entries: protocol.NewEntries(data...)}
}

func BenchmarkAppend(b *testing.B) {
	for _, c := range []struct {
		name          string
		writers       int
		entries, size int
		own           bool // each writer has its own stream
	}{
		{"1x256B/writers=1", 1, 1, 256, false},
		{"1x256B/writers=8", 8, 1, 256, false},
		{"1x256B/writers=64", 64, 1, 256, false},
		{"1x256B/writers=8/own", 8, 1, 256, true},
		{"1x256B/writers=64/own", 64, 1, 256, true},
		{"100x256B/writers=1", 1, 100, 256, false},
		{"100x256B/writers=8", 8, 100, 256, false},
		{"1x1MiB/writers=1", 1, 1, 1 << 20, false},
	} {
		b.Run(c.name, func(b *testing.B) {
			s := open(b, tempPath(b), sqlite.Options{})
			var next atomic.Int64
			var writing sync.WaitGroup
			b.SetBytes(int64(c.entries * c.size))
			b.ResetTimer()
			for writer := range c.writers {
				ref := named("notes")
				if c.own {
					ref = named(fmt.Sprint(writer))
				}
				writing.Go(func() {
					for next.Add(1) <= int64(b.N) {
						batch := sealedBatch(c.entries, c.size) // random, to avoid deduplication
						if _, err := s.Append(context.Background(), store.Append{Ref: ref, Batch: batch}); err != nil {
							b.Error(err)
							return
						}
					}
				})
			}
			writing.Wait()
			b.ReportMetric(float64(b.N*c.entries)/b.Elapsed().Seconds(), "entries/s")
		})
	}
}

// BenchmarkDisk measures the disk space per 256-byte entry after Close.
func BenchmarkDisk(b *testing.B) {
	for _, entries := range []int{1, 100} {
		b.Run(fmt.Sprintf("batches=%d", entries), func(b *testing.B) {
			const total = 20_000
			var disk uint64
			for b.Loop() {
				path := tempPath(b)
				s := open(b, path, sqlite.Options{})
				fillStream(b, s, total, entries)
				if err := s.Close(); err != nil {
					b.Fatal(err)
				}
				s = open(b, path, sqlite.Options{})
				totals, err := s.Totals(context.Background())
				if err != nil {
					b.Fatal(err)
				}
				disk = totals.Disk
			}
			b.ReportMetric(float64(disk)/total, "B/entry")
		})
	}
}

// fillStream appends total entries of 256 bytes to "notes", concurrently for speed.
func fillStream(b *testing.B, s *sqlite.Store, total, batch int) {
	b.Helper()
	var writing sync.WaitGroup
	var next atomic.Int64
	for range 16 {
		writing.Go(func() {
			for next.Add(int64(batch)) <= int64(total) {
				if _, err := s.Append(context.Background(), store.Append{Ref: named("notes"), Batch: sealedBatch(batch, 256)}); err != nil {
					b.Error(err)
					return
				}
			}
		})
	}
	writing.Wait()
}

func BenchmarkPage(b *testing.B) {
	const total = 20_000
	for _, batch := range []int{1, 100} {
		s := open(b, tempPath(b), sqlite.Options{})
		fillStream(b, s, total, batch)
		for _, entries := range []int{protocol.DefaultPageEntries, protocol.MaxPageEntries} {
			b.Run(fmt.Sprintf("entries=%d/batches=%d", entries, batch), func(b *testing.B) {
				read := 0
				var after *protocol.Cursor
				for b.Loop() {
					p, err := s.Page(context.Background(), store.Read{
						Ref: named("notes"), After: after, Entries: entries, Bytes: protocol.MaxPageData,
					})
					if err != nil {
						b.Fatal(err)
					}
					read += p.Count
					after = cursorAfter(b, p)
					p.Release()
				}
				b.ReportMetric(float64(read)/b.Elapsed().Seconds(), "entries/s")
			})
		}
	}
}

// cursorAfter returns the cursor at the end of a page, or nil at the head.
func cursorAfter(b *testing.B, p store.Page) *protocol.Cursor {
	b.Helper()
	if p.Last == p.Head {
		return nil
	}
	at := protocol.Cursor{Stream: p.Stream}
	for e, err := range p.All() {
		if err != nil {
			b.Fatal(err)
		}
		at.Seq, at.Link = e.Seq, e.Link
	}
	return &at
}

// BenchmarkTail reads the last entry, like a client that follows the stream.
func BenchmarkTail(b *testing.B) {
	for _, batch := range []int{1, 100} {
		b.Run(fmt.Sprintf("batches=%d", batch), func(b *testing.B) {
			s := open(b, tempPath(b), sqlite.Options{})
			fillStream(b, s, 5_000, batch)
			stream, err := s.Stream(context.Background(), named("notes"))
			if err != nil {
				b.Fatal(err)
			}
			before, err := s.Record(context.Background(), named("notes"), stream.Head-1)
			if err != nil {
				b.Fatal(err)
			}
			cursor := &protocol.Cursor{Stream: stream.Identity, Seq: before.Seq, Link: before.Link}
			b.ResetTimer()
			b.RunParallel(func(pb *testing.PB) {
				for pb.Next() {
					p, err := s.Page(context.Background(), store.Read{
						Ref: named("notes"), After: cursor, Entries: protocol.DefaultPageEntries, Bytes: protocol.MaxPageData,
					})
					if err != nil || p.Count != 1 {
						b.Errorf("got %d entries, %v, want 1", p.Count, err)
						return
					}
				}
			})
		})
	}
}

func BenchmarkHeads(b *testing.B) {
	s := open(b, tempPath(b), sqlite.Options{})
	names := make([]string, protocol.MaxWatches)
	for i := range names {
		names[i] = fmt.Sprint("stream-", i)
		write(b, s, names[i], "a")
	}
	for _, n := range []int{1, len(names)} {
		b.Run(fmt.Sprintf("names=%d", n), func(b *testing.B) {
			for b.Loop() {
				if _, err := s.Heads(context.Background(), "default", names[:n]); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// BenchmarkPublish measures events of about 150 bytes with generated IDs, with client
// IDs, and as commands.
func BenchmarkPublish(b *testing.B) {
	for _, c := range []struct {
		name           string
		writers, array int
		given, command bool
	}{
		{"1/writers=1", 1, 1, false, false},
		{"1/writers=16", 16, 1, false, false},
		{"1/writers=16/given", 16, 1, true, false},
		{"1/writers=16/command", 16, 1, false, true},
		{"100/writers=1", 1, 100, false, false},
		{"100/writers=4", 4, 100, false, false},
		{"100/writers=4/given", 4, 100, true, false},
		{"10000/writers=1/given", 1, 10_000, true, false},
	} {
		b.Run(c.name, func(b *testing.B) {
			s := open(b, tempPath(b), sqlite.Options{})
			event := []byte(`{"type":"service.error","service":"auth","severity":8,"message":"token check failed"}`)
			origin := []byte(`"stream_id":"notes","actor":{"kind":"user","id":"local"},"causation":null`)
			var next atomic.Int64
			var writing sync.WaitGroup
			b.ReportAllocs()
			b.ResetTimer()
			for range c.writers {
				writing.Go(func() {
					for n := next.Add(1); n <= int64(b.N); n = next.Add(1) {
						p := store.Publish{Ref: named("notes"), Origin: origin, Events: make([]store.Event, c.array)}
						for i := range p.Events {
							p.Events[i].JSON = event
							if c.given {
								p.Events[i].ID = fmt.Sprintf("order-%d-%d", n, i)
							}
						}
						if c.command {
							p.Command = &store.Command{Space: "default", Actor: "user:local", Stream: "notes", ID: fmt.Sprint(n)}
						}
						if _, err := s.Publish(context.Background(), p); err != nil {
							b.Error(err)
							return
						}
					}
				})
			}
			writing.Wait()
			b.ReportMetric(float64(b.N*c.array)/b.Elapsed().Seconds(), "events/s")
		})
	}
}

// BenchmarkVerify measures Verify for different batch and entry sizes.
func BenchmarkVerify(b *testing.B) {
	for _, c := range []struct {
		name                   string
		batches, entries, size int
	}{
		{"1x256B", 5000, 1, 256},
		{"100x256B", 5000, 100, 256},
		{"1x1MiB", 128, 1, 1 << 20},
	} {
		path := tempPath(b)
		s := open(b, path, sqlite.Options{})
		for range c.batches {
			a := store.Append{Ref: named("notes"), Batch: sealedBatch(c.entries, c.size)}
			if _, err := s.Append(context.Background(), a); err != nil {
				b.Fatal(err)
			}
		}
		closeStore(b, s)
		r, err := sqlite.OpenReader(path)
		if err != nil {
			b.Fatal(err)
		}
		for _, mode := range []struct {
			name string
			ask  store.Verify
		}{
			{"alone", store.Verify{}},
			{"workers=2", store.Verify{Workers: 2}},
			{"stream/workers=2", store.Verify{Workers: 2, Only: named("notes")}},
		} {
			b.Run(c.name+"/"+mode.name, func(b *testing.B) {
				b.SetBytes(int64(c.batches * c.entries * c.size))
				for b.Loop() {
					if v := mustVerify(b, r, mode.ask); !v.Sound() {
						b.Fatalf("%+v", v)
					}
				}
			})
		}
		if err := r.Close(); err != nil {
			b.Error(err)
		}
	}
}

// runEvents is appended with each status change of a run.
var runEvents = []store.ReservedEvent{{Origin: publishRequest("events").Origin, JSON: []byte(`{"type":"run_started","run_id":"fir_0123456789abcdef","rule":"alarm"}`)}}

// withRule opens a store with the stream "events" and the rule "alarm".
func withRule(b *testing.B) *sqlite.Store {
	b.Helper()
	s := open(b, tempPath(b), sqlite.Options{})
	publish(b, s, publishRequest("events", ""))
	applyUpdate(b, s, store.AutomationUpdate{Ref: named("events"), Rule: &store.Rule{Name: "alarm", Version: 1, Spec: []byte("{}")}})
	return s
}

// completeRun creates, starts and finishes a run, with one event per step.
func completeRun(s store.Store, n int64) error {
	run := newRun(fmt.Sprint("fir_", n), true)
	run.ScopeKey = fmt.Sprint("[", n%1000, "]")
	steps := []store.AutomationUpdate{{NewRuns: []store.RuleRun{run}}}
	run.Status, run.Attempts = store.Running, []store.Attempt{{Number: 1, Started: time.Now()}}
	steps = append(steps, store.AutomationUpdate{Runs: []store.RunChange{{RuleRun: run, Was: 1}}})
	run.Status, run.Attempts = store.Succeeded, []store.Attempt{{Number: 1, Started: time.Now(), Ended: time.Now()}}
	steps = append(steps, store.AutomationUpdate{Runs: []store.RunChange{{RuleRun: run, Was: 2}}})
	for _, r := range steps {
		r.Ref, r.Events = named("events"), runEvents
		if _, err := s.UpdateAutomation(context.Background(), r); err != nil {
			return err
		}
	}
	return nil
}

// BenchmarkRun measures the durable writes of a run that succeeds on its first attempt.
func BenchmarkRun(b *testing.B) {
	for _, workers := range []int{1, 32} {
		b.Run(fmt.Sprintf("workers=%d", workers), func(b *testing.B) {
			s := withRule(b)
			var next atomic.Int64
			var working sync.WaitGroup
			b.ResetTimer()
			for range workers {
				working.Go(func() {
					for n := next.Add(1); n <= int64(b.N); n = next.Add(1) {
						if err := completeRun(s, n); err != nil {
							b.Error(err)
							return
						}
					}
				})
			}
			working.Wait()
			b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "runs/s")
		})
	}
}

// BenchmarkStoredRuns measures how finished runs affect finding due runs, listing runs
// and completing a run.
func BenchmarkStoredRuns(b *testing.B) {
	for _, finished := range []int64{0, 1_000_000} {
		b.Run(fmt.Sprintf("over=%d", finished), func(b *testing.B) {
			s := withRule(b)
			const batchSize = 1000
			for first := int64(1); first <= finished; first += batchSize {
				started, done := store.AutomationUpdate{Ref: named("events")}, store.AutomationUpdate{Ref: named("events")}
				for n := first; n < first+batchSize; n++ {
					run := newRun(fmt.Sprint("fir_", n), true)
					run.ScopeKey = fmt.Sprint("[", n%batchSize, "]")
					started.NewRuns = append(started.NewRuns, run)
					run.Status = store.Succeeded
					done.Runs = append(done.Runs, store.RunChange{RuleRun: run, Was: 1})
				}
				applyUpdate(b, s, started)
				applyUpdate(b, s, done)
			}
			applyUpdate(b, s, store.AutomationUpdate{Ref: named("events"), NewRuns: []store.RuleRun{newRun("fir_due", false)}})
			measure := func(what string, do func(n int64) error) {
				b.Run(what, func(b *testing.B) {
					for b.Loop() {
						finished++
						if err := do(finished); err != nil {
							b.Fatal(err)
						}
					}
				})
			}
			measure("due", func(int64) error {
				list, _, err := s.DueRuns(b.Context(), store.Due{At: time.Now(), Each: 16})
				if err == nil && len(list) != 1 {
					err = fmt.Errorf("got %d due runs, want 1", len(list))
				}
				return err
			})
			measure("newest", func(int64) error {
				_, err := s.RuleRuns(b.Context(), named("events"), store.RunFilter{Rule: "alarm"}, 100)
				return err
			})
			measure("run", func(n int64) error { return completeRun(s, n) })
		})
	}
}
