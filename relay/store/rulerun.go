package store

import (
	"fmt"
	"time"
)

// RunStatus is the status of an automation run.
type RunStatus uint8

// Run statuses. The values are stored, and their order matters to Unfinished and Over.
const (
	Pending      RunStatus = 0
	Running      RunStatus = 1
	Retrying     RunStatus = 2
	DeadLettered RunStatus = 3
	Succeeded    RunStatus = 4
	Skipped      RunStatus = 5
	Cancelled    RunStatus = 6
)

var statusNames = [...]string{"pending", "running", "retrying", "dead_lettered", "succeeded", "skipped", "cancelled"}

// String returns the reflexr.v1 name of the status.
func (s RunStatus) String() string {
	if int(s) < len(statusNames) {
		return statusNames[s]
	}
	return fmt.Sprintf("RunStatus(%d)", uint8(s))
}

// ParseRunStatus returns the status with the given reflexr.v1 name.
func ParseRunStatus(text string) (RunStatus, bool) {
	for i, name := range statusNames {
		if name == text {
			return RunStatus(i), true
		}
	}
	return 0, false
}

// Unfinished reports whether the run is pending, running or retrying.
func (s RunStatus) Unfinished() bool { return s <= Retrying }

// Over reports whether the run has succeeded, been skipped or been cancelled.
func (s RunStatus) Over() bool { return s >= Succeeded }

// RuleRun is an automation run: the work caused by one firing of a rule, across all
// attempts. It is unrelated to [Run], which is a segment of entries.
type RuleRun struct {
	// Immutable fields.
	Ref       `json:"-"`
	Number    uint64    `json:"number"` // increases in creation order across all streams
	ID        string    `json:"id"`     // firing ID, unique in the stream
	Rule      string    `json:"rule"`
	ScopeKey  string    `json:"scope_key"`
	Scope     []byte    `json:"scope"` // JSON object of the scope's fields
	FiredSeq  uint64    `json:"fired_seq"`
	Matched   []uint64  `json:"matched"`
	Chain     string    `json:"chain"`
	Depth     int       `json:"depth"`
	CreatedAt time.Time `json:"created_at"`         // set by the store
	CausedAt  time.Time `json:"caused_at,omitzero"` // wall time of the event, tick or deadline; zero if unknown
	Active    *bool     `json:"active,omitempty"`   // whether the run starts or ends a state; nil for other patterns

	// Scheduling. An Ordered run starts when no earlier run in its scope (by FiredSeq,
	// then Number) is unfinished and none is running. A run that Blocks also delays later
	// runs while it is dead-lettered or held. A running run can leave the order, but not
	// join it.
	Ordered       bool      `json:"ordered"`
	Blocks        bool      `json:"blocks"`
	Held          bool      `json:"-"`                  // does not start until it is released
	Requeued      bool      `json:"requeued,omitempty"` // was retried by hand, so it does not expire
	Status        RunStatus `json:"status"`
	Epoch         uint64    `json:"epoch"`                    // fencing token, incremented by each change
	Tried         int       `json:"tried"`                    // attempts started since the run was last queued
	NextAttemptAt time.Time `json:"next_attempt_at,omitzero"` // earliest start of a waiting run; zero means now
	Lease         time.Time `json:"-"`                        // when the lease of a running run expires
	UpdatedAt     time.Time `json:"updated_at"`               // set by the store
	Error         string    `json:"error,omitempty"`          // latest error
	Reason        string    `json:"reason,omitempty"`
	Step          string    `json:"step,omitempty"`   // last completed step
	Checkpoints   int       `json:"checkpoints"`      // number of checkpoints saved
	Output        []byte    `json:"output,omitempty"` // optional JSON: the result, or before that the progress of an alert

	// Omitted from lists.
	Attempts   []Attempt `json:"attempts"`             // oldest first
	Checkpoint []byte    `json:"checkpoint,omitempty"` // latest checkpoint

	// CheckpointSize is the size of the checkpoint in bytes.
	CheckpointSize int `json:"-"`
}

// Attempt is one execution of a run.
type Attempt struct {
	Number  int       `json:"number"`         // starts at 1 and continues when the run is requeued
	Started time.Time `json:"started"`        // to the microsecond
	Ended   time.Time `json:"ended,omitzero"` // zero while running
	Error   string    `json:"error,omitempty"`
	Reason  string    `json:"reason,omitempty"`
}

// RunChange is the new state of a run.
//
// Immutable fields other than ID are ignored. New attempts are added and the last stored
// attempt may be ended; earlier attempts are ignored and may be omitted. Checkpoint is
// written only if Checkpoints has increased.
type RunChange struct {
	RuleRun

	// Was is the expected epoch of the run; the store sets Epoch to Was+1. A run can
	// change to Running only if DueRuns could list it.
	Was uint64

	// Renew updates only the lease and keeps the epoch.
	Renew bool
}

// RunFilter selects runs. Zero fields match every run.
type RunFilter struct {
	Before    uint64 // exclusive upper bound on Number
	ID        string // unique only within a stream
	Rule      string
	ScopeKeys []string    // any of these scopes
	Status    []RunStatus // any of these statuses
	Held      bool        // only held runs
}

// Due is a query for runs that may start.
type Due struct {
	At   time.Time // due at or before this time
	Each int       // limit per rule and stream

	// Ref and Rule, if set, restrict the query to one rule in one stream.
	Ref
	Rule string
}

// Unfinished is the number of unfinished runs of a rule in a stream.
type Unfinished struct {
	Ref
	Rule string
	Runs uint64
}

// DeadLetter is an event that a rule could not evaluate, or a run that failed
// permanently. A run's dead letter exists as long as its status is DeadLettered. The
// stream's events record how it was resolved.
type DeadLetter struct {
	Number uint64    `json:"number"` // increases in creation order across all streams
	Rule   string    `json:"rule"`
	Seq    uint64    `json:"seq"`              // position of the event that failed, or that fired the run
	RunID  string    `json:"run_id,omitempty"` // empty for an evaluation error
	Error  string    `json:"error"`
	Reason string    `json:"reason,omitempty"`
	At     time.Time `json:"at"`

	Stream Ref `json:"-"` // set only by [Store.DeadLetters]
}

// DeadLetterFilter selects dead letters. Zero fields match every dead letter.
type DeadLetterFilter struct {
	Before uint64 // exclusive upper bound on Number
	Rule   string
}

// Retention is the retention policy for finished runs.
type Retention struct {
	Since time.Time // delete runs that finished before this time; zero means no age limit
	Most  uint64    // number of newest runs to keep, counting unfinished ones; 0 keeps all
}

const (
	// MaxAttempts is the number of most recent attempts returned with a run. A rule may
	// allow that many, and each requeue allows as many again.
	MaxAttempts = 1000

	// MaxCheckpoint is the maximum size of a run's checkpoint in bytes. Each step
	// rewrites it.
	MaxCheckpoint = 1 << 20

	// MaxOutput is the maximum size of a run's output in bytes. Lists include it.
	MaxOutput = 64 << 10

	// MaxRunText is the maximum length of a run's error, reason or step in bytes.
	MaxRunText = 4 << 10
)
