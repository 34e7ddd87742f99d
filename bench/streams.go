package main

import (
	"context"
	"fmt"
)

const manyStreamsWriters = 8

// manyStreamsScenario compares append throughput with many streams and with one. The two
// relays alternate within a trial because the difference is only a few percent.
func manyStreamsScenario(cfg config, many *fixture) scenario {
	return scenario{
		name: "many-streams",
		title: fmt.Sprintf("append rate with %s streams, relative to one stream (%s)",
			formatInt(cfg.streams), plural(manyStreamsWriters, "writer")),
		unit:  percent,
		skips: []kind{ceiling},
		data:  many,
		run: func(ctx context.Context, tr *trial) (outcome, error) {
			return compareWithEmpty(ctx, tr, manyStreamsWriters)
		},
	}
}
