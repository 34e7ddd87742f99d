package rules

// NewAbsence describes a new rule that fires when no event arrives.
type NewAbsence struct {
	Notifies   bool // its action is notify
	Expires    bool
	ByType     bool // its filter tests only the type, and it has no scope
	ReadsEvent bool // its alert needs the last event
}

// Defaults returns the rule's from_save and grace. Only an alert gets either, because an absence can
// also be a timer: from_save would open a gate without an event, and grace would keep a run from
// expiring. An alert gets at most one, because from_save includes the grace period.
func (a NewAbsence) Defaults() (fromSave, grace bool) {
	if !a.Notifies || a.Expires {
		return false, false
	}
	fromSave = a.ByType && !a.ReadsEvent
	return fromSave, !fromSave
}
