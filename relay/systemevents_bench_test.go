package relay

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"

	"hearth/relay/automation"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// BenchmarkSystemEvents measures the cost of system events for parallel writers that use
// one stream each or create a stream per entry.
func BenchmarkSystemEvents(b *testing.B) {
	for _, enabled := range []bool{false, true} {
		for _, fresh := range []bool{false, true} {
			b.Run(fmt.Sprintf("enabled=%v/new=%v", enabled, fresh), func(b *testing.B) {
				var kinds []automation.SystemEventKind
				if enabled {
					kinds = automation.SystemEventKinds()
				}
				r, err := Open(b.Context(), b.TempDir(), Options{SystemEvents: kinds})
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
							Space: "default", Name: name,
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
