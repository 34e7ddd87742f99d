package store

import (
	"context"
	"time"

	"hearth/relay/protocol"
)

// Automation stores rules and schedules, each rule's progress and state in a stream, its
// runs and its dead letters. Rules and schedules belong to a space; everything else
// belongs to a stream.
type Automation interface {
	// UpdateAutomation atomically applies one update of automation state in one stream.
	//
	// In addition to the errors of Append, it returns *StaleError if the state that r is
	// based on has changed; *UnknownRuleError, *UnknownScheduleError, *UnknownRunError or
	// *UnknownDeadLetterError; and *TooManyRulesError or *TooManySchedulesError. Errors are
	// not saved as command results.
	UpdateAutomation(ctx context.Context, r AutomationUpdate) (AutomationResult, error)

	// PruneRuns deletes up to 1,000 finished runs that exceed the retention policy,
	// oldest first. Call it until it returns 0. It keeps the newest run of each rule in a
	// stream, which records when the rule last fired. It returns *FullError, ErrClosed or
	// the context's error.
	PruneRuns(ctx context.Context, r Retention) (pruned int, err error)

	// Rules lists the latest version of each rule in a space by name, including archived
	// rules. An empty space selects all spaces. The revision increases whenever one of
	// the rules changes.
	Rules(ctx context.Context, space string) (list []Rule, revision uint64, err error)

	// RulesSince is like Rules for one space, but omits the rules that have not changed after a revision.
	RulesSince(ctx context.Context, space string, since uint64) (list []Rule, revision uint64, err error)

	// RuleHistory lists at most limit versions of a rule below before, newest first. If
	// before is 0, it starts at the latest. It returns *UnknownRuleError if the rule does
	// not exist.
	RuleHistory(ctx context.Context, space, rule string, before uint64, limit int) ([]Rule, error)

	// Standing returns the evaluation status of a stream. Like the other queries, it
	// treats a missing stream as one without states, runs or dead letters.
	Standing(ctx context.Context, ref Ref) (Standing, error)

	// StandingOf is like Standing, but reads only one rule. It returns zero for an unknown rule.
	StandingOf(ctx context.Context, ref Ref, rule string) (Standing, error)

	// Progress returns a rule's progress in a stream, if it has evaluated the stream. If the rule is
	// in step, Cursor is outdated, and the shared cursor applies.
	Progress(ctx context.Context, ref Ref, rule string) (p Progress, found bool, err error)

	// Watched lists the streams that rules have evaluated, in no particular order. Only
	// these streams have automation state.
	Watched(ctx context.Context) ([]Ref, error)

	// Unsuccessful lists the streams that have a dead letter, or a run with another status than
	// Succeeded, in no particular order.
	Unsuccessful(ctx context.Context) ([]Ref, error)

	// ScopeState returns a rule's state in a scope. State is empty if there is none.
	ScopeState(ctx context.Context, ref Ref, rule, scope string) (ScopeState, error)

	// DueStates lists at most limit states of a rule whose deadline is not after at,
	// ordered by deadline and scope. Times are compared to the microsecond.
	DueStates(ctx context.Context, ref Ref, rule string, at time.Time, limit int) ([]ScopeState, error)

	// RuleRun returns a run with its attempts and checkpoint, or *UnknownRunError.
	RuleRun(ctx context.Context, ref Ref, id string) (RuleRun, error)

	// RuleRuns lists the runs of a stream that match f, newest first, without checkpoints
	// and attempts. It stops at limit runs or at the byte limit of a page.
	// A ref without a name selects all streams of its space, and the zero ref all spaces.
	RuleRuns(ctx context.Context, ref Ref, f RunFilter, limit int) ([]RuleRun, error)

	// DueRuns lists the runs that may start, without checkpoints and attempts. They are
	// grouped by rule and stream, longest overdue first. next is the earliest time at
	// which another run becomes due, or zero.
	DueRuns(ctx context.Context, d Due) (list []RuleRun, next time.Time, err error)

	// Leases lists at most limit running runs, held or not, whose lease expires before
	// the given time, earliest first and without checkpoints and attempts.
	Leases(ctx context.Context, before time.Time, limit int) ([]RuleRun, error)

	// UnfinishedRuns counts pending, running and retrying runs, including held ones, per
	// rule and stream, in no particular order.
	UnfinishedRuns(ctx context.Context) ([]Unfinished, error)

	// DeadLetters lists at most limit unresolved dead letters of a stream that match f,
	// newest first. ref can select several streams, as for RuleRuns.
	DeadLetters(ctx context.Context, ref Ref, f DeadLetterFilter, limit int) ([]DeadLetter, error)

	// AutomationRecords returns a consistent snapshot of a stream and its automation state for a
	// backup. It omits finished runs, which the stream's events record. It returns the
	// same errors as Page.
	AutomationRecords(ctx context.Context, ref Ref) (Stream, []AutomationRecord, error)

	// Schedules lists the schedules of a space by name. An empty space selects all
	// spaces.
	Schedules(ctx context.Context, space string) ([]Schedule, error)
}

// AutomationUpdate is one atomic update of a stream's automation state. Zero fields change
// nothing.
type AutomationUpdate struct {
	Ref

	// Revision is the expected revision of the space's rules; 0 skips the check.
	Revision uint64

	// Stream advances the cursor that all synced rules share.
	Stream *StreamProgress

	// LazyCursor lets the store save Stream later if the update changes nothing else. Queries
	// see the new cursor at once. A crash can undo the move, but not after a rule has changed.
	LazyCursor bool

	Rules       []RuleProgress
	NewRuns     []RuleRun // in firing order; the store sets Number, Epoch and CreatedAt
	Runs        []RunChange
	DeadLetters []DeadLetter // evaluation errors; the store sets Number and At
	Settled     []uint64     // numbers of evaluation errors to delete; a run's dead letter follows its status
	Rule        *Rule        // the next version of a rule
	Schedule    *ScheduleChange

	// Events are appended in order as one batch. An event whose ID already exists is
	// skipped as a duplicate.
	Events []ReservedEvent

	// Command, if set, makes the update idempotent: nothing is applied if the command has
	// already run. It must name this stream. Result encodes the command's result; it must
	// be fast and depend only on its argument.
	Command *Command
	Result  func(AutomationResult) []byte
}

