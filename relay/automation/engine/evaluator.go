package engine

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"hearth/internal/base/clock"
	"hearth/internal/base/wake"
	"hearth/relay/store"
)

const (
	// maxSleep is the longest wait between deadline checks. It bounds the delay after a
	// suspend or clock change.
	maxSleep = 30 * time.Second

	// minBackoff and maxBackoff bound the retry delay after an error.
	minBackoff = time.Second
	maxBackoff = 30 * time.Second

	// maxStale limits consecutive retries of a stale commit. Rule changes and replays
	// cause occasional conflicts.
	maxStale = 20
)

// evaluator evaluates the rules of one stream.
type evaluator struct {
	engine         *Engine
	ref            store.Ref
	wakeup         chan struct{}
	waitingReplays atomic.Int32
	lead           atomic.Int64 // microseconds by which stream time led the wall clock at the last check

	mu      sync.Mutex      // held from reading a batch until its commit
	ctx     context.Context // for rules.Memory, whose methods take no context
	missing bool            // the stream did not exist at the last load
	failed  bool            // the last call of work ended with an error
	next    int64           // earliest deadline
	clock   clock.Stream    // follows the store's clock for this stream

	// Set by load.
	loaded   bool
	set      *ruleset
	cursor   uint64        // the shared cursor
	synced   *group        // rules at the shared cursor
	unsynced []*activeRule // rules before or after it
}

func newEvaluator(e *Engine, ref store.Ref) *evaluator {
	return &evaluator{engine: e, ref: ref, wakeup: make(chan struct{}, 1), next: never}
}

// wake makes run evaluate at once.
func (v *evaluator) wake() { wake.Signal(v.wakeup) }

// run evaluates until the context ends or the notifier is closed.
func (v *evaluator) run(ctx context.Context) {
	sub := v.engine.hub.Subscribe(v.ref)
	defer sub.Stop()
	backoff := wake.Backoff{Min: minBackoff, Max: maxBackoff}
	for {
		next, err := v.work(ctx)
		wait := v.engine.until(v.wallTime(next))
		switch {
		case ctx.Err() != nil || errors.Is(err, store.ErrClosed):
			return
		case err != nil:
			wait = backoff.Next()
			v.engine.logger.Error("evaluating rules failed", slog.String("space", v.ref.Space), slog.String("stream", v.ref.Name),
				slog.Any("error", err), slog.Duration("again_in", wait))
		default:
			backoff.Reset()
		}
		v.engine.setError(v.ref, err)

		select {
		case <-ctx.Done():
			return
		case <-sub.Woken():
		case <-v.wakeup:
		case <-time.After(wait):
		}
		if _, closed := sub.Take(); closed {
			return
		}
	}
}

// work evaluates all pending events and due deadlines, and returns the next deadline.
func (v *evaluator) work(ctx context.Context) (next int64, err error) {
	v.engine.Resume(ctx)
	if err := v.engine.acquire(ctx); err != nil {
		return never, err
	}
	defer v.engine.release()
	v.mu.Lock()
	defer v.mu.Unlock()
	defer func() {
		if value := recover(); value != nil {
			v.unload()
			next, err = never, fmt.Errorf("evaluating rules: panic: %v\n%s", value, debug.Stack())
		}
		v.failed = err != nil
	}()
	err = v.repeat(ctx, func(ctx context.Context) (bool, error) {
		worked, err := v.step(ctx)
		if worked || err != nil || !v.loaded {
			return worked, err
		}
		return v.appendDue(ctx)
	})
	if err != nil || !v.loaded {
		return never, err
	}
	return v.next, nil
}

// repeat calls step until it reports no work. After a stale commit it reloads and
// retries.
func (v *evaluator) repeat(ctx context.Context, step func(context.Context) (bool, error)) error {
	v.ctx = ctx
	for stale := 0; ; {
		worked, err := step(ctx)
		if err == nil {
			if !worked {
				return nil
			}
			stale = 0
			v.yieldToReplay()
			continue
		}

		conflict, isStale := errors.AsType[*store.StaleError](err)
		rulesChanged := isStale && conflict.What == "rules"
		if rulesChanged && v.loaded {
			v.rollBack()
		} else {
			v.unload()
		}

		if corrupt, ok := errors.AsType[*corruptStateError](err); ok {
			v.engine.markCorrupt(v.ref, corrupt)
			v.engine.logger.Error("rule state is corrupt; replay or update the rule", slog.String("space", v.ref.Space),
				slog.String("stream", v.ref.Name), slog.String("rule", corrupt.rule.Name), slog.Any("error", corrupt.err))
			continue
		}
		stale++
		if !isStale || stale > maxStale {
			return err
		}
		if rulesChanged {
			if err := v.engine.reload(ctx, v.ref.Space); err != nil {
				return err
			}
		}
	}
}

