package main

import (
	"context"
	"crypto/tls"
	"slices"
	"sync/atomic"
	"time"
)

const (
	tlsWriters = 64

	// turnDuration is how long relativeRate loads one server before it switches.
	turnDuration = 150 * time.Millisecond
)

// tlsScenarios measure the cost of TLS.
func tlsScenarios(cfg config) []scenario {
	others := []kind{reference, ceiling}
	return []scenario{{
		name:  "tls-append",
		title: "append rate with a key over TLS, relative to keyless HTTP (" + plural(tlsWriters, "writer") + ")",
		unit:  percent,
		skips: others,
		run: withServer(func(ctx context.Context, s *server, cfg config) (outcome, error) {
			return relativeRate(ctx, s.withTLS(), s.withKey(""), cfg)
		}),
	}, {
		name:  "tls-idle",
		title: "memory per long poll over TLS, " + formatInt(cfg.waiters) + " idle",
		unit:  kibibytes,
		skips: others,
		run: withServer(func(ctx context.Context, s *server, cfg config) (outcome, error) {
			return idleMemory(ctx, s.withTLS(), cfg)
		}),
	}}
}

// withTLS returns a view of s whose connections use TLS.
func (s *server) withTLS() *server {
	view := *s
	view.tls = &tls.Config{InsecureSkipVerify: true} //nolint:gosec // the server is a child process on loopback
	return &view
}

// relativeRate returns the append rate of s as a percentage of that of baseline.
func relativeRate(ctx context.Context, s, baseline *server, cfg config) (outcome, error) {
	// A shared CPU changes speed within seconds. Short turns in this order cancel that out.
	cycles := max(1, cfg.duration/turnDuration)
	turns := slices.Repeat([]*server{s, baseline, baseline, s}, int(cycles))
	cfg.warmup /= cycles
	cfg.duration /= cycles

	w := appendLoad{writers: tlsWriters, entries: 1, entrySize: smallEntry}
	rates := make(map[*server]float64)
	var slowest time.Duration
	for _, turn := range turns {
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
