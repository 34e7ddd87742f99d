package admin

import (
	"context"
	"fmt"
	"time"
)

// Automations inspects and manages rules, runs and schedules. Its methods read from short
// snapshots, are safe for concurrent use, and return ErrNotFound for missing items.
type Automations interface {
	// Rules lists the unarchived rules of all spaces, sorted by space and name. Rule.Text
	// is omitted.
	Rules(ctx context.Context) ([]Rule, error)

	// Rule returns a rule with its text.
	Rule(ctx context.Context, rule RuleRef) (Rule, error)

	// PutRule creates or updates a rule from JSON or YAML. A rule that names no streams
	// applies to the given stream. Invalid text yields a *TextError.
	//
	// The text may also hold one schedule. Both must then name their streams, and they are
	// saved in one transaction.
	PutRule(ctx context.Context, in StreamRef, text string) (Rule, error)

	// TryRule dry-runs a rule against a stream's events without saving it. It returns the
	// same errors as PutRule.
	TryRule(ctx context.Context, in StreamRef, text string) (Trial, error)

	// SwitchRule enables or disables a rule. A disabled rule is not evaluated, and its
	// runs are paused.
	SwitchRule(ctx context.Context, rule RuleRef, on bool) error

	// ArchiveRule archives a rule and cancels its unfinished runs.
	ArchiveRule(ctx context.Context, rule RuleRef) error

	// RuleRuns lists runs, newest first. Errors are shortened to one line, and
	// Run.Matched to 100 positions.
	RuleRuns(ctx context.Context, q RunQuery) (RunList, error)

	// RuleRun returns a run with its attempts.
	RuleRun(ctx context.Context, run RunRef) (Run, error)

	// OperateRun retries, skips or cancels a run. It returns a user-facing error if the
	// run's status does not allow the operation.
	OperateRun(ctx context.Context, run RunRef, do RunOperation) error

	// DeadLetters lists at most limit unresolved dead letters of all streams, newest
	// first. If before is not 0, only lower numbers are listed.
	DeadLetters(ctx context.Context, before uint64, limit int) ([]DeadLetter, error)

	// Acknowledge resolves the dead letter of an event. For a run, use OperateRun.
	Acknowledge(ctx context.Context, in StreamRef, number uint64) error

	// Schedules lists the schedules of all spaces, sorted by space and name.
	Schedules(ctx context.Context) ([]Schedule, error)

	// PutSchedule creates or updates a schedule from JSON or YAML. A schedule that names
	// no streams ticks in the given stream. Invalid text yields a *TextError.
	PutSchedule(ctx context.Context, in StreamRef, text string) (Schedule, error)

	// TrySchedule returns a schedule's next ticks, at most TriedTicks, without saving it.
	// Invalid text yields a *TextError.
	TrySchedule(ctx context.Context, space, text string) ([]time.Time, error)

	// DropSchedule deletes a schedule.
	DropSchedule(ctx context.Context, space, name string) error

	// Notices lists at most 100 notifications sent since the relay started, oldest first,
	// beginning after the given number.
	Notices(ctx context.Context, after uint64) ([]Notice, error)
}

// RuleRef names a rule.
type RuleRef struct {
	Space string
	Name  string
}

// Rule is a rule with its status in each of its streams.
type Rule struct {
	RuleRef
	Description string
	Version     uint64
	On          bool
	Action      string // action name
	Text        string // indented JSON; omitted from lists
	Summary     string // one-sentence summary
	ChangedAt   time.Time
	Streams     []RuleInStream
}

// RuleInStream is the status of a rule in one stream.
type RuleInStream struct {
	Stream  string    // stream name, in the rule's space
	Behind  uint64    // events not yet evaluated
	Scopes  int       // scopes that have state
	Letters int       // dead letters
	Waiting int       // pending and retrying runs
	Running int       // running runs
	FiredAt time.Time // last firing; zero if none
	Due     time.Time // next deadline of an absence or a state; zero if none

	// Trouble is the error that blocks evaluation in this stream, if any.
	Trouble string

	// Warning describes why the rule may miss events, such as a failed expression.
	Warning string

	Unarmed bool // an absence rule is waiting for its first event
	Overdue bool // an absence rule has fired, and no matching event has arrived since
	Pending bool // a state starts or ends at Due

	// Active names the scopes whose state has started and not ended, as in `active for "garage"`.
	// It is "active" for a rule without a scope, and empty if no state holds.
	Active string
}

