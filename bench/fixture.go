package main

import (
	"context"
	"fmt"
	"os"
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
			s.process.Kill()
			return nil, err
		}
		if err := s.process.Stop(); err != nil {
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
			c, err := s.dial()
			if err != nil {
				return err
			}
			defer c.close()

			for range cfg.entries / batchEntries {
				if ctx.Err() != nil {
					return ctx.Err()
				}
				if _, err := c.do(s.append(stream, batchEntries, smallEntry).next()); err != nil {
					return err
				}
			}
			return nil
		},
	}
}

func streamName(i int) string { return fmt.Sprintf("bench-%d", i) }
