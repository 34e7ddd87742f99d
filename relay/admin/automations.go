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

	// StreamRules is like Rules, but lists only the rules that watch a stream.
	StreamRules(ctx context.Context, stream StreamRef) ([]Rule, error)

	// Rule returns a rule with its text.
	Rule(ctx context.Context, rule RuleRef) (Rule, error)

	// PutRule creates or updates a rule from JSON or YAML. A rule that names no streams
	// applies to the given stream. Invalid text yields a *TextError.
	//
	// The text may also hold one schedule. Both must then name their streams, and they are
	// saved in one transaction.
	PutRule(ctx context.Context, in StreamRef, text string) (Rule, error)

	// TryRule dry-runs a rule against a stream's events without saving it. It returns the
	// same errors as PutRule. With forForm, the result has the terms of the window's form.
	TryRule(ctx context.Context, in StreamRef, text string, forForm bool) (Trial, error)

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

	// Notifications lists at most 100 notifications sent since the relay started, oldest first,
	// beginning after the given number.
	Notifications(ctx context.Context, after uint64) ([]Notification, error)
}

// RuleRef names a rule.
type RuleRef struct {
	Space string `json:"space"`
	Name  string `json:"name"`
}

// Rule is a rule with its status in each of its streams.
type Rule struct {
	RuleRef
	Description string         `json:"description,omitempty"`
	Version     uint64         `json:"version"`
	On          bool           `json:"on"`
	Action      string         `json:"action"`          // action name
	Text        string         `json:"text,omitempty"`  // indented JSON; omitted from lists
	Summary     string         `json:"told"`            // one-sentence summary
	Timed       bool           `json:"timed,omitempty"` // the rule selects the ticks of a schedule
	ChangedAt   time.Time      `json:"changed_at"`
	Streams     []RuleInStream `json:"streams"`
}

// RuleInStream is the status of a rule in one stream.
type RuleInStream struct {
	Stream  string    `json:"stream"`            // stream name, in the rule's space
	Behind  uint64    `json:"behind,omitempty"`  // events not yet evaluated
	Scopes  int       `json:"scopes,omitempty"`  // scopes that have state
	Letters int       `json:"letters,omitempty"` // dead letters
	Waiting int       `json:"waiting,omitempty"` // pending and retrying runs
	Running int       `json:"running,omitempty"` // running runs
	FiredAt time.Time `json:"fired_at,omitzero"` // last firing; zero if none
	Due     time.Time `json:"due,omitzero"`      // next deadline of an absence or a state; zero if none

	// Trouble is the error that blocks evaluation in this stream, if any.
	Trouble string `json:"trouble,omitempty"`

	// Warning describes why the rule may miss events, such as a failed expression.
	Warning string `json:"warning,omitempty"`

	Unarmed bool `json:"unarmed,omitempty"` // an absence rule is waiting for its first event
	Overdue bool `json:"overdue,omitempty"` // an absence rule has fired, and no matching event has arrived since
	Pending bool `json:"pending,omitempty"` // a state starts or ends at Due

	// Active names the scopes whose state has started and not ended, as in `active for "garage"`.
	// It is "active" for a rule without a scope, and empty if no state holds.
	Active string `json:"active,omitempty"`
}

// Trial is the result of a rule's dry run.
type Trial struct {
	Stream StreamRef `json:"stream"`
	Events uint64    `json:"events"`          // number of events evaluated
	Since  time.Time `json:"since,omitzero"`  // time of the first event
	Fired  int       `json:"fired"`           // number of firings
	Latest time.Time `json:"latest,omitzero"` // time of the last firing; zero if none
	Errors int       `json:"errors"`          // number of evaluation errors
	Error  string    `json:"error,omitempty"` // first evaluation error

	Warning string `json:"warning,omitempty"` // probable mistakes, one per line
	Active  *bool  `json:"active,omitempty"`  // whether the last firing starts or ends a state; nil for other patterns

	FormWarnings []Mistake `json:"form_warnings,omitempty"` // for the form, the warnings with a place, which Warning then omits
	AllFailed    bool      `json:"all_failed,omitempty"`    // every evaluation failed, so Warning has Error too

	// Alert is the title and text of a notify action for the last firing, in one line. Without a
	// firing, it is for a recent event that passes the filter. It is empty if there is no such
	// event.
	Alert string `json:"alert,omitempty"`

	// Summary says how many events reached each step of the rule. Each further line names a test
	// that no event passed.
	Summary string `json:"summary,omitempty"`
}

