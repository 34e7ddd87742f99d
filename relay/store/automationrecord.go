package store

// Carried is one record of automation state in a backup. Exactly one field is set. Its
// JSON names, including those of nested types, are part of the archive format.
type Carried struct {
	// Records of a space.
	Rule     *Rule     `json:"rule,omitempty"`
	Schedule *Schedule `json:"schedule,omitempty"`

	// Records of a stream, in this order.
	Evaluated *Evaluated       `json:"evaluated,omitempty"`
	Progress  *CarriedProgress `json:"progress,omitempty"`
	State     *CarriedState    `json:"state,omitempty"`
	Run       *RuleRun         `json:"run,omitempty"`
	Letter    *Letter          `json:"letter,omitempty"`
}

// Evaluated is the backup record of a stream's shared evaluation cursor.
type Evaluated struct {
	Cursor uint64 `json:"cursor"`
}

// CarriedProgress is the backup record of a rule's progress in a stream.
type CarriedProgress struct {
	Rule string `json:"rule"`
	Progress
}

// CarriedState is the backup record of a rule's state in a scope.
type CarriedState struct {
	Rule string `json:"rule"`
	ScopeState
}
