package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"hearth/bench/internal/measure"
	"hearth/internal/base/wake"
)

// settle is the time in which a sync finishes its work after the last file, or scans 100,000 files.
const settle = 10 * time.Second

// many measures a folder of many files: memory, then the CPU time of idling and of one file's history.
func (b *bench) many(ctx context.Context, w workload) error {
	t := &trial{system: b.hearth, workload: w, extraTime: b.idle}
	return t.run(ctx, b.scratch, t.measureFirstSync, t.reportMemory,
		func(ctx context.Context) error { return b.reportIdle(ctx, t) },
		func(ctx context.Context) error { return b.reportHistory(ctx, t) },
	)
}

// reportIdle prints the CPU time of an idle hour, for the busier of the two syncs. If b.idle
// is shorter, it extrapolates, and adds the hourly full scan.
func (b *bench) reportIdle(ctx context.Context, t *trial) error {
	if err := sleep(ctx, settle); err != nil {
		return err
	}
	idle, err := t.cpuDuring(func() error { return sleep(ctx, b.idle) })
	if err != nil {
		return err
	}

	// A change of the marker causes a full scan.
	scan, err := t.cpuDuring(func() error {
		for _, side := range sides {
			if err := os.Chtimes(t.path(side, markerName), time.Time{}, time.Now()); err != nil {
				return err
			}
		}
		return sleep(ctx, settle)
	})
	if err != nil {
		return err
	}

	method := "measured"
	var hour float64
	for i := 2; i < len(idle); i++ { // after relay and link
		seconds := idle[i] / b.idle.Hours()
		if b.idle < time.Hour {
			method = "extrapolated, plus one full scan"
			seconds += scan[i]
		}
		hour = max(hour, seconds)
	}
	fmt.Printf("| CPU time of an idle hour with %s, %s | %.1f s | %s: %.3f s in %s, %.2f s for a full scan |\n",
		t.workload, method, hour, processNames, idle, b.idle, scan)
	return nil
}

func (b *bench) reportHistory(ctx context.Context, t *trial) error {
	var seconds []float64
	for range b.rounds {
		cmd := b.hearth.command(ctx, t, "b", "history", t.path("b", fileName(t.files/2)))
		if _, err := output(cmd); err != nil {
			return err
		}
		seconds = append(seconds, (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds())
	}

	fmt.Printf("| CPU time of one file's history among %s | %.2f s | %.2f s |\n", t.workload, measure.Median(seconds), seconds)
	return nil
}

// folders measures memory while each of several folders sends one file of w and receives another.
func (b *bench) folders(ctx context.Context, w workload) error {
	folders := (w.files + 1) / 2
	name := func(side string, i int) string { return fmt.Sprintf("%s/%d/video-%d", side, i/2, i) }

	t := &trial{workload: w}
	return t.run(ctx, b.scratch, func(ctx context.Context) error {
		if err := b.hearth.startFolders(ctx, t, folders); err != nil {
			return err
		}

		start := time.Now()
		for i := range w.files {
			if err := os.Rename(t.path(fileName(i)), t.path(name(sides[i%2], i))); err != nil {
				return err
			}
		}
		for i := range w.files {
			if err := t.waitForFile(ctx, name(sides[1-i%2], i), w.size); err != nil {
				return err
			}
		}

		peaks, err := t.peakMiB()
		if err == nil {
			fmt.Printf("| peak memory with %s, in %d folders and both directions | %d MiB | relay, link and both syncs: %d MiB; %.1f s |\n",
				w, folders, slices.Max(peaks), peaks, time.Since(start).Seconds())
		}
		return err
	})
}

func (t *trial) reportMemory(context.Context) error {
	peaks, err := t.peakMiB()
	if err == nil {
		fmt.Printf("| peak memory with %s | %d MiB | %s: %d MiB; first sync: %.1f s |\n",
			t.workload, slices.Max(peaks), processNames, peaks, t.firstSync.Seconds())
	}
	return err
}

// peakMiB returns the largest resident size of each process.
func (t *trial) peakMiB() (peaks []int, err error) {
	for _, pid := range t.pids {
		peak, err := measure.Memory(pid, "VmHWM")
		if err != nil {
			return nil, err
		}
		peaks = append(peaks, int(peak))
	}
	return peaks, nil
}

// cpuDuring returns the CPU seconds that each process uses while f runs.
func (t *trial) cpuDuring(f func() error) ([]float64, error) {
	before, err := t.cpuSeconds()
	if err != nil {
		return nil, err
	}
	if err := f(); err != nil {
		return nil, err
	}

	used, err := t.cpuSeconds()
	for i := range used {
		used[i] -= before[i]
	}
	return used, err
}

// cpuSeconds sums the threads of each process, whose own counter has steps of 10 ms.
func (t *trial) cpuSeconds() ([]float64, error) {
	seconds := make([]float64, len(t.pids))
	for i, pid := range t.pids {
		threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/schedstat", pid)) // the pattern is valid
		for _, thread := range threads {
			stat, err := os.ReadFile(thread)
			if err != nil {
				return nil, err
			}

			var used time.Duration
			if _, err := fmt.Sscan(string(stat), &used); err != nil {
				return nil, err
			}
			seconds[i] += used.Seconds()
		}
	}
	return seconds, nil
}

func sleep(ctx context.Context, d time.Duration) error {
	wake.Sleep(ctx, d)
	return context.Cause(ctx)
}
