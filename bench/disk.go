package main

import (
	"context"
	"fmt"
)

// diskScenarios measure disk usage per entry after a clean shutdown, excluding the size
// of an empty database.
func diskScenarios(cfg config, history *fixture) []scenario {
	return []scenario{{
		name: "disk-batches", title: "disk per 256 B entry, batches of 100", unit: bytesEach,
		skips: []kind{ceiling}, data: history,
		run: func(ctx context.Context, tr *trial) (outcome, error) { return perEntry(ctx, tr, cfg.entries) },
	}, {
		name: "disk-alone", title: "disk per 256 B entry, unbatched", unit: bytesEach,
		skips: []kind{ceiling}, data: unbatchedFixture(cfg),
		run: func(ctx context.Context, tr *trial) (outcome, error) { return perEntry(ctx, tr, cfg.unbatched) },
	}}
}

// unbatchedWriters is the number of writers. Each has its own stream, because entries
// committed together to one stream could share a row.
const unbatchedWriters = 64

// unbatchedFixture writes one entry per batch.
func unbatchedFixture(cfg config) *fixture {
	return &fixture{
		name: fmt.Sprintf("%s unbatched entries", formatInt(cfg.unbatched)),
		fill: func(ctx context.Context, s *server) error {
			return writeAll(ctx, s, unbatchedWriters, cfg.unbatched, func(writer, _ int) []byte {
				return s.append(streamName(writer), 1, smallEntry).next()
			})
		},
	}
}

// perEntry returns the database size per entry in bytes.
func perEntry(ctx context.Context, tr *trial, entries int) (outcome, error) {
	empty, err := tr.bench.newFolder(ctx, tr.target)
	if err != nil {
		return outcome{}, err
	}
	s, err := start(ctx, tr.target, empty)
	if err != nil {
		return outcome{}, err
	}
	if err := s.stop(); err != nil {
		return outcome{}, err
	}
	without, err := tr.target.databaseSize(empty.path)
	if err != nil {
		return outcome{}, err
	}
	with, err := tr.target.databaseSize(tr.dir.path)
	if err != nil {
		return outcome{}, err
	}
	return outcome{value: float64(with-without) / float64(entries)}, empty.remove()
}
