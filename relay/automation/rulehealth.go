package automation

import (
	"time"
)

// RuleHealth shows whether an enabled rule can fire in a stream, and which of its states hold.
type RuleHealth struct {
	// The latest failed expression or comparison of text with a number, or else a
	// probable mistake in the definition.
	Warning string `json:"warning,omitempty"`

	// The state of an absence rule: waiting for the first event, armed with a deadline,
	// or overdue from its firing until the next matching event.
	Absence string `json:"absence,omitempty" jsonschema:"enum=waiting,enum=armed,enum=overdue"`

	// The next deadline of an armed absence rule, or the next end of a state's wait.
	Due time.Time `json:"due,omitzero"`

	// The scopes of a state rule that have started and not ended, also while the rule is
	// disabled. It is omitted if there are none.
	Active *ActiveScopes `json:"active,omitempty"`
}

// ActiveScopes lists the scopes in which a rule's state holds.
type ActiveScopes struct {
	Count int      `json:"count"`
	Keys  []string `json:"scope_keys"` // of the first 20 scopes, each a compact JSON array
}

// Values of RuleHealth.Absence.
const (
	AbsenceWaiting = "waiting"
	AbsenceArmed   = "armed"
	AbsenceOverdue = "overdue"
)
