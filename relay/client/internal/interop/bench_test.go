package interop

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"hearth/internal/testutil/needtest"
)

// BenchmarkClients pushes 100,000 JSON items, 1,000 per call, and pulls them on a second
// device. The clients take turns, with their default settings and a state file. Opening a
// stream is not timed. The metrics are medians; go/rust is the ratio of the rates.
// The Go client compresses at about zstd level 1, and the Rust client at level 3.
func BenchmarkClients(b *testing.B) {
	for _, name := range relayNames {
		for _, size := range []int{100, 256} {
			b.Run(fmt.Sprintf("%s/%dB", name, size), func(b *testing.B) {
				needtest.Target(b, "interop", *deviceProgram)
				compareClients(b, startRelay(b, name, b.TempDir()), notes(100_000, size))
			})
		}
	}
}

func compareClients(b *testing.B, r relay, items []string) {
	samples := make(map[string][]float64)
	for round := 0; b.Loop(); round++ {
		var push, pull [2]time.Duration
		for turn := range 2 {
			i := (round + turn) % 2
			push[i], pull[i] = measure(b, r, []device{goDevice, rustDevice}[i], fmt.Sprint(round, "-", i), items)
		}
		for op, times := range map[string][2]time.Duration{"push": push, "pull": pull} {
			goRate, rustRate := float64(len(items))/times[0].Seconds(), float64(len(items))/times[1].Seconds()
			for unit, value := range map[string]float64{"-go/s": goRate, "-rust/s": rustRate, "-go/rust": goRate / rustRate} {
				samples[op+unit] = append(samples[op+unit], value)
			}
		}
	}
	b.ReportMetric(0, "ns/op")
	for unit, values := range samples {
		slices.Sort(values)
		b.ReportMetric(values[len(values)/2], unit)
	}
}

func measure(b *testing.B, r relay, d device, stream string, items []string) (push, pull time.Duration) {
	runtime.GC() // keeps earlier garbage from costing either client time
	_, push, err := d(b.Context(), r.options(b, stream, "p"), command{push: items, group: 1000})
	check(b, err)
	entries, pull, err := d(b.Context(), r.options(b, stream, "p"), command{})
	check(b, err)
	wantItems(b, itemsOf(entries, false), items...)
	return push, pull
}

// notes returns JSON objects of the given size.
func notes(count, size int) []string {
	random := rand.New(rand.NewPCG(1, 2))
	words := strings.Fields("buy milk and bread call the plumber about kitchen sink water plants before Friday return library books")
	items := make([]string, count)
	for i := range items {
		item := fmt.Appendf(nil, `{"id":"%016x","version":%d,"text":"`, random.Uint64(), i)
		for len(item) < size {
			item = append(item, words[random.IntN(len(words))]+" "...)
		}
		items[i] = string(item[:size-2]) + `"}`
	}
	return items
}
