package relay_test

import (
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"hearth/relay"
	"hearth/relay/protocol"
	"hearth/relay/relaytest"
)

// BenchmarkBackup measures how a 256 MiB backup to the same disk affects four writers of
// 256-byte entries. It reports the p99 latency with and without the backup, their ratio
// and the peak WAL size.
func BenchmarkBackup(b *testing.B) {
	dir := b.TempDir()
	r, err := relay.Open(b.Context(), dir, relay.Options{})
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() {
		if err := r.Shutdown(b.Context()); err != nil {
			b.Error(err)
		}
	})
	address := listen(b, r.Serve)
	const pieces, piece = 64, 64 << 10
	batch := protocol.Batch{Epoch: 1}
	for range pieces {
		batch.Entries = batch.Entries.Add(make([]byte, piece))
	}
	c := relaytest.Dial(b, address)
	for range 256 << 20 / (pieces * piece) {
		if status, err := c.Do(relaytest.AppendRequest("large", batch)); err != nil || status != http.StatusOK {
			b.Fatalf("status %d, %v", status, err)
		}
	}
	folder := b.TempDir()
	var baseline, during []time.Duration
	var walSize int64
	for b.Loop() {
		done := make(chan struct{})
		pause := time.AfterFunc(5*time.Second, func() { close(done) })
		baseline = append(baseline, writeLatencies(b, address, done)...)
		pause.Stop()
		done = make(chan struct{})
		go func() {
			defer close(done)
			if _, err := r.Owner().BackUp(b.Context(), folder, func(uint64, uint64) {
				if info, err := os.Stat(filepath.Join(dir, "hearth.db-wal")); err == nil {
					walSize = max(walSize, info.Size())
				}
			}); err != nil {
				b.Error(err)
			}
		}()
		during = append(during, writeLatencies(b, address, done)...)
		<-done
	}
	without, with := p99(baseline), p99(during)
	b.ReportMetric(without.Seconds()*1e3, "p99-ms-without")
	b.ReportMetric(with.Seconds()*1e3, "p99-ms-with")
	b.ReportMetric(float64(with)/float64(without), "ratio")
	b.ReportMetric(float64(walSize)/(1<<20), "log-MiB")
}

// writeLatencies writes until done is closed and returns the latency of each write.
func writeLatencies(b *testing.B, address string, done <-chan struct{}) (all []time.Duration) {
	request := relaytest.AppendRequest("small", protocol.Batch{Epoch: 1, Entries: protocol.NewEntries(make([]byte, 256))})
	var mu sync.Mutex
	var writers sync.WaitGroup
	for range 4 {
		c := relaytest.Dial(b, address)
		writers.Go(func() {
			var took []time.Duration
			for {
				select {
				case <-done:
					mu.Lock()
					defer mu.Unlock()
					all = append(all, took...)
					return
				default:
				}
				begin := time.Now()
				if status, err := c.Do(request); err != nil || status != http.StatusOK {
					b.Errorf("status %d, %v", status, err)
					return
				}
				took = append(took, time.Since(begin))
			}
		})
	}
	writers.Wait()
	return all
}

// p99 sorts list and returns its 99th percentile.
func p99(list []time.Duration) time.Duration {
	slices.Sort(list)
	return list[len(list)*99/100]
}
