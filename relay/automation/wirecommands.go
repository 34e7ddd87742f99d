package automation

import (
	"encoding/json"
)

// RetryRun retries a dead-lettered, waiting, held or running run immediately
// (docs/protocol/events.md, "Commands"). A running attempt ends as superseded.
type RetryRun struct {
	Type  string `json:"type" jsonschema:"enum=retry_run"`
	RunID string `json:"run_id" jsonschema:"minLength=1,maxLength=256"`
}

// SkipRun skips a run, which unblocks later runs in its scope.
type SkipRun struct {
	Type   string `json:"type" jsonschema:"enum=skip_run"`
	RunID  string `json:"run_id" jsonschema:"minLength=1,maxLength=256"`
	Reason string `json:"reason,omitempty" jsonschema:"nullable,maxLength=4096"` // a human-readable reason
}

// CancelRun cancels a run, even while it is running.
type CancelRun struct {
	Type   string `json:"type" jsonschema:"enum=cancel_run"`
	RunID  string `json:"run_id" jsonschema:"minLength=1,maxLength=256"`
	Reason string `json:"reason,omitempty" jsonschema:"nullable,maxLength=4096"` // a human-readable reason
}

// Modes of [ReplayRule].
const (
	Rebuild = "rebuild" // rebuild the rule's state without firing
	Refire  = "refire"  // fire again for every match
	Skip    = "skip"    // pass the events that wait for the rule without firing; ignores FromSeq
)

// ReplayRule re-evaluates a rule against the stream's events.
type ReplayRule struct {
	Type    string `json:"type" jsonschema:"enum=replay_rule"`
	Rule    string `json:"rule" jsonschema:"minLength=1,maxLength=100"`
	FromSeq uint64 `json:"from_seq,omitempty"`                                             // the position to start after; 0 for the beginning
	Mode    string `json:"mode,omitempty" jsonschema:"enum=rebuild,enum=refire,enum=skip"` // defaults to "rebuild"; "skip" passes the events that wait for a disabled rule
}

// InstallRule creates a rule. A rule that names no streams applies to the command's
// stream. Installing an identical rule again is reported as a duplicate. Owner only.
type InstallRule struct {
	Type       string          `json:"type" jsonschema:"enum=install_rule"`
	Rule       json.RawMessage `json:"rule"`
	Provenance json.RawMessage `json:"provenance,omitempty"` // an object that describes the rule's origin, stored with it
}

// UpdateRule saves a new version of a rule. Owner only.
type UpdateRule struct {
	Type            string          `json:"type" jsonschema:"enum=update_rule"`
	Rule            json.RawMessage `json:"rule"`
	ExpectedVersion uint64          `json:"expected_version,omitempty"` // the version to replace; any version if omitted
	Provenance      json.RawMessage `json:"provenance,omitempty"`       // an object that describes the rule's origin, stored with it
}

// ArchiveRule archives a rule and cancels its unfinished runs. Owner only.
type ArchiveRule struct {
	Type            string `json:"type" jsonschema:"enum=archive_rule"`
	Rule            string `json:"rule" jsonschema:"minLength=1,maxLength=100"`
	ExpectedVersion uint64 `json:"expected_version,omitempty"`                            // the version to archive; any version if omitted
	Reason          string `json:"reason,omitempty" jsonschema:"nullable,maxLength=4096"` // a human-readable reason
}

// PutSchedule creates or updates a schedule. A schedule that names no streams ticks in
// the command's stream. Owner only.
type PutSchedule struct {
	Type     string          `json:"type" jsonschema:"enum=put_schedule"`
	Schedule json.RawMessage `json:"schedule"`
}

// DropSchedule deletes a schedule. Owner only.
type DropSchedule struct {
	Type     string `json:"type" jsonschema:"enum=drop_schedule"`
	Schedule string `json:"schedule" jsonschema:"minLength=1,maxLength=100"`
}

// AcknowledgeDeadLetter resolves the dead letter of an evaluation error. To resolve a
// run's dead letter, retry, skip or cancel the run.
type AcknowledgeDeadLetter struct {
	Type   string `json:"type" jsonschema:"enum=acknowledge_dead_letter"`
	Number uint64 `json:"number" jsonschema:"minimum=1"`
}

// RunOutcome is the outcome of a run command: the run's new state, without its large
// fields.
type RunOutcome struct {
	Type string `json:"type" jsonschema:"enum=run"`
	Run  Run    `json:"run"`
}

// RuleOutcome is the outcome of replay_rule.
type RuleOutcome struct {
	Type     string       `json:"type" jsonschema:"enum=rule"`
	Rule     string       `json:"rule"`
	Progress RuleProgress `json:"progress"`
}

// RuleProgress is a rule's evaluation progress in a stream.
type RuleProgress struct {
	Cursor        uint64 `json:"cursor"`         // the last evaluated position
	Generation    uint64 `json:"generation"`     // the number of times the rule was reset
	SilentThrough uint64 `json:"silent_through"` // the position up to which firings are suppressed
}

// RuleVersionOutcome is the outcome of install_rule, update_rule and archive_rule.
type RuleVersionOutcome struct {
	Type      string `json:"type" jsonschema:"enum=rule_version"`
	Rule      string `json:"rule"`
	Version   uint64 `json:"version"`
	Seq       uint64 `json:"seq"`               // the position of the event that records the change; 0 for a duplicate
	Duplicate bool   `json:"duplicate"`         // true if the command changed nothing
	Warning   string `json:"warning,omitempty"` // an end that the change suppresses, or else the first probable mistake in the definition
}

// ScheduleOutcome is the outcome of put_schedule and drop_schedule.
type ScheduleOutcome struct {
	Type     string `json:"type" jsonschema:"enum=schedule"`
	Schedule string `json:"schedule"`
	Warning  string `json:"warning,omitempty"` // the first probable mistake in the definition
}

// DeadLetterOutcome is the outcome of acknowledge_dead_letter.
type DeadLetterOutcome struct {
	Type   string `json:"type" jsonschema:"enum=dead_letter"`
	Number uint64 `json:"number"`
}
