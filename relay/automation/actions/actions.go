// Package actions implements the actions of rules: notify, webhook, publish, exec and
// steps. It executes single attempts; package runs schedules, retries and records them.
package actions

import (
	"context"
	"fmt"
	"time"

	"hearth/relay/automation"
	"hearth/relay/automation/outbox"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// Worker is the name of the action that external programs execute; see
// [automation.WorkQueue].
const Worker = "worker"

// Task is the input of one attempt.
type Task struct {
	Run     store.RuleRun // includes the checkpoint of an earlier attempt
	Action  rules.Action
	Attempt int    // 1-based
	Key     string // idempotency key; see [Key]

	// Save durably stores a checkpoint, so that a later attempt resumes after step. An
	// error ends the attempt and must be returned unchanged.
	Save func(ctx context.Context, step string, state []byte) error

	// BeforeSend is set if the rule forbids repeating a request. It durably records that such a
	// request is about to leave.
	BeforeSend func() error

	// The remaining fields are optional and serve the notify action.

	Rule *rules.Rule // for the default text

	// Earlier is the progress of earlier attempts. [Set.Do] sets Delivery if this one tries
	// to deliver an alert.
	Earlier, Delivery outbox.Delivery

	// Ahead returns the number of earlier alerts that wait for a channel. It is called
	// concurrently.
	Ahead func(channel string) int

	// Send is [outbox.Outbox.Send], through which all requests to channels pass.
	Send func(channel, server, token string, send func() outbox.Status) outbox.Status

	// Slow is called with the progress so far while a channel is slow to respond.
	Slow func(outbox.Delivery)
}

// Key returns a run's idempotency key. Run IDs are unique only within a stream, so the ID
// is prefixed with the space unless it is the default, and suffixed with the stream
// unless it is the rule's first.
func Key(run *store.RuleRun, rule *rules.Rule) string {
	key := run.ID
	if len(rule.Streams) > 1 && run.Name != rule.Streams[0] { // adding a stream to a rule changes no key
		key += "/" + run.Name
	}
	if run.Space != automation.DefaultSpace {
		key = run.Space + "/" + key
	}
	return key
}

// Failure describes a failed attempt. Errors of other types are treated as transient.
type Failure struct {
	Reason    string        // machine-readable code, such as "timeout"
	Permanent bool          // do not retry
	After     time.Duration // minimum delay before a retry; 0 uses the rule's backoff
	Err       error
}

func (e *Failure) Error() string { return e.Err.Error() }

func (e *Failure) Unwrap() error { return e.Err }

// Notification is a message from a rule to the owner.
type Notification struct {
	ID        string // the same for all attempts
	store.Ref        // the stream in which the rule fired
	Title     string
	Text      string
	Actor     automation.Actor
	Cause     automation.Causation
}

// UnknownError reports an unknown action name.
type UnknownError struct {
	Name string
}

func (e *UnknownError) Error() string {
	return fmt.Sprintf("unknown action %.100q: use one such as notify, webhook or publish", e.Name)
}
