package runs

import (
	"context"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"hearth/internal/base/escape"
	"hearth/relay/automation"
	"hearth/relay/automation/actions"
	"hearth/relay/automation/outbox"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

const (
	// minRetryDelay applies regardless of the rule, to give the target time to recover.
	minRetryDelay = 100 * time.Millisecond

	// maxRetryAfter caps the delay that an action requests. A longer one is likely to be
	// outdated before it ends.
	maxRetryAfter = 24 * time.Hour

	// maxAbandonedDelay caps the delay after an abandoned attempt, which is rarely the
	// action's fault and is already late.
	maxAbandonedDelay = 5 * time.Second

	// maxQuoted is the number of bytes kept of an invalid or oversized output.
	maxQuoted = 4 << 10
)

// Failures that the action did not cause. They are compared by identity, because an
// action can report the same reason.
var (
	errStopped      = &actions.Failure{Reason: "interrupted", Err: errors.New("the relay was stopped")}
	errKilled       = &actions.Failure{Reason: "abandoned", Err: errors.New("the relay exited during the attempt")}
	errLeaseExpired = &actions.Failure{Reason: "abandoned", Err: errors.New("the worker's lease expired")}
)

// Each transition below modifies a run and returns the event that reports it.

// begin starts the next attempt. For a worker, lease is the expiry and holder is the
// leaseLabel.
func begin(run *store.RuleRun, now, lease time.Time, holder string) (store.ReservedEvent, error) {
	number := 1
	if len(run.Attempts) > 0 {
		number = lastAttempt(run).Number + 1
	}
	run.Status, run.NextAttemptAt, run.Lease = store.Running, time.Time{}, lease
	run.Tried++
	run.Attempts = append(slices.Clip(run.Attempts), store.Attempt{Number: number, Started: now, Reason: holder})
	var scope rules.Object
	if err := scope.UnmarshalJSON(run.Scope); err != nil {
		return store.ReservedEvent{}, fmt.Errorf("decoding scope of run %s: %w", run.ID, err)
	}
	return runEvent(run, reactor, "run_started", automation.RunStarted{
		RunID: run.ID, Rule: run.Rule, Scope: scope, ScopeKey: run.ScopeKey, Attempt: number,
	})
}

// checkpoint records the progress of an attempt.
func checkpoint(run *store.RuleRun, step string, state []byte) (store.ReservedEvent, error) {
	run.Step, run.Checkpoint, run.CheckpointSize = runText(step), state, len(state)
	run.Checkpoints++
	return runEvent(run, reactor, "run_progressed", automation.RunProgressed{RunID: run.ID, Rule: run.Rule, Step: run.Step})
}

// succeed completes the attempt and the run. The event omits the responses in output.
func succeed(run *store.RuleRun, now time.Time, output []byte, responses automation.Responses) (store.ReservedEvent, error) {
	endAttempt(run, now, "", "")
	run.Status, run.Error, run.Reason, run.Output = store.Succeeded, "", "", normalizeOutput(output)
	if responses.Hides("output") {
		run.Reason = automation.ReasonResponses
	}

	event := automation.RunSucceeded{RunID: run.ID, Rule: run.Rule}
	if len(run.Output) > 0 {
		event.Output = jsontext.Value(responses.HideOutput(run.Output))
	}
	return runEvent(run, reactor, "run_succeeded", event)
}

// fail ends the attempt and schedules a retry or dead-letters the run. rule is nil if it
// is missing or invalid.
func (p *Pool) fail(ctx context.Context, run *store.RuleRun, rule *rules.Rule, now time.Time, cause error) (store.ReservedEvent, error) {
	failure, ok := errors.AsType[*actions.Failure](cause)
	if !ok {
		failure = &actions.Failure{Err: cause}
	}
	run.Error, run.Reason = runText(cause.Error()), runText(failure.Reason)
	number := endAttempt(run, now, run.Error, run.Reason)
	retry := run.Held || rule == nil // the run then waits for an operator
	wasOrdered := run.Ordered
	var delay time.Duration
	if rule != nil {
		letsPass := run.Held && !run.Blocks // a hold has decided that
		run.Ordered = rule.Ordering == rules.OrderScope
		run.Blocks = blocks(rule) && !letsPass
		retry = retry || run.Tried < rule.Retry.MaxAttempts && !failure.Permanent
		delay = max(p.retryDelay(rule.Retry, run.Tried), min(failure.After, maxRetryAfter))
	}
	waiting := outbox.DeliveryOf(run).Waiting() && !run.Held && !failure.Permanent && failure != errStopped
	if waiting && rule != nil && !rule.SetsRetry() {
		retry, delay = p.waitForChannel(run, failure)
		if retry {
			run.Ordered = wasOrdered && run.Blocks
		}
	}
	switch failure {
	case errStopped, errNextStep:
		run.Tried-- // an interruption does not count
		retry, delay = true, 0
	case errKilled, errLeaseExpired:
		if retry {
			delay = min(delay, maxAbandonedDelay)
		}
	}
	if !retry && !failure.Permanent {
		retry = p.retriesEnd(ctx, run, rule)
	}

	public := automation.HideError(run.Error, run.Reason)
	if !retry {
		run.Status = store.DeadLettered
		return runEvent(run, reactor, "run_dead_lettered", automation.RunDeadLettered{
			RunID: run.ID, Rule: run.Rule, Attempts: number, Error: public, Reason: optional(run.Reason),
		})
	}
	if at := expiry(run, rule); !at.IsZero() {
		delay = min(delay, max(0, at.Sub(now))) // the run is skipped then, which frees its scope
	}
	run.Status, run.NextAttemptAt = store.Retrying, now.Add(delay).Truncate(time.Microsecond)
	return runEvent(run, reactor, "run_retrying", automation.RunRetrying{
		RunID: run.ID, Rule: run.Rule, Attempt: number, Error: public, Reason: optional(run.Reason), NextAttemptAt: run.NextAttemptAt.UTC(),
	})
}

// retryDelay returns the backoff after the given number of attempts. It is jittered to
// between 50% and 100%, so that runs that failed together do not retry together.
func (p *Pool) retryDelay(r rules.Retry, tried int) time.Duration {
	backoff := min(float64(r.Backoff)*math.Pow(r.Multiplier, float64(tried-1)), float64(r.MaxBackoff))
	return max(minRetryDelay, rules.Duration(backoff/2*(1+p.random())).Time())
}

// endAttempt ends the current attempt and returns its number.
func endAttempt(run *store.RuleRun, now time.Time, cause, reason string) (number int) {
	run.Attempts = slices.Clone(run.Attempts)
	last := lastAttempt(run)
	last.Ended, last.Error, last.Reason = now, cause, reason
	run.Lease = time.Time{}
	return last.Number
}

// runEvent returns an event about a run.
func runEvent(run *store.RuleRun, actor automation.Actor, eventType string, members any) (store.ReservedEvent, error) {
	return automation.NewReservedEvent(run.Name, actor, eventType, members, run.Chain, &automation.Causation{
		FiringID: run.ID, RunID: run.ID, Depth: run.Depth + 1,
	})
}

// normalizeOutput returns output if it is valid JSON within the size limit, or else its
// beginning as a JSON string. Bad output must not fail an action that has already taken
// effect.
func normalizeOutput(output []byte) []byte {
	if len(output) == 0 || len(output) <= store.MaxOutput && jsontext.Value(output).IsValid() {
		return output
	}
	text, _ := jsontext.AppendQuote(nil, strings.ToValidUTF8(string(output[:min(len(output), maxQuoted)]), "\uFFFD"))
	return text
}

// validateCheckpoint checks the size and syntax of a checkpoint.
func validateCheckpoint(state []byte) error {
	if len(state) <= store.MaxCheckpoint && jsontext.Value(state).IsValid() {
		return nil
	}
	return &actions.Failure{Reason: "invalid_checkpoint", Permanent: true, Err: fmt.Errorf(
		"checkpoint must be valid JSON of at most %d bytes (got %d bytes)", store.MaxCheckpoint, len(state))}
}

// runText cuts text to the size that a run stores.
func runText(text string) string { return escape.Truncate(text, store.MaxRunText) }

func optional(text string) *string {
	if text == "" {
		return nil
	}
	return &text
}