// yieldToReplay hands v.mu to waiting replays, because reaching the head can take
// minutes.
func (v *evaluator) yieldToReplay() {
	for v.waitingReplays.Load() > 0 {
		v.mu.Unlock()
		runtime.Gosched()
		v.mu.Lock()
	}
}

// rollBack returns the loaded rules to their last commit.
func (v *evaluator) rollBack() {
	for _, m := range slices.Concat(v.synced.members, v.unsynced) {
		m.progress.Cursor = m.stored.Cursor
		if len(m.state.states) > 0 { // an empty cache keeps its earliest deadline
			m.state.reset()
		}
	}
}

// unload drops the loaded rules and their cached state.
func (v *evaluator) unload() {
	v.loaded, v.set, v.synced, v.unsynced = false, nil, nil, nil
}

// step evaluates at most one batch for lagging rules and one for the synced rules. If the
// lagging rules share a cursor that is less than a batch behind, they thus join the synced rules
// first, and all new runs follow the order of the log.
func (v *evaluator) step(ctx context.Context) (worked bool, err error) {
	if !v.loaded || v.set != v.engine.rules(v.ref.Space) {
		if err := v.load(ctx); err != nil || !v.loaded {
			return false, err
		}
	}

	first, second := v.catchUp, v.advance
	if v.failed { // a damaged old event must not stop the synced rules
		first, second = second, first
	}
	worked, err = first(ctx)
	if err != nil {
		return false, err
	}
	workedToo, err := second(ctx)
	return worked || workedToo, err
}

// advance evaluates the next batch for the synced rules.
func (v *evaluator) advance(ctx context.Context) (worked bool, err error) {
	if len(v.synced.members) == 0 {
		return false, nil
	}
	upTo := uint64(never)
	for _, m := range v.unsynced {
		if m.progress.Cursor > v.cursor {
			upTo = min(upTo, m.progress.Cursor)
		}
	}
	b, err := v.evaluate(ctx, v.synced, v.cursor, upTo)
	if b == nil || err != nil {
		return false, err
	}
	return true, v.commit(ctx, b, len(b.group.members) == len(v.synced.members))
}

// catchUp evaluates a batch for the rules that lag the most, up to the next rule's
// cursor.
func (v *evaluator) catchUp(ctx context.Context) (worked bool, err error) {
	from, upTo := v.cursor, v.cursor
	for _, m := range v.unsynced {
		from = min(from, m.progress.Cursor)
	}
	var lagging []*activeRule
	for _, m := range v.unsynced {
		switch at := m.progress.Cursor; {
		case at > from:
			upTo = min(upTo, at)
		default:
			lagging = append(lagging, m)
		}
	}
	if from == v.cursor {
		return false, nil
	}
	b, err := v.evaluate(ctx, newGroup(lagging), from, upTo)
	if b == nil || err != nil {
		return false, err
	}
	return true, v.commit(ctx, b, false)
}

// commit stores the results of a batch. If allSynced is set, the batch covers all synced
// rules and advances the shared cursor.
func (v *evaluator) commit(ctx context.Context, b *batch, allSynced bool) error {
	at := v.cursor
	if allSynced {
		at = b.last
	}
	r := store.AutomationUpdate{
		Ref: v.ref, Revision: v.set.revision, Stream: &store.StreamProgress{Was: v.cursor, Now: at},
		Events: b.events, NewRuns: b.runs, DeadLetters: b.deadLetters, LazyCursor: true,
	}
	advanced := make(map[*activeRule]bool) // the unsynced rules of the batch
	for _, m := range b.group.members {
		states, err := m.state.changes()
		if err != nil {
			return err
		}
		m.progress.Cursor = b.last
		if now := m.storedProgress(at); now.InStep != m.stored.InStep || !now.InStep || len(states) > 0 {
			r.Rules = append(r.Rules, store.RuleProgress{Rule: m.Name, Was: m.stored, Now: now, States: states})
		}
		if !m.stored.InStep {
			advanced[m] = true
		}
	}
	for _, m := range v.unsynced {
		if !advanced[m] && m.progress.Cursor == at {
			r.Rules = append(r.Rules, store.RuleProgress{Rule: m.Name, Was: m.stored, Now: m.storedProgress(at)})
		}
	}
	if _, err := v.engine.store.UpdateAutomation(ctx, r); err != nil {
		return fmt.Errorf("committing rule results: %w", err)
	}
	if len(r.NewRuns) > 0 {
		v.engine.onFired()
	}
	for _, m := range b.group.members {
		m.state.markClean()
	}
	v.cursor = at
	v.regroup()
	return nil
}

// storedProgress returns the progress to store, given the shared cursor.
func (m *activeRule) storedProgress(sharedCursor uint64) store.Progress {
	return store.Progress{
		InStep: m.progress.Cursor == sharedCursor, Cursor: m.progress.Cursor, Generation: uint64(m.progress.Generation),
		Definition: m.progress.Definition, SilentThrough: m.progress.SilentThrough,
	}
}
