package runs

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"hearth/relay/automation"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// A test restore or a copy has the rules of the relay in use, and reaches the same devices. While
// its hold is active, the pool starts a run that calls a device only if a client or the owner has
// caused the run, or the start that the run ends. It holds every other such run when it becomes due.
//
// Only the goroutine of [Pool.Run] holds and resumes runs, so the end of a hold misses no run.

// withoutHeld holds the due runs of a rule that must not start, and returns the others.
func (p *Pool) withoutHeld(ctx context.Context, rule *rules.Rule, due []store.RuleRun) (rest []store.RuleRun, err error) {
	if p.hold == nil || len(due) == 0 || !rule.CallsDevice() {
		return due, nil
	}
	since, active := p.hold.Check()
	if !active {
		return due, nil
	}

	for i := range due {
		listed := &due[i]
		if p.isRequested(ctx, listed, since) || p.endsRequestedStart(ctx, listed, since) {
			rest = append(rest, *listed)
			continue
		}

		_, _, err := p.update(ctx, listed.Ref, listed.ID, nil, func(run *store.RuleRun) (store.ReservedEvent, error) {
			if run.Epoch != listed.Epoch {
				return store.ReservedEvent{}, errUnchanged
			}
			run.Held = true
			run.Blocks = false // the run has not failed, so a client's later event passes it
			return store.ReservedEvent{}, nil
		})
		if err != nil && !errors.Is(err, errUnchanged) && !isPermanent(err) {
			return nil, fmt.Errorf("holding a run of rule %.100q: %w", rule.Name, err)
		}
	}
	return rest, nil
}

// origin is the part of an envelope that says who has published the event.
type origin struct {
	Actor     automation.Actor      `json:"actor"`
	Causation *automation.Causation `json:"causation"`
}

// isRequested reports whether a run goes back to a client's event or a manual retry after since,
// also through the events of other runs. It reports false if it cannot read the cause.
func (p *Pool) isRequested(ctx context.Context, run *store.RuleRun, since time.Time) bool {
	if run.Requeued && !run.UpdatedAt.Before(since) {
		return true
	}
	if !slices.Contains(run.Matched, run.FiredSeq) { // a deadline has fired it
		return false
	}

	record, err := p.store.Record(ctx, run.Ref, run.FiredSeq)
	if err != nil || record.WrittenAt.Before(since) {
		return false
	}
	var event origin
	if err := json.Unmarshal(record.Data, &event); err != nil {
		return false
	}
	if event.Causation == nil {
		return event.Actor.Kind != automation.System
	}

	parents := p.possibleParents(ctx, run, event)
	isOwn := func(parent store.RuleRun) bool { return !p.isRequested(ctx, &parent, since) }
	return len(parents) > 0 && !slices.ContainsFunc(parents, isOwn)
}

// endsRequestedStart reports whether a run ends a state whose start the hold has let pass. To hold
// that end would leave on a device that this relay has switched on.
func (p *Pool) endsRequestedStart(ctx context.Context, end *store.RuleRun, since time.Time) bool {
	if end.Active == nil || *end.Active {
		return false
	}

	filter := store.RunFilter{Rule: end.Rule, ScopeKeys: []string{end.ScopeKey}, Before: end.Number}
	earlier, err := p.store.RuleRuns(ctx, end.Ref, filter, 1)
	if err != nil || len(earlier) == 0 {
		return false
	}

	start := &earlier[0]
	hasRun := start.Tried > 0 && !start.Held
	return hasRun && p.isRequested(ctx, start, since)
}

// possibleParents returns the runs that may have published the event that fired a run. The event
// names a run's ID but not its stream, and an ID can recur in another stream of its rule.
func (p *Pool) possibleParents(ctx context.Context, run *store.RuleRun, event origin) (parents []store.RuleRun) {
	streams := []string{run.Name}
	if event.Actor.Kind == automation.Agent {
		rule, _, _ := p.rule(ctx, ruleStream{run.Ref, event.Actor.Rule})
		if rule == nil {
			return nil
		}
		streams = rule.Streams
	}

	for _, stream := range streams {
		parent, err := p.store.RuleRun(ctx, store.Ref{Space: run.Space, Name: stream}, event.Causation.RunID)
		if err == nil && parent.Depth < run.Depth {
			parents = append(parents, parent)
		}
	}
	return parents
}

// resumeStates starts the newest held start or end of each state, once a hold has ended.
func (p *Pool) resumeStates(ctx context.Context) error {
	if p.hold == nil || !p.hold.Ended() {
		return nil
	}

	list, err := p.store.UnfinishedRuns(ctx)
	if err != nil {
		return err
	}
	for _, unfinished := range list {
		err := p.resumeStatesOf(ctx, ruleStream{unfinished.Ref, unfinished.Rule})
		if err != nil && !isPermanent(err) { // a corrupt stream must not stall the others
			return fmt.Errorf("resuming rule %.100q after a hold: %w", unfinished.Rule, err)
		}
	}

	p.hold.Forget()
	return nil
}

func (p *Pool) resumeStatesOf(ctx context.Context, key ruleStream) error {
	filter := store.RunFilter{Rule: key.rule, Held: true, Status: []store.RunStatus{store.Pending, store.Retrying}}
	for {
		list, err := p.store.RuleRuns(ctx, key.Ref, filter, updateBatchSize)
		if err != nil || len(list) == 0 {
			return err
		}

		for i := range list {
			if err := p.resumeEdge(ctx, &list[i]); err != nil && !errors.Is(err, errUnchanged) {
				return err
			}
		}
		filter.Before = list[len(list)-1].Number
	}
}

// resumeEdge releases a held run if it is the newest start or end of its state.
func (p *Pool) resumeEdge(ctx context.Context, held *store.RuleRun) error {
	if held.Active == nil {
		return nil
	}
	newest, err := p.isNewestEdge(ctx, held)
	if err != nil || !newest {
		return err
	}

	_, _, err = p.update(ctx, held.Ref, held.ID, nil, func(run *store.RuleRun) (store.ReservedEvent, error) {
		if !run.Held {
			return store.ReservedEvent{}, errUnchanged
		}

		run.Status = store.Pending
		run.Held = false
		run.NextAttemptAt = time.Time{}
		return runEvent(run, reactor, "run_requeued", automation.RunRequeued{RunID: run.ID, Rule: run.Rule})
	})
	return err
}

// isNewestEdge reports whether the state of a run's scope is still as the run sets it. The runs
// alone cannot tell, because a rule may fire for starts only, and a backup omits finished runs.
func (p *Pool) isNewestEdge(ctx context.Context, run *store.RuleRun) (bool, error) {
	newer, err := p.hasNewerRun(ctx, run)
	if err != nil || newer {
		return false, err
	}

	stored, err := p.store.ScopeState(ctx, run.Ref, run.Rule, run.ScopeKey)
	if err != nil {
		return false, err
	}
	var state rules.State
	readable := len(stored.State) == 0 || json.Unmarshal(stored.State, &state) == nil
	return readable && state.Active == *run.Active, nil
}
