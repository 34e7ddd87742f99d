package reflex

import (
	"context"
	"time"

	"hearth/relay/store"
)

// RuleHealth shows whether an enabled rule can fire in a stream.
type RuleHealth struct {
	// The latest failed expression or comparison of text with a number, or else a
	// probable mistake in the definition.
	Warning string `json:"warning,omitempty"`

	// The state of an absence rule: waiting for the first event, armed with a deadline,
	// or overdue from its firing until the next matching event.
	Absence string `json:"absence,omitempty" jsonschema:"enum=waiting,enum=armed,enum=overdue"`

	// The next deadline of an armed absence rule, or the next end of a state's wait.
	Due time.Time `json:"due,omitzero"`
}

// Values of RuleHealth.Absence.
const (
	AbsenceWaiting = "waiting"
	AbsenceArmed   = "armed"
	AbsenceOverdue = "overdue"
)

// HealthReporter is an optional interface of Automations.Rules.
type HealthReporter interface {
	// RuleHealth returns the health of a rule in a stream, given the time of its last
	// firing there. The result is zero for a disabled or unknown rule.
	RuleHealth(ctx context.Context, ref store.Ref, rule string, lastFired time.Time) (RuleHealth, error)
}
