package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// bench runs scenarios against targets.
type bench struct {
	cfg      config
	folder   string // parent of all data folders
	progress io.Writer
	targets  []*target
	fixtures map[fixtureKey]*folder
}

// newBench creates a temporary directory in parent.
func newBench(cfg config, parent string, progress io.Writer) (*bench, error) {
	parent, err := filepath.Abs(parent)
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp(parent, "bench-")
	if err != nil {
		return nil, err
	}
	return &bench{cfg: cfg, folder: dir, progress: progress, fixtures: make(map[fixtureKey]*folder)}, nil
}

// close removes all data.
func (b *bench) close() {
	if err := os.RemoveAll(b.folder); err != nil {
		fmt.Fprintf(b.progress, "%v\n", err)
	}
}

// result holds one sample per round for a scenario and target.
type result struct {
	scenario scenario
	target   *target
	samples  []sample
}

// sample is the outcome and resource usage of one trial.
type sample struct {
	outcome
	memory            int64         // final server RSS in bytes
	server, generator time.Duration // CPU time
	elapsed           time.Duration
}

// measure runs each scenario, alternating between the targets in every round.
func (b *bench) measure(ctx context.Context, chosen []scenario) ([]*result, error) {
	var results []*result
	for i, s := range chosen {
		var res []*result
		for _, t := range b.targets {
			if !slices.Contains(s.skips, t.kind) {
				res = append(res, &result{scenario: s, target: t})
			}
		}
		for round := range b.cfg.rounds {
			for _, r := range res {
				smp, err := b.runTrial(ctx, s, r.target)
				if err != nil {
					return nil, fmt.Errorf("%s, %s: %w", s.name, r.target.name, err)
				}
				r.samples = append(r.samples, smp)
				fmt.Fprintf(b.progress, "%d/%d %s, round %d: %s: %.*f %s, p99 %s\n", i+1, len(chosen), s.name, round+1,
					r.target.name, s.unit.decimals, smp.value, s.unit.name, smp.p99)
			}
		}
		results = append(results, res...)
	}
	return results, nil
}

// runTrial runs a scenario once.
func (b *bench) runTrial(ctx context.Context, s scenario, t *target) (_ sample, err error) {
	tr := &trial{bench: b, target: t}
	if s.data != nil {
		tr.dir, err = b.fixture(ctx, s.data, t)
	} else {
		tr.dir, err = b.newFolder(ctx, t)
	}
	if err != nil {
		return sample{}, err
	}
	if s.data == nil {
		defer func() { err = errors.Join(err, tr.dir.remove()) }()
	}
	tr.sample.outcome, err = s.run(ctx, tr)
	return tr.sample, err
}

// trial is one execution of a scenario against a target.
type trial struct {
	bench  *bench
	target *target
	dir    *folder
	sample sample
}

// serve starts the target, calls use, records resource usage and stops the target.
func (tr *trial) serve(ctx context.Context, use func(*server) (outcome, error)) (outcome, error) {
	s, err := start(ctx, tr.target, tr.dir)
	if err != nil {
		return outcome{}, err
	}

	startedAt := time.Now()
	serverBefore, generatorBefore := s.cpuTimes()
	o, err := use(s)
	if err != nil {
		s.process.Kill()
		return outcome{}, fmt.Errorf("%w %s", err, s.stderr.String())
	}

	tr.sample.elapsed = time.Since(startedAt)
	serverAfter, generatorAfter := s.cpuTimes()
	tr.sample.server = serverAfter - serverBefore
	tr.sample.generator = generatorAfter - generatorBefore
	tr.sample.memory = s.memory()
	return o, s.process.Stop()
}

// withServer adapts a function that needs only a running server to scenario.run.
func withServer(use func(context.Context, *server, config) (outcome, error)) func(context.Context, *trial) (outcome, error) {
	return func(ctx context.Context, tr *trial) (outcome, error) {
		return tr.serve(ctx, func(s *server) (outcome, error) { return use(ctx, s, tr.bench.cfg) })
	}
}
