package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
)

// publishers is the number of concurrent publishers.
const publishers = 16

// sampleEvent is a typical event.
const sampleEvent = `{"type":"service.error","service":"auth","severity":8,"message":"token check failed"}`

// eventPage is the number of events per read.
const eventPage = 1000

// eventScenarios publish, subscribe and read over reflexr.v1, which the reference relay
// does not support.
func eventScenarios(cfg config) []scenario {
	others := []kind{reference}
	return []scenario{{
		name: "events-publish", title: "publish an event, 16 publishers on one stream",
		unit: eventRate, skips: others, run: publishLoad{events: 1}.run(),
	}, {
		name: "events-publish-100", title: "publish 100 events at once, 16 publishers on one stream",
		unit: eventRate, skips: others, run: publishLoad{events: batchEntries}.run(),
	}, {
		name: "events-live", title: "publish → delivery to 16 subscribers, p99 at 1,000 events/s",
		unit: milliseconds, skips: []kind{reference, ceiling}, run: withServer(measureLive),
	}, {
		name: "events-read", title: fmt.Sprintf("read %s events in pages of 1,000", formatInt(cfg.catchUp)),
		unit: eventRate, skips: others, data: eventsFixture(cfg),
		run: withServer(func(ctx context.Context, s *server, cfg config) (outcome, error) {
			return load(ctx, s, cfg, []job{readEvents(s, cfg.catchUp)})
		}),
	}}
}

// eventsFixture is one stream of events, written in arrays of 100.
func eventsFixture(cfg config) *fixture {
	return &fixture{
		name: fmt.Sprintf("a stream of %s events", formatInt(cfg.catchUp)),
		fill: func(ctx context.Context, s *server) error {
			request := publishLoad{events: batchEntries}.request(s)
			return writeAll(ctx, s, publishers, cfg.catchUp/batchEntries, func(_, _ int) []byte { return request })
		},
	}
}

// publishLoad describes a publish workload by its events per request.
type publishLoad struct {
	events int
}

// request returns a publish request. It can be reused because the relay generates the
// event IDs.
func (p publishLoad) request(s *server) []byte {
	if p.events == 1 {
		return s.publish(`{"event":` + sampleEvent + `}`)
	}
	one := `{"event":` + sampleEvent + `}`
	return s.publish(`{"events":[` + one + strings.Repeat(","+one, p.events-1) + `]}`)
}

// publish returns a publish request with the given body.
func (s *server) publish(body string) []byte {
	head := s.request("POST", eventsPath, fmt.Sprintf("Content-Type: application/json\r\nContent-Length: %d\r\n", len(body)))
	return append(head, body...)
}

const eventsPath = "/reflex/v1/streams/" + stream + "/events"

// run returns the scenario's run function.
func (p publishLoad) run() func(context.Context, *trial) (outcome, error) {
	return withServer(func(ctx context.Context, s *server, cfg config) (outcome, error) {
		var acked atomic.Int64
		o, err := load(ctx, s, cfg, p.jobs(p.request(s), &acked))
		if err != nil || s.target.kind == ceiling {
			return o, err
		}
		return o, checkEvents(s, acked.Load())
	})
}

// jobs returns publishers that repeat request and count the acknowledged events.
func (p publishLoad) jobs(request []byte, acked *atomic.Int64) []job {
	return slices.Repeat([]job{func(c *conn) (int, error) {
		_, err := c.do(request)
		if err == nil {
			acked.Add(int64(p.events))
		}
		return p.events, err
	}}, publishers)
}

// checkEvents verifies that the server stored every acknowledged event.
func checkEvents(s *server, acked int64) error {
	c, err := s.dial()
	if err != nil {
		return err
	}
	defer c.close()
	page, err := c.do(s.get(eventsPath + "?last=1"))
	if err != nil {
		return err
	}
	if stored, err := lastEvent(page); err != nil || int64(stored) != acked {
		return fmt.Errorf("acknowledged %d events but stored %d: %w", acked, stored, err)
	}
	return nil
}

// readEvents returns a job that reads the next page, and starts over at the end.
func readEvents(s *server, total int) job {
	at := 0
	return func(c *conn) (int, error) {
		if at >= total {
			at = 0
		}
		// The ceiling server expects limit to be the last parameter.
		page, err := c.do(s.get(fmt.Sprintf("%s?after_seq=%d&limit=%d", eventsPath, at, eventPage)))
		if err != nil {
			return 0, err
		}
		n := bytes.Count(page, []byte(eventStart))
		last, err := lastEvent(page)
		if err != nil {
			return 0, err
		}
		at += n
		if last != at && s.target.kind != ceiling {
			return 0, fmt.Errorf("page of %d events ends at %d, want %d", n, last, at)
		}
		return n, nil
	}
}

// eventStart begins each envelope and occurs nowhere else in the benchmark's events.
const eventStart = `{"seq":`

// lastEvent returns the position of a page's last event.
func lastEvent(page []byte) (int, error) {
	at := bytes.LastIndex(page, []byte(eventStart))
	if at < 0 {
		return 0, errors.New("empty page")
	}
	number, _, _ := bytes.Cut(page[at+len(eventStart):], []byte(","))
	return strconv.Atoi(string(number))
}
