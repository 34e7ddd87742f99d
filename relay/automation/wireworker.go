package automation

import (
	"encoding/json"
	"time"
)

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
