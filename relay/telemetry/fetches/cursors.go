package fetches

import (
	"context"

	"hearth/internal/base/clock"
	"hearth/internal/data/seal"
	"hearth/relay/admin"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// NoteCursor records a cursor that a key has presented, which shows that its app has passed that
// entry. asks is set if the key reads entries after the cursor. NoteCursor reads the store only for
// a repeated cursor, and for a key whose appends are refused for their epoch.
func (t *Table) NoteCursor(ctx context.Context, key string, ref store.Ref, c protocol.Cursor, asks bool) {
	t.mu.Lock()
	repeated := t.countCursor(key, c, asks)
	refused := t.refusals[refusalID{ref: ref, key: key, write: true}]
	t.mu.Unlock()

	if t.hasRefusals.Load() {
		updated := isOutdated(refused) && t.provesEpoch(ctx, ref, c.Seq, refused.Refusal.Epoch)
		t.endRefusals(key, ref, func(r Refused) bool {
			if r.Refusal.Stuck() {
				return c.Seq > r.Refusal.Position
			}
			return updated && isOutdated(r)
		})
	}

	if repeated && key != "" { // the clients without a key share a row, so they repeat each other
		t.checkStuck(ctx, key, ref, c)
	}
}

// countCursor reports whether a key has read from c another [protocol.StuckReads] times in a row.
// The caller holds t.mu.
func (t *Table) countCursor(key string, c protocol.Cursor, asks bool) bool {
	row := t.rows[rowID{c.Stream, key}]
	if row == nil || c.Seq == 0 {
		return false
	}

	if c.Seq > row.Stop {
		row.Stop = 0
	}
	if c.Seq != row.Cursor {
		row.Cursor = c.Seq
		row.Reads = 0
	}
	if asks {
		row.Reads++
	}
	t.counts.fetchesAndRefusals++
	return asks && row.Reads%protocol.StuckReads == 0
}

// provesEpoch reports whether an app that has passed a position supports an epoch. A first key
// entry proves nothing, because an app of any epoch passes it when it joins.
func (t *Table) provesEpoch(ctx context.Context, ref store.Ref, position uint64, epoch uint32) bool {
	entry, err := t.store.Record(ctx, ref, position)
	joins := position == 1 && seal.IsKeyEntry(entry.Data)
	return err == nil && !joins && entry.Epoch >= epoch
}

// checkStuck records that a key has stopped at c, if a newer epoch starts directly after c.
func (t *Table) checkStuck(ctx context.Context, key string, ref store.Ref, c protocol.Cursor) {
	next, err := t.store.Record(ctx, ref, c.Seq+1)
	if err != nil || next.Epoch == 0 {
		return
	}
	if entry, err := t.store.Record(ctx, ref, c.Seq); err != nil || entry.Epoch == next.Epoch {
		return
	}

	defer t.changed()
	t.mu.Lock()
	defer t.mu.Unlock()

	row := t.rows[rowID{c.Stream, key}]
	if row != nil && row.Cursor == c.Seq { // the key may have moved on meanwhile
		t.stop(row, c.Seq, next.Epoch, protocol.StuckReads)
	}
}

// NoteStuck records the report of a key's app that it has stopped at c, because it does not support
// an epoch. Cursors cannot show that if the stream was created in that epoch, or if the app has
// stopped at a snapshot.
func (t *Table) NoteStuck(key string, c protocol.Cursor, epoch uint32) {
	if key == "" {
		return
	}

	defer t.changed()
	t.mu.Lock()
	defer t.mu.Unlock()

	if row := t.rows[rowID{c.Stream, key}]; row != nil {
		t.stop(row, max(c.Seq, 1), epoch, 1) // an app of any epoch passes the first key entry
	}
}

// stop records that a number of reads have shown a row's key to be stuck. The caller holds t.mu.
func (t *Table) stop(row *Row, position uint64, epoch uint32, reads int) {
	row.Stop = position

	now := clock.Now()
	t.addRefusal(admin.Refusal{
		Code: protocol.EpochBehind, Action: admin.ActionRead, Space: row.Space, Stream: row.Name, Key: row.Key,
		HasCursor: true, Position: position, Epoch: epoch, First: now, Last: now, Times: reads,
	})
}
