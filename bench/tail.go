package main

import (
	"context"
	"fmt"

	"hearth/relay/protocol"
)

// tailScenarios read the newest entries, like a client after a long poll.
func tailScenarios(cfg config, history *fixture) []scenario {
	var all []scenario
	for _, newest := range []int{1, batchEntries} {
		what := "entry"
		if newest > 1 {
			what = fmt.Sprintf("%d entries", newest)
		}
		for _, readers := range []int{1, 8} {
			all = append(all, scenario{
				name:  fmt.Sprintf("tail-%d-%d", newest, readers),
				title: fmt.Sprintf("read the newest %s of %s, %s", what, formatInt(cfg.entries), plural(readers, "reader")),
				unit:  requestRate,
				data:  history,
				run: withServer(func(ctx context.Context, s *server, cfg config) (outcome, error) {
					at, err := cursorBefore(s, cfg.entries, newest)
					if err != nil {
						return outcome{}, err
					}
					jobs := make([]job, readers)
					for i := range jobs {
						jobs[i] = readFrom(s, at, newest)
					}
					return load(ctx, s, cfg, jobs)
				}),
			})
		}
	}
	return all
}

// cursorBefore returns the cursor at position entries - newest.
func cursorBefore(s *server, entries, newest int) (protocol.Cursor, error) {
	if s.target.kind == ceiling {
		return protocol.Cursor{}, nil // the ceiling server ignores cursors
	}
	c, err := s.dial()
	if err != nil {
		return protocol.Cursor{}, err
	}
	defer c.close()
	var r reader
	for left := entries - newest; left > 0; {
		var after *protocol.Cursor
		if r.started {
			after = &r.cursor
		}
		body, err := c.do(s.page(stream, after, min(left, protocol.MaxPageEntries)))
		if err != nil {
			return protocol.Cursor{}, err
		}
		n, err := r.consume(body)
		if err != nil {
			return protocol.Cursor{}, err
		}
		left -= n
	}
	return r.cursor, nil
}

// readFrom returns a job that reads exactly the given number of entries after a cursor.
func readFrom(s *server, at protocol.Cursor, entries int) job {
	request := s.page(stream, &at, entries)
	return func(c *conn) (int, error) {
		body, err := c.do(request)
		if err != nil {
			return 0, err
		}
		r := reader{cursor: at, started: true}
		n, err := r.consume(body)
		if err == nil && n != entries {
			err = fmt.Errorf("got %d entries, want %d", n, entries)
		}
		return 1, err
	}
}
