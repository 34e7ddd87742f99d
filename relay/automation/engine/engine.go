package engine

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"maps"
	"sync"
	"time"

	"hearth/internal/base/wake"
	"hearth/relay/automation"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// maxConcurrentStreams limits the streams evaluated at once. Each holds a page of events
// in memory, and they share group commits.
const maxConcurrentStreams = 16

// Options configures an [Engine].
type Options struct {
	Store    Store
	Hub      Hub
	Now      func() time.Time // the wall clock
	Logger   *slog.Logger
	MaxDepth int // causation depth limit; 0 means automation.MaxDepth

	// Restored is when the store was last restored from a backup, if ever. The runs for ticks that
	// were due by then are held, because they may have executed after the backup.
	Restored time.Time

	// Actions validates rule actions. Nil accepts all.
	Actions Actions

	// PreviewAlert, if set, fills in the alert of a dry run. Any reader of the stream gets the
	// result, so the function must know no secrets: a redaction would confirm a guess.
	PreviewAlert func(ctx context.Context, rule *rules.Rule, in store.Ref, f automation.Firing) (alert, warning string, err error)

	// Fired is called after new runs are committed. Changed is called after changed rules
	// of a space are loaded, or its schedules change. Both are optional and must not
	// block.
	Fired   func()
	Changed func(space string)
}

// Actions validates rule actions.
type Actions interface {
	// Check returns an error if the action is unknown or its parameters are invalid.
	Check(a rules.Action) error
}

// Engine evaluates the rules and schedules of all spaces. It is safe for concurrent use.
type Engine struct {
	store     Store
	hub       Hub
	now       func() time.Time
	logger    *slog.Logger
	maxDepth  int
	restored  time.Time
	actions   Actions
	onFired   func()
	onChanged func(space string)
	slots     chan struct{}
	wakeup    chan struct{} // wakes Run
	ticker    *ticker

	recallMu sync.Mutex // held while recallWarnings reads

	resumeMu  sync.Mutex // held while Resume writes
	lastAwake time.Time  // wall clock at the last call of Resume
	lostEvent bool       // the clients' streams still need the mark that ends a downtime

	mu         sync.Mutex
	changeSeq  uint64            // counts rule changes
	dirty      map[string]uint64 // spaces to reload, with their latest changeSeq
	sets       map[string]*ruleset
	evaluators map[store.Ref]*evaluator
	running    map[store.Ref]bool
	evalErrors map[store.Ref]error
	corrupt    map[ruleStream]*corruptStateError
	tickErrors map[store.Ref]error
}

// New returns an engine. Call [Engine.Run] to start it.
func New(o Options) *Engine {
	o.MaxDepth = cmp.Or(o.MaxDepth, automation.MaxDepth)
	if o.Fired == nil {
		o.Fired = func() {}
	}
	if o.Changed == nil {
		o.Changed = func(string) {}
	}
	e := &Engine{
		store: o.Store, hub: o.Hub, now: o.Now, logger: o.Logger, maxDepth: o.MaxDepth, restored: o.Restored,
		actions: o.Actions, onFired: o.Fired, onChanged: o.Changed,
		slots: make(chan struct{}, maxConcurrentStreams), wakeup: make(chan struct{}, 1),
		dirty: make(map[string]uint64), sets: make(map[string]*ruleset), evaluators: make(map[store.Ref]*evaluator),
		running: make(map[store.Ref]bool), evalErrors: make(map[store.Ref]error), corrupt: make(map[ruleStream]*corruptStateError),
	}
	e.ticker = newTicker(e)
	return e
}

// Run evaluates rules and publishes ticks until ctx is done, then waits for its
// goroutines. It must be called only once.
func (e *Engine) Run(ctx context.Context) {
	var wg sync.WaitGroup
	defer wg.Wait()
	wg.Go(func() { e.ticker.run(ctx) })
	backoff := wake.Backoff{Min: minBackoff, Max: maxBackoff}
	for initialized := false; ; {
		err := e.reloadDirty(ctx, &initialized)
		e.startEvaluators(ctx, &wg)
		var retry <-chan time.Time
		if err == nil {
			backoff.Reset()
		} else {
			wait := backoff.Next()
			e.logger.Error("loading rules failed", slog.Any("error", err), slog.Duration("again_in", wait))
			retry = time.After(wait)
		}
		e.setError(store.Ref{}, err)
		select {
		case <-ctx.Done():
			return
		case <-e.wakeup:
		case <-retry:
		}
	}
}

