package eventmcp

import (
	"encoding/json"
	"time"

	"hearth/relay/automation"
)

// Command holds the arguments common to all command tools.
type Command struct {
	StreamID  string `json:"stream_id" jsonschema:"minLength=1"`              // the stream name
	CommandID string `json:"command_id,omitempty" jsonschema:"maxLength=256"` // idempotency key: reuse it when retrying and the command runs once; generated if omitted
}

// ReadEvents holds the arguments of read_events.
type ReadEvents struct {
	StreamID  string   `json:"stream_id" jsonschema:"minLength=1"`                 // the stream name
	AfterSeq  uint64   `json:"after_seq,omitempty"`                                // read after this position; 0 for the start
	BeforeSeq uint64   `json:"before_seq,omitempty"`                               // read before this position; 0 for the end
	Limit     int      `json:"limit,omitempty" jsonschema:"minimum=1,maximum=500"` // return the first n events; default 50
	Last      int      `json:"last,omitempty" jsonschema:"minimum=1,maximum=500"`  // return the last n events instead
	Types     []string `json:"types,omitempty" jsonschema:"maxItems=1000"`         // only events of these types; default all
}

// Events is the result of read_events.
type Events struct {
	Events  []automation.Envelope `json:"events"`               // oldest first
	Next    uint64                `json:"next,omitempty"`       // after_seq for the next page; omitted at the end of the stream
	Earlier uint64                `json:"before_seq,omitempty"` // before_seq for the previous page; omitted if there is none
}

// Names selects a page of a list sorted by name.
type Names struct {
	After string `json:"after,omitempty"`                                    // continue after this name
	Limit int    `json:"limit,omitempty" jsonschema:"minimum=1,maximum=500"` // maximum number of results; default 50
}

// Streams is the result of list_streams.
type Streams struct {
	Streams []StreamSummary `json:"streams"`         // sorted by name
	After   string          `json:"after,omitempty"` // pass as "after" for the next page; omitted on the last page
}

// StreamSummary describes an event stream.
type StreamSummary struct {
	StreamID  string    `json:"stream_id"`  // the stream name
	Head      uint64    `json:"head"`       // the position of the latest event
	WrittenAt time.Time `json:"written_at"` // when the latest event was written
}

// ListRules holds the arguments of list_rules.
type ListRules struct {
	Rule string `json:"rule,omitempty"` // only this rule, even if archived; default all installed rules
	Names
}

// Rules is the result of list_rules.
type Rules struct {
	Rules []automation.RuleVersion `json:"rules"`           // sorted by name
	After string                   `json:"after,omitempty"` // pass as "after" for the next page; omitted on the last page
}

// StatusOfRules holds the arguments of rule_status.
type StatusOfRules struct {
	StreamID string `json:"stream_id" jsonschema:"minLength=1"` // the stream name
	Rule     string `json:"rule,omitempty"`                     // only this rule; default all rules that watch the stream
	Names
}

// RuleStatuses is the result of rule_status.
type RuleStatuses struct {
	Rules []automation.RuleStatus `json:"rules"`           // sorted by name
	After string                  `json:"after,omitempty"` // pass as "after" for the next page; omitted on the last page
}

// ListRuns holds the arguments of list_runs.
type ListRuns struct {
	StreamID string   `json:"stream_id" jsonschema:"minLength=1"`                                                                                                             // the stream name
	Rule     string   `json:"rule,omitempty"`                                                                                                                                 // only runs of this rule
	Scope    string   `json:"scope,omitempty"`                                                                                                                                // only runs of this scope: its scope_key, or its value if it has one field
	Status   []string `json:"status,omitempty" jsonschema:"enum=pending,enum=running,enum=retrying,enum=succeeded,enum=dead_lettered,enum=skipped,enum=cancelled,maxItems=7"` // only runs with one of these statuses
	Held     bool     `json:"held,omitempty"`                                                                                                                                 // only runs that are held after a restore
	Before   uint64   `json:"before,omitempty"`                                                                                                                               // the "next" value of the previous page
	Limit    int      `json:"limit,omitempty" jsonschema:"minimum=1,maximum=500"`                                                                                             // maximum number of results; default 50
}

// Runs is the result of list_runs.
type Runs struct {
	Runs []automation.Run `json:"runs"`           // newest first
	Next uint64           `json:"next,omitempty"` // pass as "before" for the next page; omitted on the last page
}

// GetRun holds the arguments of get_run.
type GetRun struct {
	StreamID   string `json:"stream_id" jsonschema:"minLength=1"` // the stream name
	RunID      string `json:"run_id" jsonschema:"minLength=1"`    // the run ID, from list_runs or an event
	Checkpoint bool   `json:"checkpoint,omitempty"`               // return the full checkpoint instead of a summary
}

// ListDeadLetters holds the arguments of list_dead_letters.
type ListDeadLetters struct {
	StreamID string `json:"stream_id" jsonschema:"minLength=1"`                 // the stream name
	Rule     string `json:"rule,omitempty"`                                     // only dead letters of this rule
	Before   uint64 `json:"before,omitempty"`                                   // the "next" value of the previous page
	Limit    int    `json:"limit,omitempty" jsonschema:"minimum=1,maximum=500"` // maximum number of results; default 50
}

// DeadLetters is the result of list_dead_letters.
type DeadLetters struct {
	DeadLetters []automation.DeadLetter `json:"dead_letters"`   // newest first
	Next        uint64                  `json:"next,omitempty"` // pass as "before" for the next page; omitted on the last page
}

// ExplainEvent holds the arguments of explain_event.
type ExplainEvent struct {
	StreamID string `json:"stream_id" jsonschema:"minLength=1"` // the stream name
	Rule     string `json:"rule" jsonschema:"minLength=1"`      // the name of the rule
	Seq      uint64 `json:"seq" jsonschema:"minimum=1"`         // the position of the event
}

// TestRule holds the arguments of test_rule.
type TestRule struct {
	StreamID string          `json:"stream_id" jsonschema:"minLength=1"` // the stream name
	Rule     json.RawMessage `json:"rule"`                               // the rule, in the format of install_rule
	FromSeq  uint64          `json:"from_seq,omitempty"`                 // start after this position; default as far back as the scan limit allows
}

// Schedules is the result of list_schedules.
type Schedules struct {
	Schedules []automation.ScheduleStatus `json:"schedules"`       // sorted by name
	After     string                      `json:"after,omitempty"` // pass as "after" for the next page; omitted on the last page
}
