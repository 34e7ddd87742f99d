package store

// AutomationRecord is one record of automation state in a backup. Exactly one field is set. Its
// JSON names, including those of nested types, are part of the archive format.
type AutomationRecord struct {
	// Records of a space.
	Rule     *Rule     `json:"rule,omitempty"`
	Schedule *Schedule `json:"schedule,omitempty"`

	// Records of a stream, in this order.
	Evaluated  *Evaluated      `json:"evaluated,omitempty"`
	Progress   *ProgressRecord `json:"progress,omitempty"`
	State      *StateRecord    `json:"state,omitempty"`
	Run        *RuleRun        `json:"run,omitempty"`
	DeadLetter *DeadLetter     `json:"letter,omitempty"`
}

// Evaluated is the backup record of a stream's shared evaluation cursor.
type Evaluated struct {
	Cursor uint64 `json:"cursor"`
}

// ProgressRecord is the backup record of a rule's progress in a stream.
type ProgressRecord struct {
	Rule string `json:"rule"`
	Progress
}

// StateRecord is the backup record of a rule's state in a scope.
type StateRecord struct {
	Rule string `json:"rule"`
	ScopeState
}
