package main

import (
	"context"
	"fmt"
	"os"
	"sync"
	"sync/atomic"
)

// folder is the data folder of one target.
type folder struct {
	path string
	key  string // access key; empty if none is needed
}

// newFolder creates a data folder for a target.
func (b *bench) newFolder(ctx context.Context, t *target) (*folder, error) {
	path, err := os.MkdirTemp(b.folder, "data-")
	if err != nil {
		return nil, err
	}
	f := &folder{path: path}
	if t.prepare != nil {
		if f.key, err = t.prepare(ctx, path); err != nil {
			return nil, fmt.Errorf("preparing data folder for %s: %w", t.name, err)
		}
	}
	return f, nil
}

func (f *folder) remove() error { return os.RemoveAll(f.path) }

// fixture is the initial data of a scenario.
type fixture struct {
	name string
	fill func(ctx context.Context, s *server) error
}

type fixtureKey struct {
	name string
	kind kind
}

// fixture returns a data folder of t that contains f, creating it on first use.
func (b *bench) fixture(ctx context.Context, f *fixture, t *target) (*folder, error) {
	key := fixtureKey{f.name, t.kind}
	if dir := b.fixtures[key]; dir != nil {
		return dir, nil
	}
	dir, err := b.newFolder(ctx, t)
	if err != nil {
		return nil, err
	}
	if t.kind != ceiling { // the ceiling server stores nothing
		fmt.Fprintf(b.progress, "%s: writing %s\n", t.name, f.name)
		s, err := start(ctx, t, dir)
		if err != nil {
			return nil, err
		}
		if err := f.fill(ctx, s); err != nil {
			s.kill()
			return nil, err
		}
		if err := s.stop(); err != nil {
			return nil, err
		}
	}
	b.fixtures[key] = dir
	return dir, nil
}

// historyFixture is one stream written sequentially in batches of 100.
func historyFixture(cfg config) *fixture {
	return &fixture{
		name: fmt.Sprintf("a stream of %s entries", formatInt(cfg.entries)),
		fill: func(ctx context.Context, s *server) error {
			return writeAll(ctx, s, 1, cfg.entries/batchEntries, func(_, _ int) []byte {
				return s.append(stream, batchEntries, smallEntry).next()
			})
		},
	}
}

// streamsFixture is many streams of one entry.
func streamsFixture(cfg config) *fixture {
	return &fixture{
		name: fmt.Sprintf("%s streams", formatInt(cfg.streams)),
		fill: func(ctx context.Context, s *server) error {
			return writeAll(ctx, s, 64, streamsOf(s.target, cfg), func(_, i int) []byte {
				return s.append(streamName(i), 1, smallEntry).next()
			})
		},
	}
}

// referenceStreamDivisor reduces the stream count for the reference relay. It scans all
// streams on each write and would need 15 minutes to create 100,000.
const referenceStreamDivisor = 10

// streamsOf returns how many streams the fixture has on a target.
func streamsOf(t *target, cfg config) int {
	if t.kind == reference {
		return cfg.streams / referenceStreamDivisor
	}
	return cfg.streams
}

func streamName(i int) string { return fmt.Sprintf("bench-%d", i) }

// writeAll sends total requests from concurrent writers. Both arguments of request count
// from 0.
func writeAll(ctx context.Context, s *server, writers, total int, request func(writer, i int) []byte) error {
	var next atomic.Int64
	errs := make([]error, writers)
	var clients sync.WaitGroup
	for w := range writers {
		clients.Go(func() {
			errs[w] = func() error {
				c, err := s.dial()
				if err != nil {
					return err
				}
				defer c.close()
				for ctx.Err() == nil {
					i := int(next.Add(1)) - 1
					if i >= total {
						return nil
					}
					if _, err := c.do(request(w, i)); err != nil {
						return err
					}
				}
				return ctx.Err()
			}()
		})
	}
	clients.Wait()
	return firstError(errs)
}

// firstError returns the first non-nil error. A server failure gives every client the
// same one.
func firstError(errs []error) error {
	for _, err := range errs {
		if err != nil {
			return err
		}
	}
	return nil
}
