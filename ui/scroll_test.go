package ui

import (
	"testing"
	"time"
)

// BenchmarkScroll pages through a million entries and reports the slowest step on the UI thread,
// excluding GPU time.
func BenchmarkScroll(b *testing.B) {
	const total, batch = 1_000_000, 10_000
	s := newFixture(b)
	for range total / batch {
		s.write("notes", make([]string, batch)...)
	}
	d := openDetail(s)
	end := float32(total * (denseRowHeight + 1))
	offset, slowest := float32(0), time.Duration(0)
	b.ResetTimer()
	for b.Loop() {
		if offset += d.entries.Size().Height; offset > end {
			offset = 0
		}
		start := time.Now()
		d.entries.ScrollToOffset(offset)
		slowest = max(slowest, time.Since(start))
		s.drain()
	}
	b.ReportMetric(float64(slowest.Microseconds())/1000, "ms/slowest")
}
