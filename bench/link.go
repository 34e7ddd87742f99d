package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"time"
)

// linkScenario measures the latency that "hearth link" adds, including its TLS.
func linkScenario() scenario {
	return scenario{
		name: "link", title: "latency that a link adds to an append, p50", unit: microseconds, skips: []kind{reference, ceiling},
		run: func(ctx context.Context, tr *trial) (outcome, error) {
			command, shared := tr.target.command, *tr.target
			shared.command = func(folder, address string) []string { return append(command(folder, address), "--share") }
			tr.target = &shared
			return tr.serve(ctx, func(s *server) (outcome, error) {
				link, err := startLink(ctx, s)
				if err != nil {
					return outcome{}, err
				}
				o, err := addedLatency(link, s, tr.bench.cfg)
				return o, errors.Join(err, link.stop())
			})
		},
	}
}

// startLink starts a link that is paired with s.
func startLink(ctx context.Context, s *server) (*server, error) {
	if _, err := ownerToken(s.dir); err != nil { // waits until commands can find the relay
		return nil, err
	}
	out, err := exec.CommandContext(ctx, s.cmd.Path, "pair", "--json", "--data", s.dir.path).Output()
	if err != nil {
		return nil, fmt.Errorf("hearth pair: %w", err)
	}
	var pairing struct {
		Code string `json:"code"`
	}
	if err := json.Unmarshal(out, &pairing); err != nil {
		return nil, err
	}
	return start(ctx, &target{name: "hearth link", command: func(folder, address string) []string {
		return []string{s.cmd.Path, "link", pairing.Code, "--relay", s.address, "--data", folder, "--listen", address}
	}}, &folder{path: filepath.Join(s.dir.path, "link")})
}

// addedLatency appends to s and baseline in turn and returns the difference of the medians.
func addedLatency(s, baseline *server, cfg config) (outcome, error) {
	first, err := s.dial()
	if err != nil {
		return outcome{}, err
	}
	defer first.close()
	second, err := baseline.dial()
	if err != nil {
		return outcome{}, err
	}
	defer second.close()
	requests := [2]*appendRequest{s.append(stream, 1, smallEntry), baseline.append(stream, 1, smallEntry)}
	var micros [2][]float64
	for end := time.Now().Add(cfg.warmup + cfg.duration); time.Now().Before(end); {
		for i, c := range [2]*conn{first, second} {
			startedAt := time.Now()
			if _, err := c.do(requests[i].next()); err != nil {
				return outcome{}, err
			}
			micros[i] = append(micros[i], time.Since(startedAt).Seconds()*1e6)
		}
	}
	return outcome{value: median(micros[0]) - median(micros[1])}, nil
}
