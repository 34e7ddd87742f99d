package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
	"time"
)

// startTimeout limits the wait for Hearth to start serving.
const startTimeout = time.Minute

// program is a running Hearth process.
type program struct {
	cmd     *exec.Cmd
	address string
}

// launch starts the program without waiting for it.
func launch(ctx context.Context, path, folder string, environment []string, arguments ...string) (*program, error) {
	// A stale run.json would give the wrong address.
	if err := os.RemoveAll(filepath.Join(folder, "run.json")); err != nil {
		return nil, err
	}
	p := &program{cmd: exec.CommandContext(ctx, path, append(arguments, "--data", folder, "--listen", "127.0.0.1:0")...)}
	p.cmd.Env = environment
	return p, p.cmd.Start()
}

// waitReady waits for run.json and reads the address from it.
func (p *program) waitReady(ctx context.Context, folder string) error {
	for start := time.Now(); time.Since(start) < startTimeout; time.Sleep(10 * time.Millisecond) {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		var info struct{ URL string }
		data, err := os.ReadFile(filepath.Join(folder, "run.json"))
		if err != nil || json.Unmarshal(data, &info) != nil || info.URL == "" {
			continue
		}
		u, err := url.Parse(info.URL)
		if err != nil {
			return err
		}
		p.address = u.Host
		return nil
	}
	return fmt.Errorf("%s did not start serving", p.cmd.Path)
}

// cpuTime returns the CPU time used so far, with a resolution of 10 ms.
func (p *program) cpuTime() (time.Duration, error) {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", p.cmd.Process.Pid))
	if err != nil {
		return 0, err
	}
	// The name in parentheses may hold anything; user and system time are the
	// 12th and 13th fields after it.
	fields := bytes.Fields(stat[bytes.LastIndexByte(stat, ')')+1:])
	var ticks int
	for _, f := range fields[11:13] {
		n, err := strconv.Atoi(string(f))
		if err != nil {
			return 0, err
		}
		ticks += n
	}
	return time.Duration(ticks) * 10 * time.Millisecond, nil
}

// cpuShare measures the fraction of a core used over the given duration.
func (p *program) cpuShare(ctx context.Context, duration time.Duration) (float64, error) {
	before, err := p.cpuTime()
	if err != nil {
		return 0, err
	}
	start := time.Now()
	select {
	case <-ctx.Done():
		return 0, ctx.Err()
	case <-time.After(duration):
	}
	after, err := p.cpuTime()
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

// memory returns a field of the process's status, such as VmRSS, in MiB.
func (p *program) memory(field string) (float64, error) {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.cmd.Process.Pid))
	if err != nil {
		return 0, err
	}

	var kibibytes float64
	_, rest, _ := bytes.Cut(status, []byte(field+":"))
	_, err = fmt.Sscan(string(rest), &kibibytes)
	return kibibytes / 1024, err
}

// stop sends SIGTERM and waits for the process to exit.
func (p *program) stop() error {
	if err := p.cmd.Process.Signal(syscall.SIGTERM); err != nil {
		return err
	}
	return p.cmd.Wait()
}
