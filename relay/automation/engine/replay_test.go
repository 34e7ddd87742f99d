package engine

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"testing"
	"testing/synctest"

	"hearth/relay/store"
)

// An invalid replay has no side effects.
func TestReplayErrors(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestEngine(t, 0)
		p.put(onPing)
		replay := func(r Replay) error {
			r.Actor = testUser
			_, _, err := p.Replay(t.Context(), r)
			return err
		}
		if _, ok := errors.AsType[*store.NotFoundError](replay(Replay{Ref: home, Rule: "pong"})); !ok {
			t.Error("missing stream: want NotFoundError")
		}
		p.publish(`{"type":"ping"}`)
		p.evaluate()
		if _, ok := errors.AsType[*store.UnknownRuleError](replay(Replay{Ref: home, Rule: "none"})); !ok {
			t.Error("unknown rule: want UnknownRuleError")
		}
		if _, ok := errors.AsType[*ReplayRangeError](replay(Replay{Ref: home, Rule: "pong", From: 3})); !ok {
			t.Error("position beyond the head: want ReplayRangeError")
		}
		if _, ok := errors.AsType[*RuleStreamError](replay(Replay{Space: home.Space, Name: "away", Rule: "pong"})); !ok {
			t.Error("unlisted stream: want RuleStreamError")
		}
		equal(t, "evaluators", 1, len(p.evaluators))
		equal(t, "log", []string{"ping", "rule_fired"}, p.types())
	})
}

func TestReplayIsIdempotent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newTestEngine(t, 0)
		p.put(onPing)
		p.publish(`{"type":"ping"}`)
		p.evaluate()
		r := Replay{
			Ref: home, Rule: "pong", Refire: true, Actor: testUser,
			Command: &store.Command{Space: home.Space, Actor: testUser.Participant(), Stream: home.Name, ID: "once"},
			Result: func(now store.Progress) []byte {
				return fmt.Appendf(nil, `{"outcome":{"generation":%d}}`, now.Generation)
			},
		}
		for i := range 2 {
			_, earlier, err := p.Replay(t.Context(), r)
			if err != nil || (earlier != nil) != (i == 1) {
				t.Errorf("call %d: unexpected earlier result %s, %v", i, earlier, err)
			}
			p.evaluate()
		}
		equal(t, "log", []string{"ping", "rule_fired", "rule_reset", "rule_fired"}, p.types())
	})
}

// A replay does not wait until the backlog is evaluated.
func TestReplayDuringBacklog(t *testing.T) {
	p := newTestEngine(t, 0)
	p.put(onPing)
	events := slices.Repeat([]string{`{"type":"ping"}`}, 3*maxBatch)
	p.publish(events...)
	done := make(chan error, 1)
	var once sync.Once
	p.onFired = func() {
		once.Do(func() { // during the first commit
			go func() {
				_, _, err := p.Replay(t.Context(), Replay{Ref: home, Rule: "pong", From: 3 * maxBatch, Actor: testUser})
				done <- err
			}()
			p.mu.Lock()
			v := p.evaluator(home)
			p.mu.Unlock()
			for v.waitingReplays.Load() == 0 {
				runtime.Gosched()
			}
		})
	}
	p.evaluate()
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	equal(t, "index of rule_reset", 4*maxBatch, slices.Index(p.types(), ruleReset))
}
