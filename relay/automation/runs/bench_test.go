package runs_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"hearth/relay/automation/actions"
)

// BenchmarkRuns measures durably completed runs per second for a no-op action, with one
// scope per run.
func BenchmarkRuns(b *testing.B) {
	for _, rules := range []int{1, 8} {
		b.Run(fmt.Sprintf("rules=%d", rules), func(b *testing.B) {
			var done atomic.Int64
			p := newTestPool(b, testActions{"act": func(context.Context, *actions.Task) ([]byte, error) {
				done.Add(1)
				return nil, nil
			}})
			for i := range rules {
				p.putVersion(fmt.Sprint("rule ", i), "act", `,"enabled":false`, false)
			}
			const batchSize = 1000
			for i := 0; i < b.N; i += batchSize {
				p.fireIn(fmt.Sprint("rule ", i/batchSize%rules), min(batchSize, b.N-i), true, func(at int) string { return fmt.Sprint(i + at) })
			}
			b.ResetTimer()
			for i := range rules {
				p.putVersion(fmt.Sprint("rule ", i), "act", "", false)
			}
			for done.Load() < int64(b.N) {
				time.Sleep(time.Millisecond)
			}
			p.stop() // commits the last results
			b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "runs/s")
		})
	}
}
