package main

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/coder/websocket"
)

const (
	// manyRules is the rule count of the rules-1000 scenario.
	manyRules = 1000

	// firingRate is the events per second in the latency scenario, low enough that the
	// relay is idle in between.
	firingRate = 50
)

// severityRule evaluates sampleEvent but does not match it.
const severityRule = `{"name":"worse","when":{"filter":{"kind":"all","of":[{"kind":"on","types":["service.error"]},` +
	`{"kind":"where","field":"severity","op":"gt","value":9}]}},"start":"beginning","then":{"action":"worker"}}`

// ruleScenarios measure rule evaluation.
func ruleScenarios() []scenario {
	others := []kind{reference, ceiling}
	return []scenario{{
		name: "rules-1", title: "publish an event, 16 publishers on one stream, 1 rule",
		unit: eventRate, skips: others, run: ruleLoad(1).run,
	}, {
		name: "rules-1000", title: "the same with " + formatInt(manyRules) + " rules",
		unit: eventRate, skips: others, run: ruleLoad(manyRules).run,
	}, {
		name: "rule-fired", title: fmt.Sprintf("publish → rule_fired delivered, p99 at %d events/s", firingRate),
		unit: milliseconds, skips: others, run: fireRules,
	}}
}

// ruleLoad is a publish workload with that number of rules. One rule evaluates the
// events; the others filter on different types.
type ruleLoad int

func (w ruleLoad) run(ctx context.Context, tr *trial) (outcome, error) {
	return tr.serve(ctx, func(s *server) (outcome, error) {
		rules := []string{severityRule}
		for i := range int(w) - 1 {
			rules = append(rules, fmt.Sprintf(`{"name":"other-%d","when":{"filter":{"kind":"on","types":["other-%d"]}},"then":{"action":"worker"}}`, i, i))
		}
		if err := install(s, tr.dir, rules); err != nil {
			return outcome{}, err
		}
		p := publishLoad{events: 1}
		return load(ctx, s, tr.bench.cfg, p.jobs(p.request(s), new(atomic.Int64)))
	})
}

// install installs rules on the stream, as the relay's owner.
func install(s *server, dir *folder, rules []string) error {
	run, err := s.process.WaitRunFile(startPoll, dir.path) // appears shortly after the relay serves
	if err != nil {
		return err
	}
	c, err := s.dial()
	if err != nil {
		return err
	}
	defer c.close()
	for i, rule := range rules {
		body := fmt.Sprintf(`{"command_id":"install-%d","command":{"type":"install_rule","rule":%s}}`, i, rule)
		head := s.withKey(run.Token).request("POST", "/reflex/v1/streams/"+stream+"/commands",
			fmt.Sprintf("Content-Type: application/json\r\nContent-Length: %d\r\n", len(body)))
		if _, err := c.do(append(head, body...)); err != nil {
			return err
		}
	}
	return nil
}

// fireRules measures the p99 latency from publishing an event to receiving its
// rule_fired.
func fireRules(ctx context.Context, tr *trial) (outcome, error) {
	return tr.serve(ctx, func(s *server) (outcome, error) {
		rule := `{"name":"each","when":{"filter":{"kind":"on","types":["service.error"]}},"then":{"action":"worker"}}`
		if err := install(s, tr.dir, []string{rule}); err != nil {
			return outcome{}, err
		}
		feed, err := subscribeFirings(ctx, s)
		if err != nil {
			return outcome{}, err
		}
		defer func() { _ = feed.CloseNow() }()
		return watchFirings(ctx, s, feed, tr.bench.cfg)
	})
}

// subscribeFirings subscribes to new rule_fired events.
func subscribeFirings(ctx context.Context, s *server) (*websocket.Conn, error) {
	feed, _, err := websocket.Dial(ctx, "ws://"+s.address+"/reflex/v1/streams/"+stream+"/live", //nolint:bodyclose // closed by the library
		&websocket.DialOptions{Subprotocols: []string{"reflexr.v1"}})
	if err != nil {
		return nil, err
	}
	err = feed.Write(ctx, websocket.MessageText, []byte(`{"type":"hello","protocol":"reflexr.v1","from_head":true,"types":["rule_fired"]}`))
	for range 2 { // welcome and replay_complete
		if err == nil {
			_, _, err = feed.Read(ctx)
		}
	}
	if err != nil {
		_ = feed.CloseNow()
		return nil, err
	}
	return feed, nil
}

// watchFirings publishes events one at a time and waits for each firing.
func watchFirings(ctx context.Context, s *server, feed *websocket.Conn, cfg config) (outcome, error) {
	c, err := s.dial()
	if err != nil {
		return outcome{}, err
	}
	defer c.close()
	request := publishLoad{events: 1}.request(s)
	var elapsed []time.Duration
	for startedAt := time.Now(); time.Since(startedAt) < cfg.warmup+cfg.duration; {
		due := time.Now()
		if _, err := c.do(request); err != nil {
			return outcome{}, err
		}
		if _, _, err := feed.Read(ctx); err != nil {
			return outcome{}, err
		}
		if time.Since(startedAt) > cfg.warmup {
			elapsed = append(elapsed, time.Since(due))
		}
		time.Sleep(time.Until(due.Add(time.Second / firingRate)))
	}
	if len(elapsed) == 0 {
		return outcome{}, errors.New("no rule fired during the measurement")
	}
	slow := p99(elapsed)
	return outcome{value: slow.Seconds() * 1e3, p99: slow}, nil
}
