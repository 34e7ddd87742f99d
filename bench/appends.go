package main

import (
	"context"
	"fmt"
	"sync/atomic"
)

// appendLoad describes an append workload.
type appendLoad struct {
	writers    int
	entries    int  // per batch
	entrySize  int  // in bytes
	ownStreams bool // one stream per writer
}

// appendScenarios measure maximum append throughput.
func appendScenarios() []scenario {
	var all []scenario
	for _, ownStreams := range []bool{false, true} {
		name, where := "one-stream", "on one stream"
		if ownStreams {
			name, where = "own-streams", "each on its own stream"
		}
		for _, writers := range []int{1, 8, 64} {
			if ownStreams && writers == 1 {
				continue // identical to the one-stream case
			}
			all = append(all, scenario{
				name:  fmt.Sprintf("append-%d-%s", writers, name),
				title: fmt.Sprintf("append an entry of 256 B, %s %s", plural(writers, "writer"), where),
				unit:  requestRate,
				run:   appendLoad{writers, 1, smallEntry, ownStreams}.run(),
			})
		}
	}
	for _, writers := range []int{1, 8} {
		all = append(all, scenario{
			name:  fmt.Sprintf("append-batch-%d", writers),
			title: fmt.Sprintf("append a batch of 100 × 256 B, %s on one stream", plural(writers, "writer")),
			unit:  batchRate,
			run:   appendLoad{writers, batchEntries, smallEntry, false}.run(),
		})
	}
	return append(all, scenario{
		name:  "append-large",
		title: "append an entry of 1 MiB, 1 writer",
		unit:  requestRate,
		run:   appendLoad{1, 1, largeEntry, false}.run(),
	})
}

// run returns the scenario's run function.
func (w appendLoad) run() func(context.Context, *trial) (outcome, error) {
	return withServer(func(ctx context.Context, s *server, cfg config) (outcome, error) {
		var acked atomic.Int64
		o, err := load(ctx, s, cfg, w.jobs(s, &acked))
		if err != nil || s.target.kind == ceiling {
			return o, err
		}
		return o, w.check(s, acked.Load())
	})
}

// jobs returns one job per writer. The jobs add acknowledged entries to acked.
func (w appendLoad) jobs(s *server, acked *atomic.Int64) []job {
	jobs := make([]job, w.writers)
	for i := range jobs {
		request := s.append(w.stream(i), w.entries, w.entrySize)
		jobs[i] = func(c *conn) (int, error) {
			_, err := c.do(request.next())
			if err == nil {
				acked.Add(int64(w.entries))
			}
			return 1, err
		}
	}
	return jobs
}

func (w appendLoad) stream(writer int) string {
	if w.ownStreams {
		return streamName(writer)
	}
	return stream
}

// check verifies that the server stored every acknowledged entry.
func (w appendLoad) check(s *server, acked int64) error {
	c, err := s.dial()
	if err != nil {
		return err
	}
	defer c.close()
	streams := 1
	if w.ownStreams {
		streams = w.writers
	}
	var stored int64
	for i := range streams {
		p, err := c.page(s.page(w.stream(i), nil, 1))
		if err != nil {
			return err
		}
		stored += int64(p.head)
	}
	if stored != acked {
		return fmt.Errorf("acknowledged %d entries but stored %d", acked, stored)
	}
	return nil
}

// plural formats a count with its noun.
func plural(n int, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return formatInt(n) + " " + noun
}