// RulesChanged makes the engine reload the rules of a space. Call it after committing a
// change.
func (e *Engine) RulesChanged(space string) {
	e.mu.Lock()
	e.markDirty(space)
	e.mu.Unlock()
	wake.Signal(e.wakeup)
}

// markDirty schedules a space for reloading. e.mu must be held.
func (e *Engine) markDirty(space string) {
	e.changeSeq++
	e.dirty[space] = e.changeSeq
}

// Troubles returns the current evaluation and tick errors by stream. The zero Ref holds
// errors from loading rules or schedules.
func (e *Engine) Troubles() map[store.Ref]error {
	e.mu.Lock()
	defer e.mu.Unlock()
	all := maps.Clone(e.evalErrors)
	for ref, err := range e.tickErrors {
		all[ref] = errors.Join(all[ref], err)
	}
	return all
}

// setError records or clears the evaluation error of a stream.
func (e *Engine) setError(ref store.Ref, err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if err == nil {
		delete(e.evalErrors, ref)
	} else {
		e.evalErrors[ref] = err
	}
}

// reloadDirty reloads the spaces whose rules changed. The first successful call loads all
// spaces.
func (e *Engine) reloadDirty(ctx context.Context, initialized *bool) error {
	if !*initialized {
		list, _, err := e.store.Rules(ctx, "")
		if err != nil {
			return err
		}
		e.mu.Lock()
		for _, r := range list {
			e.markDirty(r.Space)
		}
		e.mu.Unlock()
		*initialized = true
	}
	e.mu.Lock()
	changed := maps.Clone(e.dirty)
	e.mu.Unlock()
	for space := range changed {
		if err := e.reload(ctx, space); err != nil {
			return err
		}
	}
	return nil
}

// reload loads the rules of a space and wakes its evaluators. The space stays dirty until
// then, so that no caller takes the old rules for current.
func (e *Engine) reload(ctx context.Context, space string) error {
	e.mu.Lock()
	before, change := e.sets[space], e.dirty[space]
	e.mu.Unlock()
	set, err := e.readRules(ctx, space, before)
	if err != nil {
		return err
	}
	if e.setRuleset(space, set, change) {
		e.onChanged(space)
	}
	return nil
}

// setRuleset activates a ruleset that was read after the given change. It returns false
// if that revision or a newer one is already active.
func (e *Engine) setRuleset(space string, set *ruleset, change uint64) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.dirty[space] == change {
		delete(e.dirty, space)
	}
	if current := e.sets[space]; current != nil && current.revision >= set.revision {
		return false
	}
	e.sets[space] = set
	for name := range set.streams {
		e.evaluator(store.Ref{Space: space, Name: name})
	}
	for ref, v := range e.evaluators {
		if ref.Space == space {
			v.wake()
		}
	}
	wake.Signal(e.wakeup) // start new evaluators
	return true
}

// evaluator returns the evaluator of a stream, creating it if needed. e.mu must be held.
func (e *Engine) evaluator(ref store.Ref) *evaluator {
	v := e.evaluators[ref]
	if v == nil {
		v = newEvaluator(e, ref)
		e.evaluators[ref] = v
	}
	return v
}

// startEvaluators starts the evaluators that are not running yet.
func (e *Engine) startEvaluators(ctx context.Context, wg *sync.WaitGroup) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for ref, v := range e.evaluators {
		if !e.running[ref] {
			e.running[ref] = true
			wg.Go(func() { v.run(ctx) })
		}
	}
}

// rules returns the last loaded rules of a space, or nil.
func (e *Engine) rules(space string) *ruleset {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.sets[space]
}

// acquire waits for an evaluation slot.
func (e *Engine) acquire(ctx context.Context) error {
	select {
	case e.slots <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (e *Engine) release() { <-e.slots }

// until returns the time until at, in Unix microseconds, capped at maxSleep.
func (e *Engine) until(at int64) time.Duration {
	now := e.now()
	if at >= now.Add(maxSleep).UnixMicro() {
		return maxSleep
	}
	return max(0, time.Duration(at-now.UnixMicro())*time.Microsecond)
}
