package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"hearth/bench/internal/measure"
	"hearth/relay/protocol"
)

const (
	// Wakeups per trial, with one waiter and with many.
	wakes     = 50
	manyWakes = 5

	// Time allowed for the server to register the long polls: a base plus an amount per
	// waiter.
	parkTime     = 5 * time.Millisecond
	parkTimeEach = 200 * time.Microsecond
)

// wakeScenarios measure the time from sending an append until the last long poll response
// is read.
func wakeScenarios() []scenario {
	one, many := wakeLoad{waiters: 1, times: wakes}, wakeLoad{waiters: 1000, times: manyWakes}
	return []scenario{{
		name: "wake-1", title: "append → long poll returns", unit: milliseconds, run: withServer(one.run),
	}, {
		name: "wake-1000", title: "append → last of 1,000 long polls returns", unit: milliseconds, run: withServer(many.run),
	}}
}

// wakeLoad describes a long poll workload.
type wakeLoad struct {
	waiters, times int
}

func (wl wakeLoad) run(ctx context.Context, s *server, _ config) (outcome, error) {
	g, err := newPollGroup(s, wl.waiters)
	if err != nil {
		return outcome{}, err
	}
	defer g.close()
	elapsed := make([]time.Duration, 0, wl.times)
	values := make([]float64, 0, wl.times)
	for range wl.times {
		if err := g.startPolls(); err != nil {
			return outcome{}, err
		}
		time.Sleep(parkTime + time.Duration(wl.waiters)*parkTimeEach)
		d, err := g.wake()
		if err := errors.Join(err, ctx.Err()); err != nil {
			return outcome{}, err
		}
		elapsed = append(elapsed, d)
		values = append(values, d.Seconds()*1e3)
	}
	return outcome{value: measure.Median(values), p99: p99(elapsed)}, nil
}

// pollGroup is one writer and a set of long-polling clients on the same stream.
type pollGroup struct {
	server  *server
	writer  *conn
	request *appendRequest
	reader  reader
	waiters []*conn
}

func newPollGroup(s *server, waiters int) (*pollGroup, error) {
	g := &pollGroup{server: s, request: s.append(stream, 1, smallEntry)}
	var err error
	if g.writer, err = s.dial(); err != nil {
		return nil, err
	}
	if _, err := g.writer.do(g.request.next()); err != nil {
		g.close()
		return nil, err
	}
	if err := g.addWaiters(waiters); err != nil {
		g.close()
		return nil, err
	}
	return g, nil
}

// addWaiters opens more connections.
func (g *pollGroup) addWaiters(waiters int) error {
	for range waiters {
		c, err := g.server.dial()
		if err != nil {
			return err
		}
		g.waiters = append(g.waiters, c)
	}
	return nil
}

func (g *pollGroup) close() {
	g.writer.close()
	for _, c := range g.waiters {
		c.close()
	}
}

// startPolls starts a long poll from the current head on every waiter.
func (g *pollGroup) startPolls() error {
	var after *protocol.Cursor
	if g.reader.started && g.server.target.kind != ceiling {
		after = &g.reader.cursor
	} else {
		g.reader = reader{}
	}
	body, err := g.writer.do(g.server.page(stream, after, 1))
	if err != nil {
		return err
	}
	if _, err := g.reader.consume(body); err != nil {
		return err
	}
	wait := g.server.get(fmt.Sprintf("/v1/wait?watch=%s:%s&timeout=60", stream, g.reader.cursor))
	for _, c := range g.waiters {
		if err := c.send(wait); err != nil {
			return err
		}
	}
	return nil
}

// wake appends an entry and returns the time until all long polls have returned. It reads
// them sequentially: only the last matters, and waking 1,000 goroutines would take longer
// than some servers do.
func (g *pollGroup) wake() (time.Duration, error) {
	startedAt := time.Now()
	if err := g.writer.send(g.request.next()); err != nil {
		return 0, err
	}
	for _, c := range g.waiters {
		if err := c.readPoll(); err != nil {
			return 0, err
		}
	}
	elapsed := time.Since(startedAt)
	_, err := g.writer.readResponse()
	return elapsed, err
}

// noHeads is the response to a long poll that timed out.
var noHeads = protocol.Encode(protocol.Heads{})

// readPoll reads a long poll response and fails if it is empty.
func (c *conn) readPoll() error {
	body, err := c.readResponse()
	if err == nil && len(body) <= len(noHeads) {
		err = errors.New("long poll returned no heads")
	}
	return err
}
