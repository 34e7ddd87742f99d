package runs

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"sync"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/base/wake"
	"hearth/relay/automation"
	"hearth/relay/automation/actions"
	"hearth/relay/automation/outbox"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

const (
	// defaultTimeout applies if the rule sets no timeout. Built-in actions rarely take
	// minutes, and a hung one occupies a slot of its rule.
	defaultTimeout = 5 * time.Minute

	// gracePeriod is the time an action has to return after cancellation. The relay must
	// shut down within five seconds, including recording the result.
	gracePeriod = 2 * time.Second
)

var (
	// errTimeout is the cancellation cause of an attempt that times out.
	errTimeout = errors.New("attempt timed out")

	// errSuperseded reports that an attempt has been replaced or cancelled.
	errSuperseded = errors.New("attempt superseded: the run was retried or cancelled")
)

// attempt is one execution of a run in this process.
type attempt struct {
	pool   *Pool
	queue  *ruleQueue
	rule   *rules.Rule // as of the start of the attempt
	slot   slotKey
	id     string                  // run ID
	cancel context.CancelCauseFunc // cancels the action

	mu    sync.Mutex    // held while the run is updated
	run   store.RuleRun // last committed state
	ended bool          // further updates are discarded
}

// result holds the return values of an action.
type result struct {
	output   []byte
	err      error
	delivery outbox.Delivery // zero unless the action tried to deliver an alert
}

// execute starts the attempt, runs the action and records the result.
func (a *attempt) execute(ctx context.Context) {
	defer a.cancel(nil)
	ordered := a.slot.id == "" // an alert can leave the order
	err := a.start(ctx)
	if err == nil {
		a.finish(ctx, a.runAction(ctx))
	}
	a.mu.Lock()
	next, again := a.run.NextAttemptAt, a.run.Status == store.Pending || a.run.Ordered || ordered
	a.mu.Unlock()
	if err != nil {
		// After a conflict, other runs can still start. After other errors, such as a
		// corrupt stream, they would fail too.
		next, again = time.Time{}, cause.Has[*store.StaleError](err) || errors.Is(err, errSuperseded) || errors.Is(err, errExpired)
		a.pool.startFailed(a.queue, again)
	}
	a.pool.attemptDone(a, next, again)
}

// start commits the start of the attempt. If the run has expired, it skips the run and
// returns errExpired.
func (a *attempt) start(ctx context.Context) error {
	a.mu.Lock()
	listed := a.run
	a.mu.Unlock()
	a.pool.awaitEarlierJobRuns(ctx, listed)

	if listed.Epoch > 1 { // it was updated before, so load its attempts and checkpoint
		run, err := a.pool.store.RuleRun(ctx, listed.Ref, listed.ID)
		if err != nil {
			return err
		}
		a.mu.Lock()
		run.Epoch = listed.Epoch // a change since the listing makes the commit stale
		a.run = run
		a.mu.Unlock()
	}

	var reason string
	err := a.update(ctx, func(run *store.RuleRun) (store.ReservedEvent, error) {
		now := a.pool.now()
		reason = expiryReason(run, a.rule, now)
		if reason != "" {
			return markSkipped(reactor, run, reason)
		}
		return begin(run, now, time.Time{}, "")
	})
	if err == nil && reason != "" {
		return errExpired
	}
	return err
}

// tryUpdate commits a transition and its event.
func (a *attempt) tryUpdate(change func(*store.RuleRun) (store.ReservedEvent, error)) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.ended {
		return errSuperseded
	}
	next := a.run
	event, err := change(&next)
	if err != nil {
		return err
	}
	// The commit is quick or fails, and must outlive the action's context.
	_, err = a.pool.store.UpdateAutomation(context.Background(), runUpdate(&a.run, &next, event))
	if err == nil {
		next.Epoch++
		a.run = next
		a.pool.outbox.Track(&next, a.pool.now())
	}
	a.ended = isPermanent(err) || err == nil && next.Status != store.Running
	return err
}

// update is like tryUpdate but retries while the disk is full or failing, so that results
// are not lost.
func (a *attempt) update(ctx context.Context, change func(*store.RuleRun) (store.ReservedEvent, error)) error {
	err := a.tryUpdate(change)
	if err == nil || isPermanent(err) {
		return err
	}
	defer a.pool.setWriteError(a, nil)
	backoff := wake.Backoff{Min: minBackoff, Max: maxBackoff}
	for {
		a.pool.setWriteError(a, err)
		wait := backoff.Next()
		a.logger().Error("saving run state failed", slog.Any("error", err), slog.Duration("again_in", wait))
		if !wake.Sleep(ctx, wait) {
			return err
		}
		if err = a.tryUpdate(change); err == nil || isPermanent(err) {
			return err
		}
	}
}

