package main

import (
	"context"
	"time"
)

// Memory is sampled every settleInterval until it changes by at most 1%, up to
// maxSettleSamples times.
const (
	settleInterval   = 250 * time.Millisecond
	maxSettleSamples = 20
)

// idleScenario measures memory per idle long poll.
func idleScenario(cfg config) scenario {
	return scenario{
		name:  "idle",
		title: "memory per long poll, " + formatInt(cfg.waiters) + " idle",
		unit:  kibibytes,
		run:   withServer(idleMemory),
	}
}

func idleMemory(_ context.Context, s *server, cfg config) (outcome, error) {
	w, err := newPollGroup(s, 0)
	if err != nil {
		return outcome{}, err
	}
	defer w.close()
	before := s.memory()
	if err := w.addWaiters(cfg.waiters); err != nil {
		return outcome{}, err
	}
	if err := w.startPolls(); err != nil {
		return outcome{}, err
	}
	after := settledMemory(s)
	// Verify that all long polls were still pending.
	_, err = w.wake()
	return outcome{value: float64(after-before) / float64(cfg.waiters) / 1024}, err
}

// settledMemory returns the server's RSS once it is stable.
func settledMemory(s *server) int64 {
	last := int64(0)
	for range maxSettleSamples {
		time.Sleep(settleInterval)
		now := s.memory()
		if max(now-last, last-now) <= now/100 {
			return now
		}
		last = now
	}
	return last
}
