package automation

import (
	"encoding/json"
	"time"
)

// Run is the execution of a rule's action for one firing, across all attempts
// (docs/reference/runs.md).
type Run struct {
	Stream        string          `json:"stream_id,omitempty"` // only in a list of all streams
	ID            string          `json:"id"`                  // also the firing ID
	Rule          string          `json:"rule"`
	ScopeKey      string          `json:"scope_key"`
	Scope         json.RawMessage `json:"scope"`            // the scope's fields and their values
	FiredSeq      uint64          `json:"fired_seq"`        // the position at which the rule fired
	Matched       []uint64        `json:"matched"`          // the positions of the matched events
	Active        *bool           `json:"active,omitempty"` // true at the start of a state and false at its end; omitted for other patterns
	CorrelationID string          `json:"correlation_id"`
	Depth         int             `json:"depth"` // the number of runs in the causal chain of the matched events
	Status        string          `json:"status" jsonschema:"enum=pending,enum=running,enum=retrying,enum=succeeded,enum=dead_lettered,enum=skipped,enum=cancelled"`
	Held          bool            `json:"held"`                                  // true if the run was restored from a backup and is paused until retried or skipped
	AttemptCount  int             `json:"attempt_count"`                         // the number of attempts since the run was last queued
	NextAttemptAt *time.Time      `json:"next_attempt_at" jsonschema:"nullable"` // the time of the next attempt, if the run is waiting
	CreatedAt     time.Time       `json:"created_at"`
	UpdatedAt     time.Time       `json:"updated_at"`
	Error         *string         `json:"error" jsonschema:"nullable"`  // the error of the last failed attempt
	Reason        *string         `json:"reason" jsonschema:"nullable"` // a machine-readable code, such as "timeout"
	Step          *string         `json:"step" jsonschema:"nullable"`   // the last completed step
	Checkpoints   int             `json:"checkpoints"`                  // the number of checkpoints saved
	Output        json.RawMessage `json:"output"`                       // the output of a successful run, or null; only the owner sees that of a webhook or a program

	Attempts   []RunAttempt   `json:"attempts,omitempty"`   // oldest first; omitted from lists
	Checkpoint *RunCheckpoint `json:"checkpoint,omitempty"` // the latest checkpoint, if any; omitted from lists
}

// RunAttempt is one attempt of a run.
type RunAttempt struct {
	Attempt   int        `json:"attempt" jsonschema:"minimum=1"`
	StartedAt time.Time  `json:"started_at"`
	EndedAt   *time.Time `json:"ended_at" jsonschema:"nullable"` // null while running
	Error     *string    `json:"error" jsonschema:"nullable"`
	Reason    *string    `json:"reason" jsonschema:"nullable"` // a machine-readable code, such as "timeout", "abandoned" or "superseded"
}

// RunCheckpoint is a run's latest checkpoint.
type RunCheckpoint struct {
	Size    int             `json:"size"`            // in bytes
	Summary string          `json:"summary"`         // the beginning of the state
	State   json.RawMessage `json:"state,omitempty"` // the full state; omitted unless requested
}

// RunQuery selects runs. Zero fields match all runs.
type RunQuery struct {
	ID     string // runs of several streams can have the same ID
	Rule   string
	Scope  string   // a scope_key, or a scope's single value as displayed
	Status []string // any of these
	Held   bool     // only runs held after a restore
	Before uint64   // RunPage.Next of the previous page
	Limit  int      // page size; 0 means DefaultRuns
}

// RunPage is a page of runs.
type RunPage struct {
	Runs []Run  // newest first
	Next uint64 // RunQuery.Before for the next page; 0 on the last page
}

// DeadLetter is an unresolved failure: an event that a rule could not evaluate, or a run
// that failed permanently.
type DeadLetter struct {
	Stream string    `json:"stream_id,omitempty"` // only in a list of all streams
	Number uint64    `json:"number"`              // increases with each dead letter
	Rule   string    `json:"rule"`
	Seq    uint64    `json:"seq"`                          // the position of the failed event, or of the run's firing
	RunID  *string   `json:"run_id" jsonschema:"nullable"` // null for an evaluation error
	Error  string    `json:"error"`
	Reason *string   `json:"reason" jsonschema:"nullable"` // a machine-readable code
	At     time.Time `json:"at"`
}

// DeadLetterQuery selects dead letters.
type DeadLetterQuery struct {
	Rule   string // empty matches all rules
	Before uint64 // only lower numbers; 0 for all
	Limit  int    // page size; 0 means DefaultRuns
}

// DeadLetterPage is a page of dead letters.
type DeadLetterPage struct {
	DeadLetters []DeadLetter // newest first
	Next        uint64       // DeadLetterQuery.Before for the next page; 0 on the last page
}
