package main

import (
	"context"
	"slices"
	"sync/atomic"
	"time"
)

// compareWithEmpty runs the target on the trial's folder and on an empty folder.
func compareWithEmpty(ctx context.Context, tr *trial, writers int) (outcome, error) {
	empty, err := tr.bench.newFolder(ctx, tr.target)
	if err != nil {
		return outcome{}, err
	}
	one, err := start(ctx, tr.target, empty)
	if err != nil {
		return outcome{}, err
	}
	o, err := tr.serve(ctx, func(many *server) (outcome, error) {
		return relativeRate(ctx, many, one, tr.bench.cfg, writers)
	})
	if err != nil {
		one.kill()
		return outcome{}, err
	}
	if err := one.stop(); err != nil {
		return outcome{}, err
	}
	return o, empty.remove()
}

// turnDuration is how long relativeRate loads one server before it switches.
const turnDuration = 150 * time.Millisecond

// relativeRate returns the append rate of s as a percentage of that of baseline.
func relativeRate(ctx context.Context, s, baseline *server, cfg config, writers int) (outcome, error) {
	w := appendLoad{writers: writers, entries: 1, entrySize: smallEntry}
	rates := make(map[*server]float64)
	var slowest time.Duration
	// A shared CPU changes speed within seconds. Short turns in this order cancel that out.
	cycles := max(1, cfg.duration/turnDuration)
	cfg.warmup, cfg.duration = cfg.warmup/cycles, cfg.duration/cycles
	for _, turn := range slices.Repeat([]*server{s, baseline, baseline, s}, int(cycles)) {
		o, err := load(ctx, turn, cfg, w.jobs(turn, new(atomic.Int64)))
		if err != nil {
			return outcome{}, err
		}
		rates[turn] += o.value
		if turn == s {
			slowest = max(slowest, o.p99)
		}
	}
	return outcome{value: 100 * rates[s] / rates[baseline], p99: slowest}, nil
}
