package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"time"

	"github.com/coder/websocket"
)

const (
	// subscribers is the number of WebSocket subscribers.
	subscribers = 16

	// liveRate is the total events per second. It is spread over several publishers
	// because each waits for its response.
	liveRate       = 1000
	livePublishers = 4
)

// sentMember is the JSON key of an event's scheduled time, in Unix nanoseconds.
const sentMember = `"sent":`

// measureLive publishes at a fixed rate and returns the p99 delivery latency. It measures
// from the scheduled send time to avoid coordinated omission.
func measureLive(ctx context.Context, s *server, cfg config) (outcome, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	end := time.Now().Add(cfg.warmup + cfg.duration)
	var wg sync.WaitGroup
	tallies := make([][]time.Duration, subscribers)
	errs := make([]error, subscribers+livePublishers)
	ready := make(chan struct{}, subscribers)
	total := int((cfg.warmup + cfg.duration).Seconds() * liveRate)
	for i := range subscribers {
		wg.Go(func() { tallies[i], errs[i] = subscribe(ctx, s, total, ready) })
	}
	for range subscribers {
		select {
		case <-ready:
		case <-time.After(startTimeout):
			return outcome{}, errors.New("timed out waiting for subscribers")
		}
	}
	startedAt := time.Now()
	for i := range livePublishers {
		wg.Go(func() {
			errs[subscribers+i] = publishSteadily(ctx, s, startedAt, i, total)
		})
	}
	wg.Wait()
	if err := firstError(errs); err != nil {
		return outcome{}, err
	}
	if late := time.Since(end); late > cfg.duration {
		return outcome{}, fmt.Errorf("load finished %s behind schedule", late)
	}
	var elapsed []time.Duration
	for _, t := range tallies {
		elapsed = append(elapsed, t...)
	}
	slow := p99(elapsed)
	return outcome{value: slow.Seconds() * 1e3, p99: slow}, nil
}

// publishSteadily publishes one publisher's share of the events on schedule.
func publishSteadily(ctx context.Context, s *server, startedAt time.Time, first, total int) error {
	c, err := s.dial()
	if err != nil {
		return err
	}
	defer c.close()
	for i := first; i < total && ctx.Err() == nil; i += livePublishers {
		due := startedAt.Add(time.Duration(i) * time.Second / liveRate)
		time.Sleep(time.Until(due))
		event := fmt.Sprintf(`{"event":{"type":"service.error","service":"auth","severity":8,%s%d}}`, sentMember, due.UnixNano())
		if _, err := c.do(s.publish(event)); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// subscribe receives total events and returns the latency of each.
func subscribe(ctx context.Context, s *server, total int, ready chan<- struct{}) ([]time.Duration, error) {
	c, _, err := websocket.Dial(ctx, "ws://"+s.address+"/reflex/v1/streams/"+stream+"/live", //nolint:bodyclose // closed by the library
		&websocket.DialOptions{Subprotocols: []string{"reflexr.v1"}})
	if err != nil {
		return nil, err
	}
	defer func() { _ = c.CloseNow() }()
	if err := c.Write(ctx, websocket.MessageText, []byte(`{"type":"hello","protocol":"reflexr.v1"}`)); err != nil {
		return nil, err
	}
	elapsed := make([]time.Duration, 0, total)
	for len(elapsed) < total {
		_, frame, err := c.Read(ctx)
		if err != nil {
			return nil, err
		}
		now := time.Now()
		if bytes.HasPrefix(frame, []byte(`{"type":"replay_complete"`)) {
			ready <- struct{}{}
			continue
		}
		_, rest, ok := bytes.Cut(frame, []byte(sentMember))
		if !ok {
			continue // welcome frame
		}
		digits, _, _ := bytes.Cut(rest, []byte("}"))
		sent, err := strconv.ParseInt(string(digits), 10, 64)
		if err != nil {
			return nil, fmt.Errorf("unexpected frame: %.200q", frame)
		}
		elapsed = append(elapsed, now.Sub(time.Unix(0, sent)))
	}
	return elapsed, nil
}
