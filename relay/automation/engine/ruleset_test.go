package engine

import (
	"context"
	"sync/atomic"
	"testing"

	"hearth/relay/store"
)

// blockingStore blocks the first call to RulesSince after it has read them.
type blockingStore struct {
	Store
	blocked         atomic.Bool
	entered, resume chan struct{}
}

func (s *blockingStore) RulesSince(ctx context.Context, space string, since uint64) (list []store.Rule, revision uint64, err error) {
	list, revision, err = s.Store.RulesSince(ctx, space, since)
	if s.blocked.CompareAndSwap(false, true) {
		close(s.entered)
		<-s.resume
	}
	return list, revision, err
}

// After RulesChanged, Rule never returns the old version, even while another reload is in
// progress.
func TestRuleDuringReload(t *testing.T) {
	p := newTestEngine(t, 0)
	p.put(onPing)
	p.evaluate()
	s := &blockingStore{Store: p.store, entered: make(chan struct{}), resume: make(chan struct{})}
	p.Engine.store = s
	p.put(`{"enabled":false,` + onPing[1:])
	read := make(chan error, 1)
	go func() { read <- p.reload(t.Context(), home.Space) }()
	<-s.entered
	rule, _, err := p.Rule(t.Context(), home.Space, "pong")
	if err != nil {
		t.Fatal(err)
	}
	equal(t, "enabled", false, rule.Enabled)
	close(s.resume)
	if err := <-read; err != nil {
		t.Fatal(err)
	}
}
