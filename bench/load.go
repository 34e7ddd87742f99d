package main

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"
)

// outcome is the measurement of one trial.
type outcome struct {
	value float64       // in the scenario's unit
	p99   time.Duration // request latency; 0 if not measured
}

// job performs one request and returns the units of work done.
type job func(*conn) (units int, err error)

// load runs each job in a closed loop on its own connection and returns the units per
// second after warm-up.
func load(ctx context.Context, s *server, cfg config, jobs []job) (outcome, error) {
	var conns []*conn
	defer func() {
		for _, c := range conns {
			c.close()
		}
	}()
	for range jobs {
		c, err := s.dial()
		if err != nil {
			return outcome{}, err
		}
		conns = append(conns, c)
	}
	begin := time.Now().Add(cfg.warmup)
	end := begin.Add(cfg.duration)
	tallies := make([]tally, len(jobs))
	errs := make([]error, len(jobs))
	var clients sync.WaitGroup
	for i, job := range jobs {
		clients.Go(func() { errs[i] = tallies[i].run(ctx, conns[i], begin, end, job) })
	}
	clients.Wait()
	if err := errors.Join(errs...); err != nil {
		return outcome{}, err
	}
	var all tally
	for _, t := range tallies {
		all.units += t.units
		all.latencies = append(all.latencies, t.latencies...)
	}
	return outcome{
		value: float64(all.units) / cfg.duration.Seconds(),
		p99:   p99(all.latencies),
	}, nil
}

// tally holds the measurements of one client.
type tally struct {
	units     int
	latencies []time.Duration
}

func (t *tally) run(ctx context.Context, c *conn, begin, end time.Time, job job) error {
	// Preallocate to keep slice growth out of the measurement.
	t.latencies = make([]time.Duration, 0, 1<<14)
	for last := time.Now(); ; {
		units, err := job(c)
		if err != nil {
			return err
		}
		now := time.Now()
		if now.After(end) {
			return ctx.Err()
		}
		if now.After(begin) {
			t.units += units
			t.latencies = append(t.latencies, now.Sub(last))
		}
		last = now
	}
}

// p99 sorts its argument and returns the 99th percentile.
func p99(elapsed []time.Duration) time.Duration {
	if len(elapsed) == 0 {
		return 0
	}
	slices.Sort(elapsed)
	return elapsed[(len(elapsed)-1)*99/100]
}
