package automation

import (
	"encoding/json"
	"time"

	"hearth/relay/automation/rules"
)

// RuleVersion is a version of a rule.
type RuleVersion struct {
	Rule       json.RawMessage `json:"rule"` // the rule definition, with defaults filled in; only the owner sees the parameters of a webhook or a program
	Version    uint64          `json:"version" jsonschema:"minimum=1"`
	Archived   bool            `json:"archived"`                     // true if this version archived the rule
	Provenance json.RawMessage `json:"provenance"`                   // the rule's origin as given in the command, or null
	Actor      json.RawMessage `json:"actor"`                        // the author of this version
	Reason     *string         `json:"reason" jsonschema:"nullable"` // the reason for archiving
	At         time.Time       `json:"at"`
}

// RuleStatus is the status of a rule in a stream.
type RuleStatus struct {
	Rule        string     `json:"rule"`
	Version     uint64     `json:"version"`
	Enabled     bool       `json:"enabled"`
	Cursor      uint64     `json:"cursor"`       // the last evaluated position
	Lag         uint64     `json:"lag"`          // the number of events not yet evaluated
	Generation  uint64     `json:"generation"`   // the number of times the rule was reset
	Scopes      int        `json:"scopes"`       // the number of scopes that have state
	DeadLetters int        `json:"dead_letters"` // the number of unresolved dead letters
	Waiting     int        `json:"waiting"`      // the number of pending and retrying runs
	Running     int        `json:"running"`      // the number of running runs
	LastFiredAt *time.Time `json:"last_fired_at" jsonschema:"nullable"`
	LastFired   uint64     `json:"last_fired_seq"` // the position of the last firing; 0 if none
	RuleHealth
}

// ScheduleStatus is a schedule with its ticks.
type ScheduleStatus struct {
	Schedule json.RawMessage      `json:"schedule"`                        // the schedule definition, with defaults filled in
	NextTick *time.Time           `json:"next_tick" jsonschema:"nullable"` // null if there are no more ticks
	Ticks    map[string]time.Time `json:"last_ticks"`                      // the last tick in each stream that has had one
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

	// A failed expression, a comparison of text with a number, or a probable mistake in
	// the definition.
	Warning string `json:"warning,omitempty"`
}

// Firing is one match of a rule's pattern.
type Firing struct {
	FiringID string          `json:"firing_id,omitempty"` // also the run ID; omitted in a dry run
	Seq      uint64          `json:"seq"`                 // the position of the triggering event; for an absence that expires between events in a dry run, the preceding event
	At       time.Time       `json:"at"`
	Scope    json.RawMessage `json:"scope"`
	ScopeKey string          `json:"scope_key"`
	Matched  []uint64        `json:"matched"`
	Active   *bool           `json:"active,omitempty"` // true at the start of a state and false at its end
}

// DryRunRequest requests a dry run of a rule against a stream's events.
type DryRunRequest struct {
	Rule    json.RawMessage `json:"rule"`
	FromSeq uint64          `json:"from_seq,omitempty"` // the position to start after; by default, as far back as the scan limit allows

	Terms rules.Terms `json:"-"`
}

// DryRunResult is the result of a dry run.
type DryRunResult struct {
	FromSeq uint64     `json:"from_seq"` // the position after which events were evaluated
	UpToSeq uint64     `json:"up_to_seq"`
	Since   time.Time  `json:"since,omitzero"`            // the time of the first evaluated event
	Events  uint64     `json:"events"`                    // the number of evaluated events
	Fired   int        `json:"fired"`                     // the number of firings
	Errors  int        `json:"errors"`                    // the number of evaluation errors
	Error   string     `json:"error,omitempty"`           // the first evaluation error
	Firings []Firing   `json:"firings"`                   // the newest 20 firings, oldest first
	Due     *time.Time `json:"due" jsonschema:"nullable"` // the next deadline, or null

	// Probable mistakes, which the definition or the events show.
	Warnings []string `json:"warnings,omitempty"`

	FormWarnings []rules.FieldError `json:"-"` // with [rules.FormTerms], those of the definition, which Warnings then omits
	AllFailed    bool               `json:"-"` // a warning has the evaluation error

	// How many events reached each step of the rule.
	Counts *rules.Counts `json:"counts,omitempty"`

	// The counts in words, with a line for each test that no event passed.
	Summary []string `json:"summary,omitempty"`

	// The alert of a notify action for the last firing, or else for a recent event that passed the filter.
	Alert string `json:"alert,omitempty"`
}