// StreamProgress advances the shared evaluation cursor of a stream.
type StreamProgress struct {
	Was, Now uint64 // expected and new value of the last evaluated position
}

// RuleProgress updates one rule's progress and scope states.
type RuleProgress struct {
	Rule       string
	Was, Now   Progress // expected and new value; Was is zero before the first evaluation
	DropStates bool     // delete all states before writing States
	States     []ScopeState
}

// Progress is a rule's evaluation progress in a stream.
type Progress struct {
	// InStep reports that the rule is synced: it uses the stream's shared cursor, so an
	// event updates one row regardless of the number of rules.
	InStep bool `json:"in_step"`

	// Cursor is the last evaluated position. For a synced rule, reads return the shared
	// cursor and writes ignore the field.
	Cursor uint64 `json:"cursor"`

	Generation    uint64 `json:"generation"`     // number of resets; never decreases
	Definition    string `json:"definition"`     // identifies the rule's condition
	SilentThrough uint64 `json:"silent_through"` // the rule does not fire up to this position
}

// ScopeState is a rule's state in one scope, or a page of that state; see [PageKey].
type ScopeState struct {
	Scope    string    `json:"scope"`
	Deadline time.Time `json:"deadline,omitzero"` // next timeout, to the microsecond; zero if none
	State    []byte    `json:"state"`             // empty deletes the state
}

// ReservedEvent is an automation event that the relay appends, such as rule_fired or tick.
type ReservedEvent struct {
	ID     string // generated if empty; ticks set it
	Origin []byte // stream_id, actor and causation, as JSON members without braces
	Chain  string // ID of the chain's first event, not validated; empty starts a chain
	JSON   []byte // the event's object
}

// AutomationResult is the result of an AutomationUpdate.
type AutomationResult struct {
	At     time.Time         // time of the update
	Stream protocol.Identity // zero if the stream does not exist
	First  uint64            // range of the appended events; 0 if none
	Last   uint64
	Events []Published // one for each of AutomationUpdate.Events
	Runs   []RuleRun   // the new runs, with Number and Epoch set

	// Earlier is the saved result if the command had already run. In that case nothing
	// was applied and the other fields are zero.
	Earlier []byte
}

// Standing is the evaluation status of a stream.
type Standing struct {
	Cursor uint64 // shared by all synced rules
	Head   uint64
	Rules  []RuleStanding // rules that have evaluated the stream, by name
}

// RuleStanding is the evaluation status of one rule in a stream.
type RuleStanding struct {
	Rule string
	Progress
	Scopes      int       // scopes that have state
	DeadLetters int       // unresolved dead letters
	Waiting     int       // pending or retrying runs
	Running     int       // running runs
	LastRun     time.Time // last firing; zero if none, or if a restore dropped its run
	LastSeq     uint64    // position of the event that caused it
}

// Rule is a version of a rule.
type Rule struct {
	Space      string    `json:"space"`
	Name       string    `json:"name"`
	Version    uint64    `json:"version"`              // consecutive, starting at 1
	Archived   bool      `json:"archived"`             // this version archives the rule
	Spec       []byte    `json:"spec"`                 // JSON definition; an archived version repeats the previous one
	Provenance []byte    `json:"provenance,omitempty"` // optional client-supplied JSON that describes the rule's source
	Actor      []byte    `json:"actor,omitempty"`      // optional JSON object that identifies the author
	Reason     string    `json:"reason,omitempty"`     // client-supplied reason for archiving
	At         time.Time `json:"at"`                   // set by the store, to the microsecond
}

// ScheduleChange creates, updates or deletes a schedule, or records a tick.
type ScheduleChange struct {
	Name string
	Spec []byte // JSON definition; changing it resets the ticks
	Drop bool

	// Tick is the time of the schedule's latest tick in the stream, or its start time
	// there. Was is the expected previous value, zero if there is none. A Tick before Was
	// restarts the schedule there, after the clock was set back.
	Was, Tick time.Time
}

// Schedule is a schedule with its last ticks.
type Schedule struct {
	Space     string               `json:"space"`
	Name      string               `json:"name"`
	Spec      []byte               `json:"spec"`
	ChangedAt time.Time            `json:"changed_at"`
	Ticks     map[string]time.Time `json:"ticks"` // latest tick by stream name, to the microsecond
}

const (
	// MaxRules is the maximum number of unarchived rules in a space. Each event is
	// evaluated by every rule that matches its type.
	MaxRules = 10_000

	// MaxSchedules is the maximum number of schedules in a space.
	MaxSchedules = 1000

	// MaxRuleName is the maximum length of a rule or schedule name in bytes, enough for
	// 100 characters in any script.
	MaxRuleName = 400

	// MaxSpec is the maximum size of a rule or schedule definition in bytes.
	MaxSpec = 64 << 10

	// MaxScope is the maximum size of a scope key, and of its JSON object, in bytes.
	MaxScope = 16 << 10

	// MaxAutomationUpdate is the maximum size of an AutomationUpdate in bytes. It is written in one
	// transaction, which blocks other writes.
	MaxAutomationUpdate = 8 << 20
)
