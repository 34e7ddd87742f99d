package store

// AutomationRecord is the preferred name of [Carried].
type AutomationRecord = Carried

// Carried is one record of automation state in a backup. Exactly one field is set. Its
// JSON names, including those of nested types, are part of the archive format.
type Carried struct {
	// Records of a space.
	Rule     *Rule     `json:"rule,omitempty"`
	Schedule *Schedule `json:"schedule,omitempty"`

	// Records of a stream, in this order.
	Evaluated *Evaluated      `json:"evaluated,omitempty"`
	Progress  *ProgressRecord `json:"progress,omitempty"`
	State     *StateRecord    `json:"state,omitempty"`
	Run       *RuleRun        `json:"run,omitempty"`
	Letter    *DeadLetter     `json:"letter,omitempty"`
}

// Evaluated is the backup record of a stream's shared evaluation cursor.
type Evaluated struct {
	Cursor uint64 `json:"cursor"`
}

// ProgressRecord is the preferred name of [CarriedProgress].
type ProgressRecord = CarriedProgress

// CarriedProgress is the backup record of a rule's progress in a stream.
type CarriedProgress struct {
	Rule string `json:"rule"`
	Progress
}

// StateRecord is the preferred name of [CarriedState].
type StateRecord = CarriedState

// CarriedState is the backup record of a rule's state in a scope.
type CarriedState struct {
	Rule string `json:"rule"`
	ScopeState
}
