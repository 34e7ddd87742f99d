package sqlite

import (
	"context"
	"maps"
	"sync"

	"hearth/relay/store"
)

// maxUnsavedEvents is how far the saved cursor of a stream may lag, and so how many events the
// rules evaluate again after a crash.
const maxUnsavedEvents = 100

// lazyCursor is a shared cursor that is ahead of its row. The zero value means that the row is current.
type lazyCursor struct {
	stream   int64 // key
	position uint64
}

// lazyCursors holds the moves of [store.AutomationUpdate.LazyCursor], which would otherwise add a disk
// flush to each event. Queries and backups see them as if they were saved. A cursor is saved with
// the next other progress in its stream, after maxUnsavedEvents, and on Close. A new rule version
// saves all cursors in its own transaction, so it never sees the events that its predecessor passed.
type lazyCursors struct {
	mu      sync.Mutex
	cursors map[store.Ref]lazyCursor
}

// position returns the unsaved cursor of a stream, or 0. A reader must call it before taking its
// snapshot, and use the saved cursor if that is greater.
func (l *lazyCursors) position(ref store.Ref) uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.cursors[ref].position
}

// all returns a copy of the unsaved cursors.
func (l *lazyCursors) all() map[store.Ref]lazyCursor {
	l.mu.Lock()
	defer l.mu.Unlock()
	return maps.Collect(maps.All(l.cursors))
}

// commit applies the changes of a committed transaction.
func (l *lazyCursors) commit(changes map[store.Ref]lazyCursor) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.cursors == nil {
		l.cursors = make(map[store.Ref]lazyCursor)
	}

	for ref, c := range changes {
		if c.position == 0 {
			delete(l.cursors, ref)
		} else {
			l.cursors[ref] = c
		}
	}
}

// unsavedCursor is like [lazyCursors.position], but includes the changes of t.
func (t *transaction) unsavedCursor(ref store.Ref) uint64 {
	if c, ok := t.cursors[ref]; ok {
		return c.position
	}
	return t.w.cursors.position(ref)
}

func (t *transaction) setUnsavedCursor(ref store.Ref, c lazyCursor) {
	if t.cursors == nil {
		t.cursors = make(map[store.Ref]lazyCursor)
	}
	t.cursors[ref] = c
}

// saveCursors writes all unsaved cursors.
func (t *transaction) saveCursors() error {
	cursors := t.w.cursors.all()
	maps.Copy(cursors, t.cursors)
	for ref, c := range cursors {
		if c.position == 0 {
			continue
		}
		if err := putEvaluation(t.w.queries, c.stream, c.position); err != nil {
			return err
		}
		t.setUnsavedCursor(ref, lazyCursor{})
	}
	return nil
}

// writeCursor saves the shared cursor, or keeps a lazy move in memory.
func (r *automationOp) writeCursor(t *transaction) error {
	if r.Stream == nil && len(r.Rules) == 0 {
		return nil
	}

	near := r.cursor > r.saved && r.cursor-r.saved <= maxUnsavedEvents
	if r.LazyCursor && near && r.movesOnlyCursor() {
		t.setUnsavedCursor(r.Ref, lazyCursor{r.stream.key, r.cursor})
		return nil
	}

	t.setUnsavedCursor(r.Ref, lazyCursor{})
	if r.cursor == r.saved {
		return nil
	}
	return putEvaluation(t.w.queries, r.stream.key, r.cursor)
}

func (r *automationOp) movesOnlyCursor() bool {
	records := len(r.Rules) + len(r.NewRuns) + len(r.Runs) + len(r.DeadLetters) + len(r.Settled) + len(r.Events)
	isCommand := r.Rule != nil || r.Schedule != nil || r.Command != nil
	return records == 0 && !isCommand
}

// saveCursors writes the unsaved cursors before the store closes.
func (s *Store) saveCursors() {
	if len(s.cursors.all()) == 0 {
		return
	}
	if err := s.writer.apply(context.Background(), store.Ref{}, (*transaction).saveCursors); err != nil {
		s.logger.Warn("saving rule cursors failed; the rules will evaluate the latest events again", "error", err)
	}
}
