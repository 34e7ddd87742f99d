package sqlite

import (
	"context"
	"errors"

	"hearth/relay/store"
)

// UpdateAutomations applies updates to the streams of one space in a single transaction: all of
// them or none. Its results and errors are those of UpdateAutomation.
func (s *Store) UpdateAutomations(ctx context.Context, updates []store.AutomationUpdate) ([]store.AutomationResult, error) {
	if len(updates) == 0 {
		return nil, nil
	}
	batch := &automationBatchOp{space: updates[0].Space}
	for _, r := range updates {
		if r.Space != batch.space {
			return nil, errors.New("all updates must be in the same space")
		}
		op, err := newAutomationOp(r)
		if err != nil {
			return nil, err
		}
		op.batched = true
		batch.ops = append(batch.ops, op)
	}
	if err := s.writer.do(ctx, batch); errors.Is(err, errBatchRefused) {
		return nil, batch.refusal
	} else if err != nil {
		return nil, err
	}
	results := make([]store.AutomationResult, len(updates))
	for i, op := range batch.ops {
		results[i] = op.result
	}
	return results, nil
}

// errBatchRefused replaces a refusal that follows earlier writes, so that the transaction
// rolls back. The writer then retries the other operations of the group.
var errBatchRefused = errors.New("batch refused")

// automationBatchOp applies several automation updates in one step.
type automationBatchOp struct {
	space   string
	ops     []*automationOp
	refusal error // the cause of errBatchRefused
}

func (b *automationBatchOp) ref() store.Ref { return store.Ref{Space: b.space} }

func (*automationBatchOp) large() bool { return true }

func (*automationBatchOp) committed() bool { return false } // never partly written

func (b *automationBatchOp) step(t *transaction) (finished bool, err error) {
	if t.budget <= 0 {
		return false, nil
	}
	err = b.write(t)
	if isRefusal(err) {
		b.refusal = err
		return true, errBatchRefused
	}
	return true, err
}

func (b *automationBatchOp) write(t *transaction) error {
	for _, op := range b.ops {
		t.budget -= op.size
		if _, err := op.step(t); err != nil {
			return err
		}
	}
	// Counting after each update would take quadratic time.
	if err := t.checkRuleLimit(b.space, 0); err != nil {
		return err
	}
	return t.checkScheduleLimit(b.space, 0)
}
