package main

import (
	"context"
	"encoding/json"
	"strings"
	"sync/atomic"
)

// hookScenario sends the same JSON to a hook and as a plain event.
func hookScenario() scenario {
	return scenario{
		name: "hook", title: "events through a hook, relative to plain publishing (16 publishers)",
		unit: percent, skips: []kind{reference, ceiling}, run: withServer(measureHook),
	}
}

func measureHook(ctx context.Context, s *server, cfg config) (outcome, error) {
	path, err := addHook(s)
	if err != nil {
		return outcome{}, err
	}
	const hook, plain = 0, 1
	requests := [][]byte{hook: s.withKey("").postJSON(path, sampleEvent), plain: s.publish(sampleEvent)}
	var sums [2]outcome
	var acked atomic.Int64
	for _, turn := range []int{hook, plain, plain, hook} { // this order cancels out drift
		o, err := load(ctx, s, cfg, publishLoad{events: 1}.jobs(requests[turn], &acked))
		if err != nil {
			return outcome{}, err
		}
		sums[turn] = outcome{value: sums[turn].value + o.value, p99: max(sums[turn].p99, o.p99)}
	}
	return outcome{value: 100 * sums[hook].value / sums[plain].value, p99: sums[hook].p99}, checkEvents(s, acked.Load())
}

// addHook returns the path of a new hook with the highest rate limit.
func addHook(s *server) (string, error) {
	token, err := ownerToken(s.dir)
	if err != nil {
		return "", err
	}
	c, err := s.dial()
	if err != nil {
		return "", err
	}
	defer c.close()
	body, err := c.do(s.withKey(token).postJSON("/admin/hooks", `{"name":"bench","stream":"`+stream+`","rate":10000000}`))
	if err != nil {
		return "", err
	}
	var hook struct{ URL string }
	err = json.Unmarshal(body, &hook)
	return strings.TrimPrefix(hook.URL, "http://"+s.address), err
}
