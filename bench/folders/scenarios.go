package main

import (
	"context"
	"fmt"
	"slices"
)

var (
	photos = workload{200, 3e6}
	video  = workload{1, 250e6}
	notes  = workload{5000, 2e3}
)

// scenarios lists the measurements, each of which prints its rows.
var scenarios = []struct {
	name     string
	workload workload
	run      func(*bench, context.Context, workload) error
}{
	{"photos", photos, compare("≥ 1.0 ×")},
	{"video", video, compare("≥ 1.0 ×")},
	{"notes", notes, compare("≥ 10 ×")},
	{"edit", notes, (*bench).edit},
	{"bytes", photos, (*bench).countBytes},
	{"saves", workload{1, 20e6}, (*bench).countSaves},
	{"scaling", video, (*bench).scaling},
	{"large", workload{1, 4 << 30}, (*bench).memory},
	{"many", workload{100_000, 1e3}, (*bench).memory},
}

// compare times the first sync with both programs.
func compare(goal string) func(*bench, context.Context, workload) error {
	return func(b *bench, ctx context.Context, w workload) error {
		ratio, details, err := b.alternate(ctx, trial{system: syncthing{}, workload: w}, trial{system: b.hearth, workload: w})
		if err == nil {
			fmt.Printf("| first sync of %s | %.2f × Syncthing | %s | Syncthing and Hearth: %s |\n", w, ratio, goal, details)
		}
		return err
	}
}

func (b *bench) scaling(ctx context.Context, w workload) error {
	tenfold := workload{w.files, 10 * w.size}
	ratio, details, err := b.alternate(ctx, trial{system: b.hearth, workload: tenfold}, trial{system: b.hearth, workload: w})
	if err == nil {
		fmt.Printf("| time for ten times the bytes of %s | %.1f × | ≤ 12 × | %s |\n", w, ratio, details)
	}
	return err
}

// alternate runs two trials in turns. It returns the ratio of their median times for the
// first sync, and all times.
func (b *bench) alternate(ctx context.Context, first, second trial) (ratio float64, details string, err error) {
	var seconds [2][]float64
	for range b.rounds {
		for i, t := range []trial{first, second} {
			if err := t.run(ctx, b.scratch, t.measureFirstSync); err != nil {
				return 0, "", err
			}
			seconds[i] = append(seconds[i], t.firstSync.Seconds())
		}
	}
	return median(seconds[0]) / median(seconds[1]), fmt.Sprintf("%.2f s and %.2f s", seconds[0], seconds[1]), nil
}

func (b *bench) edit(ctx context.Context, w workload) error {
	t := trial{system: b.hearth, workload: w}
	err := t.run(ctx, b.scratch, t.measureFirstSync, t.measureEdits)
	if err == nil {
		fmt.Printf("| median edit among %s | %.2f s | ≤ 0.3 s | %.2f s |\n", w, median(t.edits), t.edits)
	}
	return err
}

func (b *bench) memory(ctx context.Context, w workload) error {
	t := trial{system: b.hearth, workload: w}
	err := t.run(ctx, b.scratch, t.measureFirstSync, t.measureMemory)
	if err == nil {
		fmt.Printf("| peak memory with %s | %d MiB | ≤ 200 MiB | relay, link, sender and receiver: %d MiB; first sync: %.1f s |\n",
			w, slices.Max(t.peakMiB), t.peakMiB, t.firstSync.Seconds())
	}
	return err
}

func median(values []float64) float64 { return slices.Sorted(slices.Values(values))[len(values)/2] }
