package main

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"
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
		run:   compareWithEmpty,
	}
}

// turns is an ABBA order that cancels out drift. True selects the relay with many
// streams.
var turns = []bool{true, false, false, true}

// compareWithEmpty runs the target on the fixture and on an empty folder.
func compareWithEmpty(ctx context.Context, tr *trial) (outcome, error) {
	empty, err := tr.bench.newFolder(ctx, tr.target)
	if err != nil {
		return outcome{}, err
	}
	one, err := start(ctx, tr.target, empty)
	if err != nil {
		return outcome{}, err
	}
	o, err := tr.serve(ctx, func(many *server) (outcome, error) {
		var withMany, withOne float64
		var slowest time.Duration
		for _, turn := range turns {
			s := one
			if turn {
				s = many
			}
			w := appendLoad{writers: manyStreamsWriters, entries: 1, entrySize: smallEntry}
			o, err := load(ctx, s, tr.bench.cfg, w.jobs(s, new(atomic.Int64)))
			if err != nil {
				return outcome{}, err
			}
			if turn {
				withMany += o.value
				slowest = max(slowest, o.p99)
			} else {
				withOne += o.value
			}
		}
		return outcome{value: 100 * withMany / withOne, p99: slowest}, nil
	})
	if err != nil {
		one.kill()
		return outcome{}, err
	}
	if err := one.stop(); err != nil {
		return outcome{}, err
	}
	return o, empty.remove()
}
