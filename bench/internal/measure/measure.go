// Package measure runs the programs that the benchmarks measure, and takes their figures.
// CPU time and memory come from /proc, so they are available only on Linux.
package measure

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
	"time"
)

// timeout limits a start and a shutdown. It allows for WAL recovery on a loaded machine.
const timeout = time.Minute

// Process is a program that runs in the background.
type Process struct {
	cmd    *exec.Cmd
	exited chan struct{} // closed when err is set
	err    error         // of cmd.Wait
}

// Start starts cmd, and does not wait for it.
func Start(cmd *exec.Cmd) (*Process, error) {
	if err := cmd.Start(); err != nil {
		return nil, err
	}

	p := &Process{cmd: cmd, exited: make(chan struct{})}
	go func() {
		p.err = cmd.Wait()
		close(p.exited)
	}()
	return p, nil
}

// PID returns the process ID.
func (p *Process) PID() int { return p.cmd.Process.Pid }

// WaitReady calls ready at the given interval until it returns true. It fails if the process
// exits first. After a minute, it kills the process and fails.
func (p *Process) WaitReady(interval time.Duration, ready func() bool) error {
	deadline := time.Now().Add(timeout)
	for time.Now().Before(deadline) {
		if ready() {
			return nil
		}

		select {
		case <-p.exited:
			return fmt.Errorf("%s did not start: %s", p.cmd, p.cmd.ProcessState)
		case <-time.After(interval):
		}
	}

	p.Kill()
	return fmt.Errorf("%s did not start within %s", p.cmd, timeout)
}

// RunFile holds the address and the owner's token that a relay writes to run.json.
type RunFile struct{ URL, Token string }

// WaitRunFile is like [Process.WaitReady], but waits for the run file in a relay's data folder.
func (p *Process) WaitRunFile(interval time.Duration, folder string) (RunFile, error) {
	var run RunFile
	err := p.WaitReady(interval, func() bool {
		data, err := os.ReadFile(filepath.Join(folder, "run.json"))
		if err != nil {
			return false
		}

		err = json.Unmarshal(data, &run)
		return err == nil && run.URL != ""
	})
	return run, err
}

// Wait waits until the process exits, and returns the error of [exec.Cmd.Wait].
func (p *Process) Wait() error {
	<-p.exited
	return p.err
}

// Stop sends SIGTERM and waits until the process exits, with any status. After a minute, it
// kills the process and fails.
func (p *Process) Stop() error {
	err := p.cmd.Process.Signal(syscall.SIGTERM)
	if err != nil && !errors.Is(err, os.ErrProcessDone) {
		return err
	}

	select {
	case <-p.exited:
		return nil
	case <-time.After(timeout):
		p.Kill()
		return fmt.Errorf("%s did not stop within %s", p.cmd, timeout)
	}
}

// Kill sends SIGKILL and waits until the process exits.
func (p *Process) Kill() {
	_ = p.cmd.Process.Kill() // it may have exited
	<-p.exited
}

// clockTick is the unit of CPU time in /proc on all architectures that Go supports; see
// proc(5) and sysconf(_SC_CLK_TCK).
const clockTick = 10 * time.Millisecond

// CPUTime returns the CPU time that a process has used, in steps of 10 ms.
func CPUTime(pid int) (time.Duration, error) {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return 0, err
	}

	// The name in parentheses may hold anything. User and system time are the 12th and
	// 13th fields after it.
	fields := bytes.Fields(stat[bytes.LastIndexByte(stat, ')')+1:])
	user, userErr := strconv.Atoi(string(fields[11]))
	system, systemErr := strconv.Atoi(string(fields[12]))
	return time.Duration(user+system) * clockTick, errors.Join(userErr, systemErr)
}

// Memory returns a size from the status of a process, in MiB. The field VmRSS is the
// resident size, and VmHWM is its peak.
func Memory(pid int, field string) (float64, error) {
	kibibytes, err := ProcField(fmt.Sprintf("/proc/%d/status", pid), field)
	return float64(kibibytes) / 1024, err
}

// ProcField returns the number in the line "name: number" of a file in /proc.
func ProcField(path, name string) (n int, err error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return 0, err
	}

	_, value, _ := bytes.Cut(text, []byte("\n"+name+":"))
	_, err = fmt.Sscan(string(value), &n)
	return n, err
}

// Median returns the upper median of values, which must not be empty.
func Median[T float64 | time.Duration](values []T) T {
	sorted := slices.Sorted(slices.Values(values))
	return sorted[len(sorted)/2]
}
