package main

import (
	"context"
	"crypto/tls"
)

// tlsIdleScenario measures memory per idle long poll over TLS.
func tlsIdleScenario(cfg config) scenario {
	return scenario{
		name:  "tls-idle",
		title: "memory per long poll over TLS, " + formatInt(cfg.waiters) + " idle",
		unit:  kibibytes,
		skips: []kind{reference, ceiling},
		run: withServer(func(ctx context.Context, s *server, cfg config) (outcome, error) {
			return idleMemory(ctx, s.withTLS(), cfg)
		}),
	}
}

// withTLS returns a view of s whose connections use TLS.
func (s *server) withTLS() *server {
	view := *s
	view.tls = &tls.Config{InsecureSkipVerify: true} //nolint:gosec // the server is a child process on loopback
	return &view
}
