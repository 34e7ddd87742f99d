package main

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"time"
)

const (
	// startTimeout allows for WAL recovery on a loaded machine.
	startTimeout = time.Minute

	// stopTimeout ends a server that hangs in its shutdown.
	stopTimeout = time.Minute

	// startPoll is the health check interval during startup. Faster polling would slow
	// the server down.
	startPoll = 200 * time.Microsecond
)

// server is a running target.
type server struct {
	target  *target
	address string
	tls     *tls.Config   // nil for plain HTTP
	key     string        // the access key, "" if none is needed
	startup time.Duration // time to the first response

	cmd    *exec.Cmd
	exited chan struct{} // closed when the process exits
	stderr *strings.Builder
}

// start starts a target on a data folder and waits until it is healthy.
func start(ctx context.Context, t *target, dir *folder) (*server, error) {
	address, err := freeAddress()
	if err != nil {
		return nil, err
	}
	s := &server{target: t, address: address, key: dir.key, exited: make(chan struct{}), stderr: new(strings.Builder)}
	line := t.command(dir.path, address)
	s.cmd = exec.CommandContext(ctx, line[0], line[1:]...)
	s.cmd.Stderr = s.stderr
	startedAt := time.Now()
	if err := s.cmd.Start(); err != nil {
		return nil, err
	}
	go func() {
		_ = s.cmd.Wait() // a crash shows up as failed requests
		close(s.exited)
	}()
	for time.Since(startedAt) < startTimeout {
		if s.healthy() {
			s.startup = time.Since(startedAt)
			return s, nil
		}
		select {
		case <-s.exited:
			return nil, fmt.Errorf("%s did not start: %s", t.name, s.stderr.String())
		case <-time.After(startPoll):
		}
	}
	s.kill()
	return nil, fmt.Errorf("%s did not respond within %s", t.name, startTimeout)
}

// freeAddress returns an unused loopback address. Not all targets report the port that
// they chose for port 0.
func freeAddress() (string, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	return l.Addr().String(), l.Close()
}

// healthy reports whether /health responds.
func (s *server) healthy() bool {
	c, err := s.dial()
	if err != nil {
		return false
	}
	defer c.close()
	_, err = c.do(s.get("/health"))
	return err == nil
}

// stop sends SIGTERM and waits for the process to exit.
func (s *server) stop() error {
	if err := s.cmd.Process.Signal(syscall.SIGTERM); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return err
	}
	select {
	case <-s.exited:
		return nil
	case <-time.After(stopTimeout):
		s.kill()
		return fmt.Errorf("%s did not stop within %s", s.target.name, stopTimeout)
	}
}

func (s *server) kill() {
	_ = s.cmd.Process.Kill()
	<-s.exited
}

// memory returns the server's RSS in bytes, or 0 if unknown.
func (s *server) memory() int64 {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", s.cmd.Process.Pid))
	if err != nil {
		return 0
	}
	for line := range strings.Lines(string(status)) {
		fields := strings.Fields(line)
		if len(fields) == 3 && fields[0] == "VmRSS:" {
			kib, _ := strconv.ParseInt(fields[1], 10, 64) // 0 means unknown
			return kib << 10
		}
	}
	return 0
}

// clockTick is the unit of CPU time in /proc on all architectures that Go supports; see
// proc(5) and sysconf(_SC_CLK_TCK).
const clockTick = 10 * time.Millisecond

// cpuTime returns the CPU time used by a process, or 0 if unknown.
func cpuTime(pid int) time.Duration {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return 0
	}
	// The command name may contain spaces. utime and stime are the 12th and 13th fields
	// after it.
	_, rest, _ := strings.Cut(string(stat), ") ")
	fields := strings.Fields(rest)
	if len(fields) < 13 {
		return 0
	}
	var ticks int64
	for _, field := range fields[11:13] {
		n, _ := strconv.ParseInt(field, 10, 64)
		ticks += n
	}
	return time.Duration(ticks) * clockTick
}
