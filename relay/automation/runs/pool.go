package runs

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"sync"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/base/wake"
	"hearth/relay/automation"
	"hearth/relay/automation/outbox"
	"hearth/relay/automation/rules"
	"hearth/relay/datafolder"
	"hearth/relay/store"
)

const (
	// maxRuns limits concurrent runs. Most wait for a remote response and use memory but
	// no CPU.
	maxRuns = 128

	// maxRunsPerRule limits concurrent runs per rule and stream, so that it takes eight
	// hung rules to fill the pool.
	maxRunsPerRule = 16

	// maxSleep is the longest wait between scans. It bounds the delay after a suspend or
	// clock change.
	maxSleep = 30 * time.Second

	// minBackoff and maxBackoff bound the retry delay after a store error.
	minBackoff = time.Second
	maxBackoff = 30 * time.Second
)

// Options configures a [Pool].
type Options struct {
	Store   Store
	Rules   Rules
	Actions Actions
	Now     func() time.Time // the wall clock
	Logger  *slog.Logger

	// Retention returns the current retention policy for finished runs. Nil keeps all
	// runs.
	Retention func() store.Retention

	// Random returns a number in [0, 1) for retry jitter. Nil means [rand.Float64].
	Random func() float64

	// Outbox orders the alerts that wait for a channel. Nil means a private one.
	Outbox *outbox.Outbox

	// Hold keeps a test restore or a copy from calling devices by itself. Nil holds no run.
	Hold *datafolder.Hold
}

// Pool executes runs and leases them to external workers. It is safe for concurrent use.
type Pool struct {
	store     Store
	rules     Rules
	actions   Actions
	now       func() time.Time
	logger    *slog.Logger
	retention func() store.Retention
	random    func() float64
	outbox    *outbox.Outbox
	hold      *datafolder.Hold

	alertsLoaded bool // used only by Run

	wakeup  chan struct{}
	stopped chan struct{}  // closed when Run stops dispatching
	claims  chan struct{}  // semaphore for worker claims
	wg      sync.WaitGroup // background goroutines

	mu             sync.Mutex
	needScan       bool      // new runs may exist
	next           time.Time // earliest known start time of a waiting run; zero if none
	nextLeaseCheck time.Time
	queues         map[ruleStream]*ruleQueue
	blocking       map[ruleStream]bool   // applied dead-letter policy of the rules with unfinished runs
	sweeping       map[ruleStream]bool   // rules for which sweepExpired is in progress
	ready          []*ruleQueue          // queues to dispatch, in FIFO order
	busy           map[slotKey]*attempt  // attempts in this process
	dispatchErr    error                 // error of the last dispatch round
	offers         map[ruleStream]uint64 // rules with runs for workers; the value counts the offers
	newOffer       chan struct{}         // closed and replaced on each offer
	writeErrors    map[*attempt]error    // attempts that are retrying a commit
}

var (
	_ automation.Operator  = (*Pool)(nil)
	_ automation.WorkQueue = (*Pool)(nil)
)

// New returns a pool. Call [Pool.Run] to start it.
func New(o Options) *Pool {
	if o.Random == nil {
		o.Random = rand.Float64
	}
	if o.Retention == nil {
		o.Retention = func() store.Retention { return store.Retention{} }
	}
	if o.Outbox == nil {
		o.Outbox = outbox.New(o.Logger, func() {})
	}
	return &Pool{
		store: o.Store, rules: o.Rules, actions: o.Actions, now: o.Now, logger: o.Logger, retention: o.Retention, random: o.Random,
		outbox: o.Outbox, wakeup: make(chan struct{}, 1), stopped: make(chan struct{}), claims: make(chan struct{}, maxConcurrentClaims),
		needScan: true, queues: make(map[ruleStream]*ruleQueue), blocking: make(map[ruleStream]bool), busy: make(map[slotKey]*attempt),
		writeErrors: make(map[*attempt]error), offers: make(map[ruleStream]uint64), newOffer: make(chan struct{}),
		sweeping: make(map[ruleStream]bool), hold: o.Hold,
	}
}

// Run executes runs until ctx is done. It returns when every attempt has finished or
// exceeded its grace period; the store must stay open until then. It must be called only
// once.
func (p *Pool) Run(ctx context.Context) {
	defer p.wg.Wait()
	defer close(p.stopped)
	p.wg.Go(func() { p.prune(ctx) })
	backoff := wake.Backoff{Min: minBackoff, Max: maxBackoff}
	for {
		err := p.dispatchAll(ctx)
		if ctx.Err() != nil || errors.Is(err, store.ErrClosed) {
			return
		}
		p.mu.Lock()
		p.dispatchErr = err
		wait := min(p.nextLeaseCheck.Sub(p.now()), maxSleep) // the clock may have been set back
		if !p.next.IsZero() {
			wait = min(wait, p.next.Sub(p.now()))
		}
		p.mu.Unlock()
		if err == nil {
			backoff.Reset()
		} else {
			wait = backoff.Next()
			p.logger.Error("dispatching runs failed", slog.Any("error", err), slog.Duration("again_in", wait))
		}

		woken := wake.Wait(ctx, p.wakeup, wait)
		if ctx.Err() != nil {
			return
		}
		if !woken {
			p.mu.Lock()
			p.needScan = true
			p.mu.Unlock()
		}
	}
}

// Wake notifies the pool of new runs.
func (p *Pool) Wake() {
	p.mu.Lock()
	p.needScan = true
	p.mu.Unlock()
	p.signal()
}

// RulesChanged notifies the pool of changed rules, or of the end of a hold.
func (p *Pool) RulesChanged() {
	p.mu.Lock()
	p.nextLeaseCheck = time.Time{}
	p.mu.Unlock()
	p.Wake()
}

// Trouble returns the error that currently stalls runs, or nil.
func (p *Pool) Trouble() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, err := range p.writeErrors {
		return fmt.Errorf("saving run state: %w", err)
	}
	return p.dispatchErr
}

// signal interrupts sleep.
func (p *Pool) signal() { wake.Signal(p.wakeup) }

// dispatchAll checks leases and dispatches all due runs.
func (p *Pool) dispatchAll(ctx context.Context) error {
	if err := p.loadAlerts(ctx); err != nil {
		return err
	}
	if err := p.checkLeases(ctx); err != nil {
		return err
	}
	if err := p.wakeAlerts(ctx); err != nil {
		return err
	}
	if err := p.scanIfNeeded(ctx); err != nil {
		return err
	}
	for q := p.nextReady(); q != nil; q = p.nextReady() {
		if err := p.dispatch(ctx, q); err != nil {
			return err
		}
	}
	return nil
}

// rule returns the current rule, or nil if it is invalid. An unknown rule counts as
// archived.
func (p *Pool) rule(ctx context.Context, key ruleStream) (rule *rules.Rule, archived bool, err error) {
	rule, archived, err = p.rules.Rule(ctx, key.Space, key.rule)
	if cause.Has[*store.UnknownRuleError](err) {
		return nil, true, nil
	}
	if cause.Has[*rules.InvalidError](err) {
		return nil, archived, nil
	}
	return rule, archived, err
}

// isPermanent reports whether a commit error cannot be cured by retrying.
func isPermanent(err error) bool {
	return errors.Is(err, errSuperseded) || errors.Is(err, store.ErrClosed) || cause.Has[*store.StaleError](err) || cause.Has[*store.UnknownRunError](err) ||
		cause.Has[*store.UnknownRuleError](err) || cause.Has[*store.NotFoundError](err) || cause.Has[*store.CorruptError](err)
}
