package main

import (
	"context"
	"fmt"

	"hearth/relay/protocol"
)

// catchUpScenarios read a stream from the start, like a new or long-offline device.
func catchUpScenarios(cfg config, history *fixture) []scenario {
	var all []scenario
	for _, verify := range []bool{false, true} {
		name, how := "", ""
		if verify {
			name, how = "-verified", ", verifying the chain"
		}
		for _, limit := range []int{1000, protocol.MaxPageEntries} {
			all = append(all, scenario{
				name:  fmt.Sprintf("catch-up-%d%s", limit, name),
				title: fmt.Sprintf("catch up %s entries in pages of %s%s", formatInt(cfg.catchUp), formatInt(limit), how),
				unit:  entryRate,
				data:  history,
				run: withServer(func(ctx context.Context, s *server, cfg config) (outcome, error) {
					return load(ctx, s, cfg, []job{catchUp(s, cfg.catchUp, limit, verify)})
				}),
			})
		}
	}
	return all
}

// catchUp returns a job that reads the next page and restarts after total entries.
func catchUp(s *server, total, limit int, verify bool) job {
	if s.target.kind == ceiling {
		total = limit // the ceiling server has only one page
	}
	r := reader{verify: verify}
	return func(c *conn) (int, error) {
		if r.cursor.Seq >= uint64(total) {
			r = reader{verify: verify}
		}
		var after *protocol.Cursor
		if r.started {
			after = &r.cursor
		}
		body, err := c.do(s.page(stream, after, limit))
		if err != nil {
			return 0, err
		}
		n, err := r.consume(body)
		if err == nil && n == 0 {
			err = fmt.Errorf("stream ended early at %d", r.cursor.Seq)
		}
		return n, err
	}
}
