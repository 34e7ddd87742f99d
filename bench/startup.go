package main

import (
	"context"

	"hearth/bench/internal/measure"
)

// starts is the number of starts per trial.
const starts = 3

// startScenario measures the time from process start to the first response.
func startScenario(cfg config, history *fixture) scenario {
	run := func(ctx context.Context, tr *trial) (outcome, error) {
		var elapsed []float64
		for range starts {
			_, err := tr.serve(ctx, func(s *server) (outcome, error) {
				elapsed = append(elapsed, s.startup.Seconds()*1e3)
				return outcome{}, nil
			})
			if err != nil {
				return outcome{}, err
			}
		}
		return outcome{value: measure.Median(elapsed)}, nil
	}
	return scenario{
		name: "start-entries", title: "start with " + formatInt(cfg.entries) + " entries", unit: milliseconds,
		data: history, run: run,
	}
}