// TextError lists the validation errors in the text of a rule or schedule.
type TextError struct {
	Mistakes []Mistake
}

// Mistake is one validation error.
type Mistake struct {
	Line   int    `json:"line,omitempty"`  // 1-based; 0 if unknown
	Place  string `json:"place,omitempty"` // dotted field path; empty for the whole document
	Reason string `json:"reason"`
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
	Runs []Run  `json:"runs"`
	Next uint64 `json:"next"` // RunQuery.Before for the next page; 0 on the last page
}

// RunRef names a run.
type RunRef struct {
	StreamRef
	ID string `json:"id"`
}

// Run is the execution of a rule's action for one firing.
type Run struct {
	RunRef
	Number      uint64    `json:"number"` // creation order
	Rule        string    `json:"rule"`
	Scope       string    `json:"scope,omitempty"` // scope values, formatted for display; may be empty
	Status      RunStatus `json:"status"`
	Held        bool      `json:"held,omitempty"`   // restored from a backup and paused until retried or skipped
	Tried       int       `json:"tried"`            // attempts started
	MaxAttempts int       `json:"max_attempts"`     // 0 if the rule no longer exists
	NextAt      time.Time `json:"next_at,omitzero"` // time of the next attempt, if the run is waiting
	CreatedAt   time.Time `json:"created_at"`
	UpdatedAt   time.Time `json:"updated_at"`
	Error       string    `json:"error,omitempty"`
	Reason      string    `json:"reason,omitempty"` // why the run was skipped or cancelled; omitted from lists
	Step        string    `json:"step,omitempty"`   // last completed step
	FiredAt     uint64    `json:"fired_at"`         // position at which the rule fired
	Matched     []uint64  `json:"matched"`          // positions of the matched events
	Active      *bool     `json:"active,omitempty"` // whether the firing starts or ends a state; nil for other patterns

	Attempts []Attempt `json:"attempts,omitempty"` // oldest first; omitted from lists
}

// Attempt is one attempt of a run.
type Attempt struct {
	Number  int       `json:"number"`
	Started time.Time `json:"started"`
	Ended   time.Time `json:"ended,omitzero"` // zero while running
	Error   string    `json:"error,omitempty"`
	Reason  string    `json:"reason,omitempty"`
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
	Number   uint64    `json:"number"`
	Rule     string    `json:"rule"`
	Position uint64    `json:"position"`      // position of the failed event, or of the run's firing
	Run      string    `json:"run,omitempty"` // run ID; empty for an evaluation error
	Error    string    `json:"error"`
	At       time.Time `json:"at"`

	// Unanswered means that the run's request may have been carried out.
	Unanswered bool `json:"unanswered,omitempty"`
}

// RunValues holds the retention settings for finished runs. Their events stay in the
// stream forever.
type RunValues struct {
	RunsKeepDays Value[int] `json:"runs_keep_days"` // 0 keeps runs forever
	RunsKeep     Value[int] `json:"runs_keep"`      // number of newest runs to keep; 0 keeps all
}

// RunChange updates RunValues. Nil fields are left unchanged.
type RunChange struct {
	RunsKeepDays *int `json:"runs_keep_days,omitempty"`
	RunsKeep     *int `json:"runs_keep,omitempty"`
}

// Schedule is a schedule with its status.
type Schedule struct {
	Space   string    `json:"space"`
	Name    string    `json:"name"`
	Text    string    `json:"text"` // indented JSON
	Summary string    `json:"told"` // one-sentence summary
	Streams []string  `json:"streams"`
	Next    time.Time `json:"next,omitzero"`     // zero if there are no more ticks
	Last    time.Time `json:"last,omitzero"`     // zero before the first tick
	Warning string    `json:"warning,omitempty"` // a probable mistake in the definition
}

// TriedTicks is the maximum number of ticks that TrySchedule returns.
const TriedTicks = 3

// Notification is a message from a rule to the owner.
type Notification struct {
	Number uint64    `json:"number"` // consecutive
	At     time.Time `json:"at"`
	Title  string    `json:"title"`
	Text   string    `json:"text"`
	Rule   string    `json:"rule"`
}