// Trial is the result of a rule's dry run.
type Trial struct {
	Stream StreamRef
	Events uint64    // number of events evaluated
	Since  time.Time // time of the first event
	Fired  int       // number of firings
	Latest time.Time // time of the last firing; zero if none
	Errors int       // number of evaluation errors
	Error  string    // first evaluation error

	Warning string // probable mistakes, one per line
	Active  *bool  // whether the last firing starts or ends a state; nil for other patterns

	// Alert is the title and text of a notify action for the last firing, in one line. Without a
	// firing, it is for a recent event that passes the filter. It is empty if there is no such
	// event, and from an older relay.
	Alert string

	// Summary says how many events reached each step of the rule. Each further line names a test
	// that no event passed. It is empty from a relay before 0.9.
	Summary string
}

// TextError lists the validation errors in the text of a rule or schedule.
type TextError struct {
	Mistakes []Mistake
}

// Mistake is one validation error.
type Mistake struct {
	Line   int    // 1-based; 0 if unknown
	Place  string // dotted field path; empty for the whole document
	Reason string
}

func (e *TextError) Error() string {
	if len(e.Mistakes) == 0 {
		return "invalid text"
	}
	m := e.Mistakes[0]
	text := m.Reason
	if m.Place != "" {
		text = m.Place + ": " + text
	}
	if m.Line > 0 {
		text = fmt.Sprintf("line %d: %s", m.Line, text)
	}
	return text
}

// RunStatus is the status of a run.
type RunStatus string

// Run statuses, as defined by reflexr.v1.
const (
	RunPending      RunStatus = "pending"
	RunRunning      RunStatus = "running"
	RunRetrying     RunStatus = "retrying"
	RunSucceeded    RunStatus = "succeeded"
	RunDeadLettered RunStatus = "dead_lettered"
	RunSkipped      RunStatus = "skipped"
	RunCancelled    RunStatus = "cancelled"
)

// RunQuery selects runs.
type RunQuery struct {
	In     StreamRef   // zero matches all streams
	Rule   string      // empty matches all rules
	Status []RunStatus // empty matches all statuses
	Held   bool        // only runs held after a restore
	Before uint64      // RunList.Next of the previous page
	Limit  int         // maximum number of runs
}

// RunList is a page of runs.
type RunList struct {
	Runs []Run
	Next uint64 // RunQuery.Before for the next page; 0 on the last page
}

// RunRef names a run.
type RunRef struct {
	StreamRef
	ID string
}

// Run is the execution of a rule's action for one firing.
type Run struct {
	RunRef
	Number      uint64 // creation order
	Rule        string
	Scope       string // scope values, formatted for display; may be empty
	Status      RunStatus
	Held        bool      // restored from a backup and paused until retried or skipped
	Tried       int       // attempts started
	MaxAttempts int       // 0 if the rule no longer exists
	NextAt      time.Time // time of the next attempt, if the run is waiting
	CreatedAt   time.Time
	UpdatedAt   time.Time
	Error       string
	Reason      string   // why the run was skipped or cancelled; omitted from lists
	Step        string   // last completed step
	FiredAt     uint64   // position at which the rule fired
	Matched     []uint64 // positions of the matched events
	Active      *bool    // whether the firing starts or ends a state; nil for other patterns

	Attempts []Attempt // oldest first; omitted from lists
}

// Attempt is one attempt of a run.
type Attempt struct {
	Number  int
	Started time.Time
	Ended   time.Time // zero while running
	Error   string
	Reason  string
}

// RunOperation is a manual operation on a run.
type RunOperation string

// Run operations.
const (
	RetryRun  RunOperation = "retry"
	SkipRun   RunOperation = "skip"
	CancelRun RunOperation = "cancel"
)

// DeadLetter is a failed run or evaluation that needs the owner's attention.
type DeadLetter struct {
	StreamRef
	Number   uint64
	Rule     string
	Position uint64 // position of the failed event, or of the run's firing
	Run      string // run ID; empty for an evaluation error
	Error    string
	At       time.Time
}

// RunValues holds the retention settings for finished runs. Their events stay in the
// stream forever.
type RunValues struct {
	RunsKeepDays Value[int] // 0 keeps runs forever
	RunsKeep     Value[int] // number of newest runs to keep; 0 keeps all
}

// RunChange updates RunValues. Nil fields are left unchanged.
type RunChange struct {
	RunsKeepDays *int
	RunsKeep     *int
}

// Schedule is a schedule with its status.
type Schedule struct {
	Space   string
	Name    string
	Text    string // indented JSON
	Summary string // one-sentence summary
	Streams []string
	Next    time.Time // zero if there are no more ticks
	Last    time.Time // zero before the first tick
	Warning string    // a probable mistake in the definition
}

// TriedTicks is the maximum number of ticks that TrySchedule returns.
const TriedTicks = 3

// Notice is a notification from a rule to the owner.
type Notice struct {
	Number uint64 // consecutive
	At     time.Time
	Title  string
	Text   string
	Rule   string
}
