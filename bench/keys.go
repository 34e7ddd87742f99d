package main

import (
	"context"
	"crypto/tls"
	"fmt"
)

const (
	keyWriters = 64
	manyKeys   = 1000
)

// keyScenarios measure the cost of access keys and TLS.
func keyScenarios(cfg config) []scenario {
	others := []kind{reference, ceiling}
	writers := " (" + plural(keyWriters, "writer") + ")"
	return []scenario{{
		name: "keys-one", title: "append rate with a key, relative to none" + writers, unit: percent, skips: others,
		run: withServer(func(ctx context.Context, s *server, cfg config) (outcome, error) {
			return relativeRate(ctx, s, s.withKey(""), cfg, keyWriters)
		}),
	}, {
		name: "keys-many", title: "append rate with " + plural(manyKeys, "key") + ", relative to one" + writers, unit: percent, skips: others,
		run: func(ctx context.Context, tr *trial) (outcome, error) {
			// A fixture would grow with each round, unlike the folder that it is compared with.
			if _, err := tr.serve(ctx, func(s *server) (outcome, error) { return outcome{}, addKeys(ctx, s) }); err != nil {
				return outcome{}, err
			}
			return compareWithEmpty(ctx, tr, keyWriters)
		},
	}, {
		name: "tls-append", title: "append rate with a key over TLS, relative to keyless HTTP" + writers, unit: percent, skips: others,
		run: withServer(func(ctx context.Context, s *server, cfg config) (outcome, error) {
			return relativeRate(ctx, s.withTLS(), s.withKey(""), cfg, keyWriters)
		}),
	}, {
		name: "tls-idle", title: "memory per long poll over TLS, " + formatInt(cfg.waiters) + " idle", unit: kibibytes, skips: others,
		run: withServer(func(ctx context.Context, s *server, cfg config) (outcome, error) {
			return idleMemory(ctx, s.withTLS(), cfg)
		}),
	}}
}

// withKey returns a view of s whose requests carry another key, or none.
func (s *server) withKey(key string) *server {
	view := *s
	view.key = key
	return &view
}

// withTLS returns a view of s whose connections use TLS.
func (s *server) withTLS() *server {
	view := *s
	view.tls = &tls.Config{InsecureSkipVerify: true} //nolint:gosec // the server is a child process on loopback
	return &view
}

// addKeys adds keys until the relay has manyKeys.
func addKeys(ctx context.Context, s *server) error {
	token, err := ownerToken(s.dir)
	if err != nil {
		return err
	}
	return writeAll(ctx, s, 1, manyKeys-1, func(_, i int) []byte {
		return s.withKey(token).postJSON("/admin/keys", fmt.Sprintf(`{"name":"device-%d"}`, i))
	})
}
