package sqlite

import (
	"slices"

	"hearth/relay/store"
)

// blockedStreams is the set of streams for which an earlier operation is unfinished.
// Later operations on them wait, which keeps each batch's entries contiguous.
type blockedStreams map[store.Ref]bool

// add blocks the streams that op writes to.
func (b blockedStreams) add(op operation) {
	b[op.ref()] = true
	if batch, ok := op.(*automationBatchOp); ok {
		for _, part := range batch.ops {
			b[part.Ref] = true
		}
	}
}

// defers reports whether op must wait. If so, it blocks op's other streams too, so that
// no later operation overtakes it.
func (b blockedStreams) defers(op operation) bool {
	waits := b[op.ref()]
	if batch, ok := op.(*automationBatchOp); ok && !waits {
		waits = slices.ContainsFunc(batch.ops, func(part *automationOp) bool { return b[part.Ref] })
	}
	if waits {
		b.add(op)
	}
	return waits
}
