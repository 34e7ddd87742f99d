package main

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"os"
	"os/exec"
	"strings"
	"time"

	"hearth/bench/internal/measure"
)

// startPoll is the health check interval during startup. Faster polling would slow the
// server down.
const startPoll = 200 * time.Microsecond

// server is a running target.
type server struct {
	target  *target
	address string
	tls     *tls.Config   // nil for plain HTTP
	key     string        // the access key, "" if none is needed
	startup time.Duration // time to the first response

	process *measure.Process
	stderr  *strings.Builder
}

// start starts a target on a data folder and waits until it is healthy.
func start(ctx context.Context, t *target, dir *folder) (*server, error) {
	address, err := freeAddress()
	if err != nil {
		return nil, err
	}

	s := &server{target: t, address: address, key: dir.key, stderr: new(strings.Builder)}
	line := t.command(dir.path, address)
	cmd := exec.CommandContext(ctx, line[0], line[1:]...)
	cmd.Stderr = s.stderr

	startedAt := time.Now()
	s.process, err = measure.Start(cmd)
	if err != nil {
		return nil, err
	}

	if err := s.process.WaitReady(startPoll, s.healthy); err != nil {
		return nil, fmt.Errorf("%w: %s", err, s.stderr)
	}
	s.startup = time.Since(startedAt)
	return s, nil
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

// memory returns the server's RSS in bytes, or 0 on a system without /proc.
func (s *server) memory() int64 {
	mebibytes, _ := measure.Memory(s.process.PID(), "VmRSS")
	return int64(mebibytes * (1 << 20))
}

// cpuTimes returns the CPU time that the server and the load generator have used, or 0 on a
// system without /proc.
func (s *server) cpuTimes() (server, generator time.Duration) {
	server, _ = measure.CPUTime(s.process.PID())
	generator, _ = measure.CPUTime(os.Getpid())
	return server, generator
}
