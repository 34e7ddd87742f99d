package sqlite

import (
	"context"
	"math"

	"hearth/relay/store"
)

// pruneBatch is the number of runs deleted per transaction, about 20 ms of work.
const pruneBatch = 1000

// pruneRuns deletes the oldest finished runs that exceed the age or count limit. The
// newest run of each rule in a stream records its last firing. It is excluded before the
// LIMIT, so that such runs cannot fill the batch.
const pruneRuns = `DELETE FROM firing WHERE number IN (
	SELECT number FROM (SELECT number, updated_at FROM firing f INDEXED BY firing_over WHERE status > 3
		AND number < (SELECT max(number) FROM firing INDEXED BY firing_of_rule WHERE stream = f.stream AND rule = f.rule)
		ORDER BY updated_at, number LIMIT ?)
	WHERE updated_at < ? OR number <= (SELECT max(number) FROM firing) - ?)`

// PruneRuns implements [store.Store].
func (s *Store) PruneRuns(ctx context.Context, r store.Retention) (pruned int, err error) {
	op := &pruneOp{Retention: r}
	if err := s.writer.do(ctx, op); err != nil {
		return 0, err
	}
	return op.pruned, nil
}

// pruneOp deletes finished runs.
type pruneOp struct {
	store.Retention
	pruned int
}

func (*pruneOp) ref() store.Ref { return store.Ref{} } // not tied to a stream

func (*pruneOp) large() bool { return false }

func (p *pruneOp) step(t *transaction) (finished bool, err error) {
	keep := uint64(math.MaxInt64)
	if p.Most > 0 {
		keep = min(keep, p.Most)
	}
	err = bind(t.prep(pruneRuns)).int(pruneBatch).time(p.Since).uint(keep).exec()
	p.pruned = t.w.conn.Changes()
	return true, err
}

func (*pruneOp) committed() bool { return true }
