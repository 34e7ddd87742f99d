package engine

import (
	"context"

	"hearth/relay/store"
)

// countingStore counts what the engine reads and writes.
type countingStore struct {
	Store
	stateBytes int // written
	stateReads int
	eventReads int // events
	ruleRows   int // read versions and progress
	ruleWrites int // written progress
}

// count makes the engine use a countingStore.
func (p *testEngine) count() *countingStore {
	s := &countingStore{Store: p.store}
	p.Engine.store = s
	return s
}

func (s *countingStore) UpdateAutomation(ctx context.Context, r store.AutomationUpdate) (store.AutomationResult, error) {
	s.ruleWrites += len(r.Rules)
	for _, p := range r.Rules {
		for _, state := range p.States {
			s.stateBytes += len(state.Scope) + len(state.State)
		}
	}
	return s.Store.UpdateAutomation(ctx, r)
}

func (s *countingStore) ScopeState(ctx context.Context, ref store.Ref, rule, scope string) (store.ScopeState, error) {
	s.stateReads++
	return s.Store.ScopeState(ctx, ref, rule, scope)
}

func (s *countingStore) Page(ctx context.Context, r store.Read) (store.Page, error) {
	page, err := s.Store.Page(ctx, r)
	s.eventReads += page.Count
	return page, err
}

func (s *countingStore) Standing(ctx context.Context, ref store.Ref) (store.Standing, error) {
	status, err := s.Store.Standing(ctx, ref)
	s.ruleRows += len(status.Rules)
	return status, err
}

func (s *countingStore) Progress(ctx context.Context, ref store.Ref, rule string) (store.Progress, bool, error) {
	s.ruleRows++
	return s.Store.Progress(ctx, ref, rule)
}

func (s *countingStore) Rules(ctx context.Context, space string) ([]store.Rule, uint64, error) {
	list, revision, err := s.Store.Rules(ctx, space)
	s.ruleRows += len(list)
	return list, revision, err
}

func (s *countingStore) RulesSince(ctx context.Context, space string, since uint64) ([]store.Rule, uint64, error) {
	list, revision, err := s.Store.RulesSince(ctx, space, since)
	s.ruleRows += len(list)
	return list, revision, err
}
