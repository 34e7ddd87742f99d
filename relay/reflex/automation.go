package reflex

import (
	"context"
	"encoding/json"
	"time"

	"hearth/relay/store"
)

// Operator executes commands on rules and schedules, or on runs.
type Operator interface {
	// Operate executes any command but [PublishCommand] and stores the result atomically
	// with its effect. It returns the outcome or, if the command ran before, the earlier
	// result. Use [Reject] to convert its errors.
	Operate(ctx context.Context, c Caller, command store.Command, payload any) (outcome, earlier []byte, err error)
}

// WorkQueue hands runs with the "worker" action to external programs. Use [Reject] to
// convert its errors.
type WorkQueue interface {
	// Claim leases the next ready run to a worker. It waits up to claim.Wait and returns
	// nil if there is none.
	Claim(ctx context.Context, c Caller, stream string, claim Claim) (*Work, error)

	// Report applies a worker's Heartbeat, Checkpoint, Completion or Breakdown. It
	// returns the lease's new expiry, or zero if the lease has ended.
	Report(ctx context.Context, c Caller, stream, run string, payload any) (lease time.Time, err error)
}

// RuleInspector evaluates rules against stored events without side effects.
type RuleInspector interface {
	// Explain reports how a rule handled an event.
	Explain(ctx context.Context, c Caller, stream, rule string, seq uint64) (Explanation, error)

	// Rehearse dry-runs a rule, which need not be installed.
	Rehearse(ctx context.Context, c Caller, stream string, r Rehearse) (Rehearsal, error)
}

// Automations holds the components that execute rules and schedules.
type Automations struct {
	Rules    Operator // rules and schedules
	Runs     Operator
	Workshop WorkQueue
	Analyst  RuleInspector
}

// Claim is a worker's request for a run.
type Claim struct {
	Worker string   `json:"worker" jsonschema:"minLength=1,maxLength=256"`                             // the worker's display name
	Rules  []string `json:"rules,omitempty" jsonschema:"nullable,minItems=1,maxItems=100,minLength=1"` // only runs of these rules; all rules if omitted
	Wait   float64  `json:"wait,omitempty" jsonschema:"minimum=0,maximum=60"`                          // seconds to wait if no run is ready
	Lease  float64  `json:"lease,omitempty" jsonschema:"minimum=0,maximum=3600"`                       // seconds without a report before the attempt is abandoned; default 30
}

// Work is a run leased to a worker, with its input.
type Work struct {
	Run         Run             `json:"run"`
	Params      json.RawMessage `json:"params"`                                   // the parameters of the rule's action
	Events      []Envelope      `json:"events"`                                   // the newest 100 matched events, oldest first
	Checkpoint  json.RawMessage `json:"checkpoint"`                               // the last state saved by an earlier attempt, or null
	Epoch       uint64          `json:"epoch"`                                    // send this with each report; reports from an ended attempt are rejected
	LeaseUntil  time.Time       `json:"lease_until"`                              // the deadline for the worker's next report
	Idempotency string          `json:"idempotency_key" jsonschema:"minLength=1"` // the same for all attempts; pass it to downstream services
}

// Heartbeat extends a worker's lease.
type Heartbeat struct {
	Epoch uint64 `json:"epoch"`
}

// Checkpoint saves a worker's progress so that a later attempt can resume.
type Checkpoint struct {
	Epoch uint64          `json:"epoch"`
	Step  string          `json:"step" jsonschema:"minLength=1,maxLength=4096"` // the name of the completed step
	State json.RawMessage `json:"state"`                                        // any value needed to resume, up to 1 MiB
}

// Completion reports that a worker finished a run.
type Completion struct {
	Epoch  uint64          `json:"epoch"`
	Output json.RawMessage `json:"output,omitempty"` // the result, up to 64 KiB
}

// Breakdown reports that a worker's attempt failed.
type Breakdown struct {
	Epoch     uint64 `json:"epoch"`
	Error     string `json:"error" jsonschema:"minLength=1,maxLength=4096"`
	Reason    string `json:"reason,omitempty" jsonschema:"nullable,maxLength=4096"` // a machine-readable error code
	Permanent bool   `json:"permanent,omitempty"`                                   // if true, the run is not retried
}

// Explanation describes how a rule handled an event.
type Explanation struct {
	Rule     string   `json:"rule"`
	Seq      uint64   `json:"seq"`
	Stage    string   `json:"stage" jsonschema:"enum=own,enum=filtered,enum=failed,enum=deduped,enum=held,enum=throttled,enum=silent,enum=fired,enum=unseen"` // the last stage that the event reached
	Detail   string   `json:"detail"`                                                                                                                         // a human-readable description
	ScopeKey string   `json:"scope_key,omitempty"`                                                                                                            // the event's scope
	Firings  []Firing `json:"firings"`                                                                                                                        // the firings at this event, including expired absences
	FromSeq  uint64   `json:"from_seq"`                                                                                                                       // the position after which events were re-evaluated
	Partial  bool     `json:"partial"`                                                                                                                        // whether earlier events may also have affected the result
}

// Firing is one match of a rule's pattern.
type Firing struct {
	FiringID string          `json:"firing_id,omitempty"` // also the run ID; omitted in a dry run
	Seq      uint64          `json:"seq"`                 // the position of the triggering event; for an absence that expires between events in a dry run, the preceding event
	At       time.Time       `json:"at"`
	Scope    json.RawMessage `json:"scope"`
	ScopeKey string          `json:"scope_key"`
	Matched  []uint64        `json:"matched"`
}

// Rehearse requests a dry run of a rule against a stream's events.
type Rehearse struct {
	Rule    json.RawMessage `json:"rule"`
	FromSeq uint64          `json:"from_seq,omitempty"` // the position to start after; by default, as far back as the scan limit allows
}

// Rehearsal is the result of a dry run.
type Rehearsal struct {
	FromSeq uint64     `json:"from_seq"` // the position after which events were evaluated
	UpToSeq uint64     `json:"up_to_seq"`
	Since   time.Time  `json:"since,omitzero"`            // the time of the first evaluated event
	Events  uint64     `json:"events"`                    // the number of evaluated events
	Fired   int        `json:"fired"`                     // the number of firings
	Errors  int        `json:"errors"`                    // the number of evaluation errors
	Error   string     `json:"error,omitempty"`           // the first evaluation error
	Firings []Firing   `json:"firings"`                   // the newest 20 firings, oldest first
	Due     *time.Time `json:"due" jsonschema:"nullable"` // the next absence deadline, or null
}
