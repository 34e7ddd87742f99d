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

// eventScenarios publish over reflexr.v1, which the reference relay does not support.
func eventScenarios() []scenario {
	others := []kind{reference}
	return []scenario{{
		name: "events-publish", title: "publish an event, 16 publishers on one stream",
		unit: eventRate, skips: others, run: publishLoad{events: 1}.run(),
	}, {
		name: "events-publish-100", title: "publish 100 events at once, 16 publishers on one stream",
		unit: eventRate, skips: others, run: publishLoad{events: batchEntries}.run(),
	}}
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

// eventStart begins each envelope and occurs nowhere else in the benchmark's events.
const eventStart = `{"seq":`

// lastEvent returns the position of a page's last event.
func lastEvent(page []byte) (int, error) {
	_, after, ok := bytes.CutLast(page, []byte(eventStart))
	if !ok {
		return 0, errors.New("empty page")
	}
	number, _, _ := bytes.Cut(after, []byte(","))
	return strconv.Atoi(string(number))
}
