package automation

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"hearth/relay/store"
)

// RuleFired records that a rule matched and created a run.
type RuleFired struct {
	Rule     string         `json:"rule"`
	Scope    map[string]any `json:"scope"`               // the scope's fields and their values
	ScopeKey string         `json:"scope_key,omitempty"` // the scope's values as a compact JSON array
	FiringID string         `json:"firing_id"`           // also the run ID
	Matched  []uint64       `json:"matched"`             // the positions of the matched events
	Active   *bool          `json:"active,omitempty"`    // true at the start of a state and false at its end
}

// RuleErrored records that a rule failed to evaluate an event and skipped it.
type RuleErrored struct {
	Rule  string `json:"rule"`
	Seq   uint64 `json:"seq" jsonschema:"minimum=1"` // the position of the event
	Error string `json:"error"`
}

// RuleReset records that a rule's state was reset by a change or replay.
type RuleReset struct {
	Rule          string `json:"rule"`
	Generation    uint64 `json:"generation"`                                     // the number of times the rule was reset
	Reason        string `json:"reason" jsonschema:"enum=changed,enum=replayed"` // the cause of the reset
	FromSeq       uint64 `json:"from_seq"`                                       // the position after which evaluation restarts
	SilentThrough uint64 `json:"silent_through"`                                 // the position up to which firings are suppressed

	// The states with which the rule continues, by scope key. Their content may change between versions.
	Carried *json.RawMessage `json:"carried,omitempty"`
}

// RuleDue records that a deadline passed without a new event, or that the
// relay's clock is behind the stream. It advances the clock of every rule, but never
// matches one.
type RuleDue struct {
	Rule string    `json:"rule"` // the rule with the earliest deadline
	At   time.Time `json:"at"`   // the deadline

	// The relay was off or asleep. The waits of states, and absences with grace or from_save,
	// get a grace period if their deadline has passed or is near.
	Resumed bool `json:"resumed,omitempty"`
}

// RuleInstalled records that a rule was created or updated.
type RuleInstalled struct {
	Rule       string         `json:"rule"`
	Version    uint64         `json:"version"`
	Spec       map[string]any `json:"spec"`                 // the rule definition, without the parameters of a webhook or a program
	Provenance map[string]any `json:"provenance,omitempty"` // the rule's origin, as given in the command
}

// RuleArchived records that a rule was archived.
type RuleArchived struct {
	Rule      string  `json:"rule"`
	Version   uint64  `json:"version"`
	Reason    *string `json:"reason,omitempty" jsonschema:"nullable"` // the reason given in the command
	Cancelled uint64  `json:"cancelled"`                              // the number of cancelled runs
}

// RunStarted records the start of an attempt.
type RunStarted struct {
	RunID    string         `json:"run_id"`
	Rule     string         `json:"rule"`
	Scope    map[string]any `json:"scope"`               // the scope's fields and their values
	ScopeKey string         `json:"scope_key,omitempty"` // the scope's values as a compact JSON array
	Attempt  int            `json:"attempt" jsonschema:"minimum=1"`
}

// RunProgressed records a completed step. A retry resumes after it.
type RunProgressed struct {
	RunID string `json:"run_id"`
	Rule  string `json:"rule,omitempty"`
	Step  string `json:"step"` // the name of the step
}

// RunRetrying records that an attempt failed and will be retried.
type RunRetrying struct {
	RunID         string    `json:"run_id"`
	Rule          string    `json:"rule,omitempty"`
	Attempt       int       `json:"attempt" jsonschema:"minimum=1"` // the number of the failed attempt
	Error         string    `json:"error"`
	Reason        *string   `json:"reason,omitempty" jsonschema:"nullable"` // a machine-readable code, such as "timeout"
	NextAttemptAt time.Time `json:"next_attempt_at"`                        // the earliest start of the next attempt
}

// RunSucceeded records that a run succeeded.
type RunSucceeded struct {
	RunID  string `json:"run_id"`
	Rule   string `json:"rule,omitempty"`
	Output any    `json:"output,omitempty"` // the action's output, with a placeholder for that of a webhook or a program
}

// RunDeadLettered records that a run failed permanently. It can still be retried or
// skipped by a command.
type RunDeadLettered struct {
	RunID    string  `json:"run_id"`
	Rule     string  `json:"rule,omitempty"`
	Attempts int     `json:"attempts" jsonschema:"minimum=1"`        // the number of attempts
	Error    string  `json:"error"`                                  // the error of the last attempt
	Reason   *string `json:"reason,omitempty" jsonschema:"nullable"` // a machine-readable code, such as "timeout"
}

// RunCancelled records that a run was cancelled.
type RunCancelled struct {
	RunID  string  `json:"run_id"`
	Rule   string  `json:"rule,omitempty"`
	Reason *string `json:"reason,omitempty" jsonschema:"nullable"` // the reason given in the command
}

// RunSkipped records that a run was skipped, which unblocks later runs in its scope.
type RunSkipped struct {
	RunID  string  `json:"run_id"`
	Rule   string  `json:"rule,omitempty"`
	Reason *string `json:"reason,omitempty" jsonschema:"nullable"` // the reason given in the command
	Held   bool    `json:"held,omitempty"`                         // true if a restore had held the run, which may have executed before
}

// RunRequeued records that a run was retried by a command.
type RunRequeued struct {
	RunID string `json:"run_id"`
	Rule  string `json:"rule,omitempty"`
}

// FeedbackGiven records feedback on a run, firing or chain.
type FeedbackGiven struct {
	FeedbackType string         `json:"feedback_type"`
	Target       map[string]any `json:"target"` // the kind and ID of the feedback's subject
	Value        map[string]any `json:"value"`
}

// Tick records that a schedule came due.
type Tick struct {
	Schedule string    `json:"schedule"`
	At       time.Time `json:"at"` // the scheduled time
}

// ReservedEvents maps each event type that only the relay may publish to a struct with
// its other fields (docs/reference/runs.md, "Automation events").
func ReservedEvents() map[string]any {
	return map[string]any{
		"rule_fired":        RuleFired{},
		"rule_errored":      RuleErrored{},
		"rule_reset":        RuleReset{},
		"rule_due":          RuleDue{},
		"rule_installed":    RuleInstalled{},
		"rule_archived":     RuleArchived{},
		"run_started":       RunStarted{},
		"run_progressed":    RunProgressed{},
		"run_retrying":      RunRetrying{},
		"run_succeeded":     RunSucceeded{},
		"run_dead_lettered": RunDeadLettered{},
		"run_cancelled":     RunCancelled{},
		"run_skipped":       RunSkipped{},
		"run_requeued":      RunRequeued{},
		"feedback_given":    FeedbackGiven{},
		"tick":              Tick{},
	}
}

// NewReservedEvent encodes one of the [ReservedEvents] for the store. members holds its
// fields other than the type. chain and cause are optional.
func NewReservedEvent(stream string, actor Actor, eventType string, members any, chain string, cause *Causation) (store.ReservedEvent, error) {
	origin, err := Origin(stream, actor, cause)
	if err != nil {
		return store.ReservedEvent{}, err
	}
	text, err := PlainJSON(members)
	if err != nil {
		return store.ReservedEvent{}, fmt.Errorf("encode %s event: %w", eventType, err)
	}
	return store.ReservedEvent{Origin: origin, Chain: chain, JSON: slices.Concat([]byte(`{"type":"`+eventType+`",`), text[1:])}, nil
}
