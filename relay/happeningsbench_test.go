package relay

import (
	"context"
	"fmt"
	"log/slog"
	"sync/atomic"
	"testing"

	"hearth/relay/protocol"
	"hearth/relay/reflex"
	"hearth/relay/store"
)

// BenchmarkSystemEvents measures the cost of system events for parallel writers that use
// one stream each or create a stream per entry.
func BenchmarkSystemEvents(b *testing.B) {
	for _, enabled := range []bool{false, true} {
		for _, fresh := range []bool{false, true} {
			b.Run(fmt.Sprintf("told=%v/new=%v", enabled, fresh), func(b *testing.B) {
				var kinds []reflex.HappeningKind
				if enabled {
					kinds = reflex.HappeningKinds()
				}
				r, err := Open(b.Context(), b.TempDir(), Options{Happenings: kinds})
				if err != nil {
					b.Fatal(err)
				}
				var names atomic.Int64
				b.SetParallelism(4)
				b.ResetTimer()
				b.RunParallel(func(p *testing.PB) {
					name := fmt.Sprint("stream-", names.Add(1))
					for p.Next() {
						if fresh {
							name = fmt.Sprint("stream-", names.Add(1))
						}
						_, err := r.store.Append(b.Context(), store.Append{
							Ref:   store.Ref{Space: "default", Name: name},
							Batch: protocol.Batch{Entries: protocol.NewEntries(make([]byte, 256))},
						})
						if err != nil {
							b.Error(err)
							return
						}
					}
				})
				b.StopTimer()
				if err := r.Shutdown(context.Background()); err != nil {
					b.Fatal(err)
				}
			})
		}
	}
}

// BenchmarkReportHeads measures the writer's overhead per new head, with few streams and
// with more than the queue holds.
func BenchmarkReportHeads(b *testing.B) {
	for _, streams := range []int{8, 100 * maxPending} {
		b.Run(fmt.Sprint("streams=", streams), func(b *testing.B) {
			h := newHappenings(reflex.HappeningKinds(), func() uint64 { return 0 }, slog.New(slog.DiscardHandler))
			moves := make([]store.Moved, streams)
			for i := range moves {
				moves[i] = headChange(fmt.Sprint("stream-", i), 0, 1)
			}
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				at := i % streams
				h.ReportHeads(moves[at : at+1])
			}
		})
	}
}
