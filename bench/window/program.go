package main

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"hearth/bench/internal/measure"
	"hearth/internal/base/wake"
)

// program is a running Hearth process.
type program struct {
	process *measure.Process
	url     string // of its relay; set by [bench.run]
}

// launch starts the program without waiting for it.
func launch(ctx context.Context, path, folder string, environment []string, arguments ...string) (*program, error) {
	// A stale run.json would give the wrong address.
	if err := os.RemoveAll(filepath.Join(folder, "run.json")); err != nil {
		return nil, err
	}

	cmd := exec.CommandContext(ctx, path, append(arguments, "--data", folder, "--listen", "127.0.0.1:0")...)
	cmd.Env = environment
	process, err := measure.Start(cmd)
	return &program{process: process}, err
}

// cpuShare measures the fraction of a core used over the given duration.
func (p *program) cpuShare(ctx context.Context, duration time.Duration) (float64, error) {
	before, err := measure.CPUTime(p.process.PID())
	if err != nil {
		return 0, err
	}
	start := time.Now()
	if !wake.Sleep(ctx, duration) {
		return 0, ctx.Err()
	}
	after, err := measure.CPUTime(p.process.PID())
	return (after - before).Seconds() / time.Since(start).Seconds(), err
}

// waitIdle waits until the process has been idle for quietTime, and returns when it last worked.
func (p *program) waitIdle(ctx context.Context) (time.Time, error) {
	worked := time.Now()
	for time.Since(worked) < quietTime {
		share, err := p.cpuShare(ctx, 50*time.Millisecond)
		if err != nil {
			return worked, err
		}
		if share > minSearchCPU {
			worked = time.Now()
		}
	}
	return worked, nil
}

// stop ends the process, and fails unless its exit status is 0.
func (p *program) stop() error {
	if err := p.process.Stop(); err != nil {
		return err
	}
	return p.process.Wait()
}
