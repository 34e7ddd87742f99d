package runs

import (
	"context"
	"maps"

	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// blocks reports whether the rule's dead letters block later runs in their scope.
func blocks(r *rules.Rule) bool {
	return r.Ordering == rules.OrderScope && r.OnDeadLetter == rules.Block
}

// updateBlocking applies each rule's dead-letter policy to its existing dead letters, in
// the background and once per change. policies holds the installed rules with unfinished
// runs.
func (p *Pool) updateBlocking(ctx context.Context, policies map[ruleStream]bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	maps.DeleteFunc(p.blocking, func(key ruleStream, _ bool) bool { _, used := policies[key]; return !used })
	for key, blocks := range policies {
		if was, known := p.blocking[key]; known && was == blocks {
			continue
		}
		p.blocking[key] = blocks
		p.wg.Go(func() { p.setBlocking(ctx, key, blocks) })
	}
}

func (p *Pool) setBlocking(ctx context.Context, key ruleStream, blocks bool) {
	before := uint64(0)
	err := p.inBatches(ctx, key, "applying the dead-letter policy", func() (bool, error) {
		next, err := p.setBlockingBatch(ctx, key, blocks, before)
		if err == nil {
			before = next
		}
		return next != 0, err
	})
	if err == nil {
		p.Wake()
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.blocking, key) // retry at the next check
}

// setBlockingBatch updates one batch of dead letters, newest first. It returns the next
// value for before, or 0 when done.
func (p *Pool) setBlockingBatch(ctx context.Context, key ruleStream, blocks bool, before uint64) (next uint64, err error) {
	list, err := p.store.RuleRuns(ctx, key.Ref, store.RunFilter{Before: before, Rule: key.rule, Status: []store.RunStatus{store.DeadLettered}}, updateBatchSize)
	if err != nil || len(list) == 0 {
		return 0, err
	}
	r := store.AutomationUpdate{Ref: key.Ref}
	for _, run := range list {
		if run.Blocks != blocks {
			change := store.RunChange{RuleRun: run, Was: run.Epoch}
			change.Blocks = blocks
			r.Runs = append(r.Runs, change)
		}
	}
	if len(r.Runs) > 0 {
		if _, err := p.store.UpdateAutomation(ctx, r); err != nil {
			return 0, err
		}
	}
	return list[len(list)-1].Number, nil
}