// runAction runs the action with a timeout. It stops waiting gracePeriod after
// cancellation.
func (a *attempt) runAction(ctx context.Context) result {
	limit := defaultTimeout
	if a.rule.Timeout != nil {
		limit = a.rule.Timeout.Time()
	}
	ctx, cancel := context.WithTimeoutCause(ctx, limit, errTimeout)
	defer cancel()
	a.mu.Lock()
	task := &actions.Task{
		Run: a.run, Action: a.rule.Then, Attempt: lastAttempt(&a.run).Number, Key: actions.Key(&a.run, a.rule), Save: a.save,
		Rule: a.rule, Earlier: outbox.DeliveryOf(&a.run), Send: a.pool.outbox.Send,
	}
	if a.rule.SendsOnce() {
		task.BeforeSend = a.markSending
	}
	if usesQueues(a.rule) {
		task.Ahead = func(channel string) int { return a.pool.outbox.Ahead(&task.Run, channel) }
		task.Slow = a.detach
	}
	a.mu.Unlock()
	done := make(chan result, 1)
	go a.callAction(ctx, task, done)
	var r result
	select {
	case r = <-done:
	case <-ctx.Done():
		select {
		case r = <-done:
		case <-time.After(gracePeriod):
			a.logger().Warn("action ignores cancellation")
			r.err = ctx.Err()
		}
	}
	if r.err == nil || ctx.Err() == nil {
		return r
	}

	var failure error = errStopped
	if errors.Is(context.Cause(ctx), errTimeout) {
		failure = &actions.Failure{Reason: "timeout", Err: fmt.Errorf("timed out after %v", limit)}
	}
	if a.mayHaveActed(r.err) {
		failure = actions.Unanswered(failure)
	}
	r.err = failure
	return r
}

// callAction calls the action and always sends a result, even after a panic.
func (a *attempt) callAction(ctx context.Context, task *actions.Task, done chan<- result) {
	r := result{err: errors.New("action exited without a result")} // in case of runtime.Goexit
	defer func() {
		if value := recover(); value != nil {
			a.logger().Error("action panicked", slog.Any("panic", value), slog.String("stack", string(debug.Stack())))
			r = result{err: &actions.Failure{Reason: "panic", Err: fmt.Errorf("action panicked: %v", value)}}
		}
		a.pool.actionDone(a.queue)
		done <- r
	}()
	if ctx.Err() != nil {
		r.err = ctx.Err()
		return
	}
	r.output, r.err = a.pool.actions.Do(ctx, task)
	r.delivery = task.Delivery
}

// save stores a checkpoint. If the step's alert was in the outbox, it ends the attempt, so
// that the run rejoins the order of its scope in the commit that frees the next alert.
func (a *attempt) save(ctx context.Context, step string, state []byte) error {
	if err := validateCheckpoint(state); err != nil {
		return err
	}
	waited := false
	err := a.update(ctx, func(run *store.RuleRun) (store.ReservedEvent, error) {
		waited = outbox.DeliveryOf(run).Waiting()
		setAttemptReason(run, "") // a retry resumes after this step's request
		return checkpoint(run, step, state)
	})
	if err == nil && waited {
		return errNextStep
	}
	return err
}

// finish commits the result.
func (a *attempt) finish(ctx context.Context, r result) {
	at := a.pool.now()
	err := a.update(ctx, func(run *store.RuleRun) (store.ReservedEvent, error) {
		if r.err == nil {
			return a.succeed(ctx, run, at, r.output)
		}
		if r.delivery.AlertID != "" || !errors.Is(r.err, errStopped) {
			setDelivery(run, a.rule, r.delivery)
		}
		return a.pool.fail(ctx, run, a.rule, at, r.err)
	})
	if err != nil && !errors.Is(err, errSuperseded) {
		a.logger().Warn("run result was not saved; the run will be retried", slog.Any("error", err))
	}
}

// succeed is like the function succeed, with the responses of the attempt's rule.
func (a *attempt) succeed(ctx context.Context, run *store.RuleRun, now time.Time, output []byte) (store.ReservedEvent, error) {
	responses := automation.ResponsesOf(a.rule.Then)
	if run.Checkpoints > 0 { // an earlier version of the rule may have completed a step
		if err := responses.AddVersions(context.WithoutCancel(ctx), a.pool.store, run); err != nil {
			return store.ReservedEvent{}, err
		}
	}
	return succeed(run, now, output, responses)
}

// logger returns a logger that identifies the run.
func (a *attempt) logger() *slog.Logger {
	return a.pool.logger.With(
		slog.String("space", a.slot.Space), slog.String("stream", a.slot.Name), slog.String("rule", a.slot.rule), slog.String("run", a.id),
	)
}

// runUpdate returns the store update for a transition and its event, which may be zero.
func runUpdate(prev, next *store.RuleRun, event store.ReservedEvent) store.AutomationUpdate {
	change := store.RunChange{RuleRun: *next, Was: prev.Epoch}
	change.Attempts = next.Attempts[max(0, len(next.Attempts)-1):] // earlier attempts never change
	if next.Checkpoints == prev.Checkpoints {
		change.Checkpoint = nil // keep the stored one
	}
	r := store.AutomationUpdate{Ref: prev.Ref, Runs: []store.RunChange{change}}
	if event.JSON != nil {
		r.Events = []store.ReservedEvent{event}
	}
	return r
}

var reactor = automation.Actor{Kind: automation.System, Name: "reactor"}
